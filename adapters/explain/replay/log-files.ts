import { stripVTControlCharacters } from "node:util";
import { parseJson } from "../../../core/kernel/index.js";
import { fieldsOf, shortened } from "../../../core/view/index.js";
import { withoutSecrets } from "../../../sim/secrets/index.js";
import { runWithin } from "../../../viz/analysis/timeline/index.js";
import type { Excerpt, FilePlace, Hits, LogFiles, Pattern } from "../../../viz/tui/index.js";
import type { Counted, SettledLogs } from "../import/index.js";

/** Lines on each side of the wanted one. */
const AROUND = 1_000;
const SHOWN_CHARACTERS = 10_000;
/** The reserve lets a secret at the cut be recognised. */
const KEPT_CHARACTERS = SHOWN_CHARACTERS + 1_000;
const HITS_MAX = 1_000_000;
/** Lines are tested in batches, because setting a time limit costs more than testing a line. */
const BATCH_CHARACTERS = 250_000;
const BATCH_LIMIT_MS = 3_000;

/** Loaded on demand, because the replay of a run does not need the importer. */
const importer = () => import("../import/index.js");

/**
 * The files of real logs. Each call reads them again as streams, so memory does not grow with their size.
 *
 * @param paths - files, folders and archives, as they were given to the importer
 * @param importedMs - when the importer read them
 */
export function logFiles(
  paths: readonly string[],
  importedMs: number,
  settled: SettledLogs,
): LogFiles {
  return {
    read: (place, signal) => read(paths, place, importedMs, signal),
    search: (pattern, signal) => search(paths, pattern, signal),
    async merge(around, signal, choice) {
      const [{ mergeLines }, shown] = [await importer(), await masking()];
      const merged = await mergeLines(paths, settled, around, signal, choice);
      const lines = merged.lines.map((line) => ({
        ...line,
        text: shown(line.text),
        message: shown(line.message()),
        isTrouble: line.isTrouble(),
      }));
      return { ...merged, lines };
    },
    async count(duration, marks, signal) {
      const [{ countPatterns }, shown] = [await importer(), await masking()];
      const counted = await countPatterns(paths, settled, duration, marks, signal);
      const patternOf = (row: Counted): Pattern => ({ ...row, example: shown(row.example) });
      return { ...counted, templates: counted.templates.map(patternOf) };
    },
  };
}

/** Returns what puts a message on one line, without its secrets. */
async function masking(): Promise<(message: string) => string> {
  const { environmentMask } = await importer();
  return (message) => {
    const masked = message.slice(0, KEPT_CHARACTERS).split("\n").map(environmentMask());
    return onOneLine(withoutSecrets(plain(masked.join("\n"))));
  };
}

const onOneLine = (text: string): string =>
  shortened(text.replace(/[\t\n]/g, "  "), SHOWN_CHARACTERS);

async function read(
  paths: readonly string[],
  { file, line }: FilePlace,
  importedMs: number,
  signal: AbortSignal,
): Promise<Excerpt> {
  const { scanLines, continuationMask, environmentMask, journalEntry } = await importer();
  const kept: string[] = [];
  let last = 0;
  let warning = "";
  let problem = "it is now missing or empty";
  await scanLines(paths, {
    only: file,
    open(_, modifiedMs) {
      // A time in the future comes from another host's clock.
      if (modifiedMs > importedMs && modifiedMs <= Date.now())
        warning = "the file has changed since the replay began, so its lines may have moved";
      const masked = environmentMask();
      return (original, number) => {
        const text = masked(original);
        last = number;
        // A copy does not keep the whole line alive.
        kept.push(
          text.length > KEPT_CHARACTERS ? structuredClone(text.slice(0, KEPT_CHARACTERS)) : text,
        );
        if (kept.length === 3 * AROUND) kept.splice(0, AROUND);
      };
    },
    skip(name, reason) {
      if (name === file) problem = reason;
    },
    isDone: () => signal.aborted || last >= line + AROUND,
  });
  if (last === 0) throw new Error(`cannot open ${file}: ${problem}`);
  const shown = (text: string): string => onOneLine(withoutSecrets(plain(text)));
  const lines = kept.map(continuationMask()).map((original) => {
    const text = shown(original);
    const entry = journalEntry(journalFields(original));
    if (!entry?.stamp) return { text, row: text };
    const time = new Date(entry.stamp.clock / 1_000).toJSON();
    return { text, row: shown(`${time} ${entry.host} ${entry.program}: ${entry.text}`) };
  });
  return { file, first: last - kept.length + 1, lines, reachesEnd: last < line + AROUND, warning };
}

const plain = (text: string): string =>
  text.includes("\x1b") ? stripVTControlCharacters(text) : text;

/** The fields of a line of `journalctl -o json`; none for another line. */
function journalFields(text: string): ReturnType<typeof fieldsOf> {
  return text.startsWith("{") && text.includes('"MESSAGE"') ? fieldsOf(parseJson(text)) : {};
}

async function search(
  paths: readonly string[],
  pattern: RegExp,
  signal: AbortSignal,
): Promise<Hits> {
  const { scanLines, environmentMask, journalEntry } = await importer();
  const matches = (text: string): boolean => {
    if (pattern.test(plain(text))) return true;
    // JSON escapes the quotes of a message, and has one with colours as a list of bytes.
    const entry = text.startsWith("{") ? journalEntry(journalFields(text)) : null;
    return entry !== null && pattern.test(plain(`${entry.host} ${entry.program}: ${entry.text}`));
  };
  const byFile = new Map<string, number[]>();
  const skipped = new Set<string>();
  let batch: { readonly text: string; readonly line: number; readonly hits: number[] }[] = [];
  let characters = 0;
  let count = 0;
  let problem = "";
  const testBatch = (): void => {
    const isInTime = runWithin(BATCH_LIMIT_MS, () => {
      for (const { text, line, hits } of batch) {
        if (!matches(text)) continue;
        hits.push(line);
        count++;
      }
    });
    if (!isInTime) problem = "the search takes too long; use a simpler pattern";
    if (count > HITS_MAX) problem = `more than ${HITS_MAX} lines match; use a narrower pattern`;
    batch = [];
    characters = 0;
  };
  await scanLines(paths, {
    open(file) {
      const hits: number[] = [];
      byFile.set(file, hits);
      const masked = environmentMask();
      return (text, line) => {
        batch.push({ text: masked(text), line, hits });
        characters += text.length + 1;
        if (characters >= BATCH_CHARACTERS) testBatch();
      };
    },
    skip: (file) => skipped.add(file),
    isDone: () => signal.aborted || problem !== "",
  });
  testBatch();
  if (problem !== "") throw new Error(problem);
  return { byFile, skipped: skipped.size };
}
