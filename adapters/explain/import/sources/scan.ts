import { setImmediate } from "node:timers/promises";
import { type FileSink, type LineSink, Unpacker } from "./unpack.js";
import { sourcesAt } from "./walk.js";

/** Adds a file to the names so far, and returns its name there. An archive can have a name twice. */
export function uniqueName(names: Set<string>, file: string): string {
  const name = names.has(file) ? `${file} (${names.size})` : file;
  names.add(name);
  return name;
}

/** Takes the lines of a scan. */
interface Scanner extends Pick<FileSink<LineSink>, "skip"> {
  /** The one file to read. Default: all. */
  readonly only?: string;
  /** Returns what takes the lines of a file, with their numbers. */
  open(file: string, modifiedMs: number): (text: string, line: number) => void;
  isDone(): boolean;
}

/** Reads the files of an import again, with the same names and line numbers. Other work goes on between two blocks. */
export async function scanLines(paths: readonly string[], scanner: Scanner): Promise<void> {
  const { only } = scanner;
  const names = new Set<string>();
  let isPast = false;
  const isOver = (): boolean => isPast || scanner.isDone();
  const unpacker = new Unpacker<LineSink & { readonly file: string }>({
    open(name) {
      const file = uniqueName(names, name.file);
      if (only !== undefined && file !== only) return { file, push() {}, isDone: true };
      const take = scanner.open(file, name.modified / 1_000);
      let line = 0;
      return {
        file,
        push(text) {
          if (!isOver()) take(text, ++line);
        },
        get isDone() {
          return isOver();
        },
      };
    },
    close({ file }) {
      isPast ||= file === only;
    },
    skip: scanner.skip,
  });
  async function* paced(bytes: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const block of bytes) {
      yield block;
      await setImmediate();
      if (isOver()) return;
    }
  }
  // The number of a repeated name depends on all files before it.
  const needsAll = only === undefined || only.endsWith(")");
  for (const source of sourcesAt(paths)) {
    if (isOver()) return;
    if (needsAll || source.isAlone === true || only.startsWith(source.file))
      await unpacker.read("bytes" in source ? { ...source, bytes: paced(source.bytes) } : source);
  }
}
