import type { Micros } from "../../../core/kernel/index.js";
import type { Guess, TimeOptions } from "./containers/index.js";
import { FileReader } from "./file-reader.js";
import type { Matchers } from "./matcher.js";
import {
  type NearLine,
  NearLines,
  type Position,
  type SettledHost,
  SettledLines,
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
): Promise<ReturnType<NearLines["finish"]> & { readonly untimed: number }> {
  const near = new NearLines(await positionOf(paths, settled, around, signal));
  const untimed = await scan(
    paths,
    settled,
    () => !signal.aborted,
    (line) => near.add(line),
  );
  return { ...near.finish(), untimed };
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

/** Returns the number of lines without a time. */
async function scan(
  paths: readonly string[],
  { options, matchers, files }: SettledLogs,
  isWanted: (file: string) => boolean,
  take: (line: NearLine) => void,
): Promise<number> {
  const lines = new SettledLines(({ file, host }) => files.get(file)?.hosts.get(host), take);
  const names = new Set<string>();
  const unpacker = new Unpacker<LineSink & { end(): void }>({
    open(name) {
      const file = uniqueName(names, name.file);
      const guesses = isWanted(file) ? files.get(file)?.guesses : undefined;
      const reader =
        guesses &&
        new FileReader({ ...name, file }, options, matchers, () => {}, { guesses, lines });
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
  return lines.untimed;
}
