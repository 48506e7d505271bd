/** `fs.opendir`. It lists the folder as it was when it was opened, which POSIX allows. */
import type { Dirent } from "node:fs";

type Callback = (error: unknown, result?: unknown) => void;

/** Gives the result to the callback, or returns it if the callback is missing. */
export function deliver<T>(result: Promise<T>, callback?: Callback): Promise<T> | undefined {
  if (callback === undefined) return result;
  result.then((value) => callback(null, value), callback);
  return undefined;
}

/** Stands in for `fs.Dir`. */
export class Dir {
  /** Null once it is closed. */
  #entries: Iterator<Dirent> | null;

  constructor(
    readonly path: unknown,
    entries: readonly Dirent[],
  ) {
    this.#entries = entries.values();
  }

  readSync(): Dirent | null {
    return this.#remaining().next().value ?? null;
  }

  closeSync(): void {
    this.#remaining();
    this.#entries = null;
  }

  read(callback?: Callback): Promise<Dirent | null> | undefined {
    return deliver((async () => this.readSync())(), callback);
  }

  close(callback?: Callback): Promise<void> | undefined {
    return deliver((async () => this.closeSync())(), callback);
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Dirent> {
    try {
      for (let entry = this.readSync(); entry !== null; entry = this.readSync()) yield entry;
    } finally {
      this.#entries = null;
    }
  }

  [Symbol.dispose](): void {
    this.#entries = null;
  }

  #remaining(): Iterator<Dirent> {
    if (this.#entries !== null) return this.#entries;
    throw Object.assign(new Error("Directory handle was closed"), { code: "ERR_DIR_CLOSED" });
  }
}
