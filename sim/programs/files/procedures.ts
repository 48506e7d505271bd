import fs from "node:fs";
import { bytesOf, optionsOf } from "./arguments.js";
import type { Original } from "./calls.js";

/** The system calls of one function of `node:fs`. A process can end between any two of them. */
export type Procedure = Generator<readonly [call: string, ...given: unknown[]], unknown, unknown>;

function* withOpen(
  file: unknown,
  flag: unknown,
  mode: unknown,
  use: (fd: unknown) => Procedure,
): Procedure {
  if (typeof file === "number") return yield* use(file);
  const fd = yield ["open", file, flag, mode];
  try {
    return yield* use(fd);
  } finally {
    yield ["close", fd];
  }
}

function writeFile(file: unknown, data: unknown, given: unknown, usualFlag: string): Procedure {
  const { encoding, flag, mode, flush } = optionsOf(given);
  const bytes =
    typeof data === "string"
      ? Buffer.from(data, encoding as BufferEncoding)
      : bytesOf(data, "data");
  return withOpen(file, flag ?? usualFlag, mode, function* (fd) {
    let done = 0;
    do done += Number(yield ["write", fd, bytes.subarray(done)]);
    while (done < bytes.length);
    if (flush === true) yield ["fsync", fd];
  });
}

/** The functions that make several system calls. */
export const PROCEDURES: Readonly<Record<string, (...given: unknown[]) => Procedure>> = {
  writeFile: (file, data, options) => writeFile(file, data, options, "w"),
  appendFile: (file, data, options) => writeFile(file, data, options, "a"),
  truncate: (file, size) =>
    withOpen(file, "r+", undefined, function* (fd) {
      yield ["ftruncate", fd, size];
    }),
  *copyFile(from, to, mode) {
    const isExclusive = (Number(mode) & fs.constants.COPYFILE_EXCL) !== 0;
    const original = (yield ["readOriginal", from, to]) as Original;
    if (original.isTarget && !isExclusive) return;
    yield* writeFile(to, original.content, { mode: original }, isExclusive ? "wx" : "w");
  },
};

/** The procedure of a function, also if that is a single call. */
export function procedureOf(name: string, given: readonly unknown[]): Procedure {
  return PROCEDURES[name]?.(...given) ?? single(name, given);
}

function* single(name: string, given: readonly unknown[]): Procedure {
  return yield [name, ...given];
}
