import type { Micros } from "../../../core/kernel/index.js";
import type { Guess, TimeOptions } from "./containers/index.js";
import { type FileCut, FileReader } from "./file-reader.js";
import { hasTime } from "./host-log.js";
import type { Matchers } from "./matcher.js";
import {
  compare,
  type NearLine,
  NearLines,
  nearLineOf,
  type Position,
  type SettledHost,
  writerOf,
} from "./near-lines.js";
import { type LineSink, sourcesAt, Unpacker, uniqueName } from "./sources/index.js";

/** What an import has found out about its files, without which their lines have no common clock. */
export interface SettledLogs {
  readonly options: TimeOptions;
  readonly matchers: Matchers;
  readonly files: ReadonlyMap<
    string,
    { readonly guesses: readonly Guess[]; readonly hosts: ReadonlyMap<string, SettledHost> }
  >;
}

type Centre = Micros | { readonly file: string; readonly line: number };

interface Choice {
  /** Words that a line must have, or after `!` must lack, in its host, program or text. Case is ignored. */
  readonly words?: string;
  /** Centres on the next or previous line that reports trouble, if there is one. */
  readonly seeks?: 1 | -1;
  /** The key of the only pattern whose lines are wanted. */
  readonly only?: string;
  /** The keys of patterns whose lines are left out, unless `only` is given. */
  readonly hidden?: readonly string[];
}

/**
 * Reads imported logs again, and merges the lines of all files around a time of the import, or around a line.
 *
 * @throws Error if that line has no time
 */
export async function mergeLines(
  paths: readonly string[],
  settled: SettledLogs,
  around: Centre,
  signal: AbortSignal,
  { words = "", seeks, only, hidden = [] }: Choice = {},
): Promise<ReturnType<NearLines["finish"]> & { readonly untimed: number }> {
  const hasWords = chooser(words);
  const isOf = (line: NearLine, keys: readonly string[]): boolean =>
    keys.length > 0 && (keys.includes(writerOf(line)) || keys.includes(line.template()));
  const isChosen = (line: NearLine): boolean =>
    hasWords(line) && (only ? isOf(line, [only]) : !isOf(line, hidden));
  const scanChosen = (take: (line: NearLine) => void): Promise<number> =>
    scan(
      paths,
      settled,
      () => !signal.aborted,
      (line) => isChosen(line) && take(line),
    );
  const start = await positionOf(paths, settled, around, signal);
  let trouble: Position | undefined;
  if (seeks !== undefined)
    await scanChosen((line) => {
      const isNearer = trouble === undefined || seeks * compare(line, trouble) < 0;
      if (seeks * compare(line, start) > 0 && isNearer && line.isTrouble()) trouble = line;
    });
  const near = new NearLines(trouble ?? start);
  const untimed = await scanChosen((line) => near.add(line));
  return { ...near.finish(), untimed };
}

function chooser(words: string): (line: NearLine) => boolean {
  const terms = words.toLowerCase().match(/\S+/g);
  if (terms === null) return () => true;
  return ({ host, program, text }) => {
    const all = `${host} ${program} ${text}`.toLowerCase();
    return terms.every((term) =>
      /^!./.test(term) ? !all.includes(term.slice(1)) : all.includes(term),
    );
  };
}

/** A line without a time, as in a stack trace, counts as the last one before it that has one. */
async function positionOf(
  paths: readonly string[],
  settled: SettledLogs,
  around: Centre,
  signal: AbortSignal,
): Promise<Position> {
  if (typeof around === "number") return { at: around, file: "", order: 0 };
  let found: NearLine | undefined;
  const isWanted = (file: string): boolean =>
    file === around.file && found?.line !== around.line && !signal.aborted;
  await scan(paths, settled, isWanted, (each) => {
    if (each.line <= around.line && each.line > (found?.line ?? 0)) found = each;
  });
  if (found === undefined) throw new Error(`${around.file}:${around.line} has no time`);
  return found;
}

/** Reads imported logs again, and passes on each line that has a time. Returns the number of the others. */
export async function scan(
  paths: readonly string[],
  { options, matchers, files }: SettledLogs,
  isWanted: (file: string) => boolean,
  take: (line: NearLine) => void,
): Promise<number> {
  let untimed = 0;
  const takeTimed: NonNullable<FileCut["take"]> = (timed, log) => {
    const settled = files.get(log.file)?.hosts.get(log.host);
    if (settled === undefined || !hasTime(timed)) untimed += timed.message.lines;
    else take(nearLineOf(timed, log, settled));
  };
  const names = new Set<string>();
  const unpacker = new Unpacker<LineSink & { end(): void }>({
    open(name) {
      const file = uniqueName(names, name.file);
      const guesses = isWanted(file) ? files.get(file)?.guesses : undefined;
      // No line has to become a fact again.
      const cut = guesses && { guesses, end: -Infinity, take: takeTimed };
      const reader = cut && new FileReader({ ...name, file }, options, matchers, () => {}, cut);
      return {
        push: (line) => reader?.push(line),
        pushPart: (text) => reader?.pushPart(text) ?? false,
        end: () => reader?.end(),
        get isDone() {
          return reader === undefined || !isWanted(file);
        },
      };
    },
    close: (file) => file.end(),
    // The import has named them.
    skip() {},
  });
  for (const source of sourcesAt(paths)) await unpacker.read(source);
  return untimed;
}
