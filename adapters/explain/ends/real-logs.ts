import { statSync } from "node:fs";
import type { Micros } from "../../../core/kernel/index.js";
import { compareNames } from "../../../core/view/index.js";
import { withoutSecrets } from "../../../sim/secrets/index.js";
import { dayAndTime } from "../../../viz/analysis/timeline/index.js";
import type { FileGlimpse, Glimpse } from "../../../viz/tui/index.js";
import {
  environmentMask,
  FileReader,
  type HostLog,
  hasTime,
  looksLikeLog,
  matchersOf,
  type Name,
  packingOf,
  readLogger,
  sourcesAt,
  type Timed,
  withError,
} from "../import/index.js";
import { type FileEnds, readEnds } from "./file-ends.js";

/** Limits of the files that are listed, of those that are opened, and of the logs that are shown. */
const [LISTED_MAX, OPENED_MAX, SHOWN_MAX] = [1_000, 16, 6];

/** The last lines of all files together, which fill a large screen. */
const LINES_MAX = 60;

/**
 * The hosts, times and last lines of the logs that were written last. A file that is no log is only counted, because it
 * may be a key or a configuration. Null if no file looks like a log or an archive.
 */
export function endsOfRealLogs(paths: readonly string[]): Glimpse | null {
  const listed = sourcesAt(paths).take(LISTED_MAX).toArray();
  const newestFirst = listed
    .flatMap(({ path, ...name }) => (path === undefined ? [] : [{ ...name, path }]))
    .sort((a, b) => b.modified - a.modified);
  const linesMax = Math.ceil(LINES_MAX / Math.min(listed.length, 3));
  const files: FileGlimpse[] = [];
  let isPacked = false;
  for (const source of newestFirst.slice(0, OPENED_MAX)) {
    if (files.length === SHOWN_MAX) break;
    const ends = readableEnds(source.path);
    if (ends === null) continue;
    const isArchive = packingOf(source.file, ends.start) !== null;
    isPacked ||= isArchive;
    const glimpse = isArchive
      ? { file: source.file, bytes: ends.bytes, hosts: [], times: "packed", lines: [] }
      : glimpseOf(source, ends, linesMax);
    if (glimpse !== null) files.push(glimpse);
  }
  if (files.length === 0) return null;
  const isCounted = listed.length < LISTED_MAX;
  const bytes = newestFirst.reduce((sum, { path }) => sum + statSync(path).size, 0);
  return {
    files: files.sort((a, b) => compareNames(a.file, b.file)),
    others: isCounted ? listed.length - files.length : Number.POSITIVE_INFINITY,
    bytes: isCounted && !isPacked ? bytes : null,
  };
}

/** The whole reading names the files that it cannot open. */
function readableEnds(path: string): FileEnds | null {
  try {
    return readEnds(path);
  } catch {
    return null;
  }
}

/** One reader takes both ends, so that the head gives the tail its year and zone. */
function glimpseOf(
  name: Name,
  { bytes, head, tail }: FileEnds,
  linesMax: number,
): FileGlimpse | null {
  const read: { readonly timed: Timed; readonly log: HostLog }[] = [];
  const reader = new FileReader(name, {}, matchersOf([]), () => {}, {
    guesses: [],
    end: Number.NEGATIVE_INFINITY,
    take: (timed, log) => void read.push({ timed, log }),
  });
  for (const line of [...head, ...tail]) reader.push(line);
  reader.end();
  const messages = read.map(({ timed }) => timed.message);
  if (!looksLikeLog(name.own, { messages, lines: head.length + tail.length, understood: 0 }))
    return null;

  const timeOf = (timed: Timed): string =>
    /^(?:date|present|time)$/.test(timed.guess.lacks)
      ? ""
      : timeText(timed.guess.corrected(timed.at) + reader.clock.shown);
  const dated = read.filter(({ timed }) => hasTime(timed));
  const [first, last] = [dated[0]?.timed, dated.at(-1)?.timed];
  // The newest line of `journalctl -r` is in the head.
  const endsInTail = (last?.message.line ?? 0) >= (first?.message.line ?? 0);
  // A message that spans the cut has lines of another one, such as the rest of a key without its beginning.
  const newest = dated.filter(({ timed: { message } }) =>
    endsInTail || head.length === 0
      ? message.line > head.length
      : message.line + message.lines <= head.length,
  );
  const lines = newest.slice(-linesMax).map(({ timed, log }) => {
    const entry = log.entryOf({ ...timed, logged: timed.logged ?? readLogger(timed.message.text) });
    const masked = withError(entry).split("\n").map(environmentMask()).join("\n");
    return {
      time: timeOf(timed),
      writer: [...new Set([entry.host, entry.program])].join(" ").trim(),
      text: withoutSecrets(masked).replace(/[\t\n]/g, "  "),
      isError: entry.level === "error" || entry.level === "fatal",
    };
  });
  const [from, to] = [first && timeOf(first), lines.at(-1)?.time];
  const times = from && to ? `${from} to ${to}` : "";
  return { file: name.file, bytes, hosts: [...reader.hosts.keys()], times, lines };
}

/** Without the year, which only the whole reading settles. */
const timeText = (local: Micros): string => dayAndTime(new Date(local / 1_000));
