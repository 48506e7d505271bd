import {
  LOG_VERSION,
  type LogHeader,
  type LogRecord,
  type Micros,
} from "../../../core/kernel/index.js";
import { numberOf, shortened, textOf, textsOf } from "../../../core/view/index.js";
import { withoutSecrets } from "../../../sim/secrets/index.js";
import type { Entry } from "./entry.js";
import type { Finding, Findings } from "./program.js";
import { mapTexts } from "./secrets.js";

/** What one file has of one host. Times are those of the log, since `started`. */
export interface ImportedFile {
  readonly file: string;
  readonly host: string;
  readonly from: Micros;
  readonly to: Micros;
  readonly lines: number;
  /** The lines that a table knows, whether they are facts or routine. */
  readonly understood: number;
  /** Its lines have no times of day, so they were placed by the other logs or the date of the file. */
  readonly hasAssumedTimes?: true;
}

/** A file that was not read, or not to its end. */
export interface Skipped {
  readonly file: string;
  readonly reason: string;
}

/** The origin in the header of imported logs. Their kind is `recording`. */
export type ImportOrigin = {
  readonly program: "import";
  /** The time of the first line, in ISO 8601. */
  readonly started: string;
  /** How many minutes the zone of the files is ahead of UTC. */
  readonly zoneMinutes: number;
  /** The hosts that have a log, or are in a list of nodes. */
  readonly hosts: readonly string[];
  readonly files: readonly ImportedFile[];
  /** The sums over all files. */
  readonly lines: number;
  readonly understood: number;
  /** The kinds of lines, counted for each host. Absent in imports that did not look for changes. */
  readonly templates?: number;
  readonly skipped: readonly Skipped[];
  readonly assumed: readonly string[];
  /** Whether names and addresses were replaced. */
  readonly redacted?: true;
};

/** Real logs as a log of Orrery. The data of each fact has `source: { file, line, text, original }`. */
export interface Imported {
  readonly header: LogHeader & { readonly origin: ImportOrigin };
  readonly records: readonly LogRecord[];
  /** Set if the logs were read up to a time. */
  readonly isCut?: true;
}

/** The time since 1970 from which the times of an import count. */
export const startOf = ({ header }: Imported): Micros => Date.parse(header.origin.started) * 1_000;

const TEXT_MAX = 600;

/** Sorts the facts and numbers them. */
export function importedOf(
  { facts, assumed }: Findings,
  skipped: readonly Skipped[],
  offset: Micros,
  unplaced: ReadonlySet<string>,
  templates: number,
): Imported {
  const sorted = facts.filter(({ at }) => Number.isFinite(at)).sort((a, b) => a.at - b.at);
  const first = sorted.find(({ at }) => at >= 0)?.at ?? 0;
  const start = Math.floor(first / 1_000) * 1_000;
  const since = (at: Micros): Micros => Math.min(Math.max(0, Math.round(at - start)), 2 ** 52);
  const records = sorted.map(({ at, host, kind, data, entry }, seq): LogRecord => {
    return {
      seq,
      at: since(at),
      host,
      type: "fact",
      kind,
      data: { ...mapTexts(data, withoutSecrets), source: sourceOf(entry) },
      cause: null,
    };
  });
  const end = { seq: records.length, at: records.at(-1)?.at ?? 0, host: "", cause: null };
  records.push({ ...end, type: "end", kind: "end", data: {} });
  const files = filesOf(sorted, since).map(
    (one): ImportedFile => (unplaced.has(one.file) ? { ...one, hasAssumedTimes: true } : one),
  );
  const origin: ImportOrigin = {
    program: "import",
    started: new Date(start / 1_000).toISOString(),
    zoneMinutes: Math.round(offset / 60e6),
    hosts: hostsOf(sorted),
    files,
    lines: files.reduce((sum, { lines }) => sum + lines, 0),
    understood: files.reduce((sum, { understood }) => sum + understood, 0),
    templates,
    skipped,
    assumed,
  };
  return { header: { orrery: LOG_VERSION, kind: "recording", origin }, records };
}

/** A label, such as the name of a pod, is a host only if there is nothing else or something is known of it. */
function hostsOf(facts: readonly Finding[]): string[] {
  const ends = facts.filter(({ kind, host }) => kind === "log.ended" && host !== "");
  const known = ends.filter(
    ({ data, entry }) =>
      entry.hostFrom !== "none" || (entry.program !== "kubernetes-event" && data.understood !== 0),
  );
  const nodes = facts.flatMap(({ kind, data }) =>
    kind === "cluster.listed" ? textsOf(data, "nodes") : [],
  );
  const logged = known.length + nodes.length > 0 ? known : ends;
  return [...new Set([...nodes, ...logged.map(({ host }) => host)])].sort();
}

function filesOf(facts: readonly Finding[], since: (at: Micros) => Micros): ImportedFile[] {
  const began = new Map<string, Micros>();
  const files: ImportedFile[] = [];
  for (const { kind, host, at, data } of facts) {
    if (kind !== "log.began" && kind !== "log.ended" && kind !== "cluster.listed") continue;
    const file = textOf(data, "file");
    const from = began.getOrInsertComputed(`${file}\n${host}`, () => since(at));
    if (kind === "log.began") continue;
    const [lines, understood] = [numberOf(data, "lines"), numberOf(data, "understood")];
    files.push({ file, host, from, to: since(at), lines, understood });
  }
  return files.sort((a, b) => (a.file === b.file ? a.from - b.from : a.file < b.file ? -1 : 1));
}

/** `text` is for a list of steps: the message, with the error that a structured line has in a field. */
function sourceOf({
  file,
  line,
  message,
  original,
  fields,
}: Entry): Readonly<Record<string, unknown>> {
  const error = textOf(fields, "error") || textOf(fields, "err");
  const text = quoted(error === "" || message.includes(error) ? message : `${message}: ${error}`);
  return { file, line, text, original: quoted(original) };
}

/** A text of a log as a record has it: short, and without secrets. */
export const quoted = (whole: string): string =>
  shortened(withoutSecrets(whole.slice(0, 2_000)), TEXT_MAX);
