import { closeSync, openSync } from "node:fs";

interface OpenedFile extends Disposable {
  readonly fd: number;
}

/** `openSync` for `using`, which closes the file at the end of its block. */
export function openFile(path: string, flags: string | number = "r", mode?: number): OpenedFile {
  const fd = openSync(path, flags, mode);
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}
