/** Adds the lines that gave no fact to an import, so that one list has events and lines, and any line can get a note. */
import type { LogRecord } from "../../../core/kernel/index.js";
import { type Fields, fieldsOf, numberOf, textOf } from "../../../core/view/index.js";
import { type SettledLogs, scan } from "./merge.js";
import { compare, type NearLine, writerOf } from "./near-lines.js";
import { type Imported, quoted } from "./records.js";
import { environmentMask } from "./secrets.js";

/** Of more lines, the latest are kept. */
export const LINE_RECORDS_MAX = 50_000;

/** @param isWanted - by the number of a line in its file */
export async function withLines(
  logs: Imported,
  paths: readonly string[],
  settled: SettledLogs,
  signal?: AbortSignal,
  isWanted: (line: number) => boolean = () => true,
): Promise<Imported> {
  const facts = logs.records.map(placed);
  const shown = Map.groupBy(facts, ({ file, line }) => `${line} ${file}`);
  const end = logs.records.at(-1)?.at ?? 0;
  let lines: NearLine[] = [];
  const latest = (): NearLine[] => lines.sort(compare).slice(-LINE_RECORDS_MAX);
  const masks = new Map<string, (line: string) => string>();
  const take = (read: NearLine): void => {
    const mask = masks.getOrInsertComputed(writerOf(read), environmentMask);
    const text = read.text.split("\n").map(mask).join("\n");
    const one = text === read.text ? read : { ...read, text, message: () => text };
    const own = shown.get(`${one.line} ${one.file}`);
    if (own !== undefined && one.isTrouble())
      for (const fact of own) fact.record = troubled(fact.record);
    // A file may have grown since the import.
    if (own !== undefined || one.at > end || !isWanted(one.line)) return;
    if (lines.push(one) >= 2 * LINE_RECORDS_MAX) lines = latest();
  };
  await scan(paths, settled, () => signal?.aborted !== true, take);
  const all = [...facts, ...latest().map(recordOf).map(placed)];
  return { ...logs, records: inOrder(all).map((record, seq) => ({ ...record, seq })) };
}

interface Placed {
  record: LogRecord;
  readonly file: string;
  readonly line: number;
}

const sourceIn = ({ data }: LogRecord): Fields => fieldsOf(fieldsOf(data).source);

function placed(record: LogRecord): Placed {
  const source = sourceIn(record);
  return { record, file: textOf(source, "file"), line: numberOf(source, "line") };
}

/** Says in a record that its line reports trouble. */
const troubled = (record: LogRecord): LogRecord => ({
  ...record,
  data: { ...fieldsOf(record.data), source: { ...sourceIn(record), isTrouble: true } },
});

/** The facts keep their order. Among those of its own time, a line stands before the first of its file that comes from a later line. */
function inOrder(all: readonly Placed[]): LogRecord[] {
  const moments = Map.groupBy(
    all.toSorted((a, b) => a.record.at - b.record.at),
    ({ record }) => record.at,
  );
  return [...moments.values()].flatMap((moment) => {
    const { facts = [], lines = [] } = Object.groupBy(moment, ({ record }) =>
      record.kind === "log.line" ? "lines" : "facts",
    );
    const before = Map.groupBy(lines, ({ file, line }) =>
      facts.find((fact) => fact.record.type === "end" || (fact.file === file && fact.line > line)),
    );
    return [...facts, undefined].flatMap((fact) =>
      [...(before.get(fact) ?? []), ...(fact ? [fact] : [])].map(({ record }) => record),
    );
  });
}

function recordOf(one: NearLine): LogRecord {
  const { at, host, program, file, line, text } = one;
  const source = { file, line, text: quoted(one.message() || text), original: quoted(text) };
  const data = { program, source: { ...source, isTrouble: one.isTrouble() } };
  return {
    seq: 0,
    at: Math.max(0, Math.round(at)),
    host,
    type: "fact",
    kind: "log.line",
    data,
    cause: null,
  };
}
