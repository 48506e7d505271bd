import fs from "node:fs";
import { resolve } from "node:path";
import { performNow, promised } from "../files/index.js";
import type { Process } from "../runtime/index.js";
import { failure, LOCK, OPEN_FLAGS } from "./linux.js";
import { type LockKind, releaseLocks, tryLock } from "./locks.js";
import type { Mappings } from "./mappings.js";

type Call = (...given: never[]) => unknown;

/** The calls of `node:fs` that Go makes, by their first argument. */
const OF_PATH = "chmod chown lchown lstat readlink rmdir stat truncate unlink utimes";
const OF_DESCRIPTOR = "fchmod fchown fstat fsync ftruncate read write";

/** These describe the real machine, so runs that read them would not repeat. */
const HIDDEN = /^\/(?:proc|sys)\//;

const LOCK_RETRY_MS = 10;

const STATUS = "dev ino nlink uid gid rdev size blksize blocks atimeMs mtimeMs ctimeMs";
/** The status of the standard streams, which systemd connects to its journal. */
const SOCKET = {
  ...Object.fromEntries(STATUS.split(" ").map((field) => [field, 0])),
  mode: 0o140777,
};

/** The files of a Go process, on the disk of its host. */
export class Files {
  #directory = resolve();
  #umask = 0o022;

  constructor(
    private readonly owner: Process,
    private readonly mappings: Mappings,
  ) {}

  /** What Go expects of Node's `fs`, with the additions of the overlay. Each takes a callback, which is never called at once. */
  get calls(): object {
    const { owner } = this;
    const each = (names: string, make: (name: string) => Call): Record<string, Call> =>
      Object.fromEntries(names.split(" ").map((name) => [name, make(name)]));
    const calls: Record<string, Call> = {
      ...each(
        OF_PATH,
        (name) =>
          (path: string, ...rest: unknown[]) =>
            promised(owner, name, this.#resolve(path), ...rest),
      ),
      ...each(
        OF_DESCRIPTOR,
        (name) =>
          (fd: number, ...rest: unknown[]) =>
            fd > 2 ? promised(owner, name, fd, ...rest) : ofStream(name),
      ),
      ...each(
        "link rename",
        (name) => (from: string, to: string) =>
          promised(owner, name, this.#resolve(from), this.#resolve(to)),
      ),
      symlink: (target: string, path: string) =>
        promised(owner, "symlink", target, this.#resolve(path)),
      mkdir: (path: string, mode: number) =>
        promised(owner, "mkdir", this.#resolve(path), mode & ~this.#umask),
      open: this.#open.bind(this),
      close: (fd: number) => {
        releaseLocks(owner, fd);
        return promised(owner, "close", fd);
      },
      lock: this.#lock.bind(this),
      mmap: this.mappings.add.bind(this.mappings),
    };
    const entries = Object.entries(calls).map(([name, call]) => [name, withCallback(call)]);
    return { ...Object.fromEntries(entries), constants: OPEN_FLAGS };
  }

  /** What Go expects of Node's `process`. */
  get processCalls(): object {
    return {
      cwd: () => this.#directory,
      chdir: (given: string) => {
        const path = this.#resolve(given);
        if (!this.#isDirectory("stat", path)) throw failure("ENOTDIR");
        this.#directory = path;
      },
      umask: (mask: number) => {
        const before = this.#umask;
        this.#umask = mask & 0o777;
        return before;
      },
    };
  }

  #resolve(given: string): string {
    const path = resolve(this.#directory, given);
    if (HIDDEN.test(path)) throw failure("ENOENT");
    return path;
  }

  #isDirectory(call: "stat" | "fstat", file: string | number): boolean {
    return (performNow(this.owner, call, [file]) as fs.Stats).isDirectory();
  }

  async #open(given: string, linuxFlags: number, mode: number): Promise<object> {
    const path = this.#resolve(given);
    if (/^\/dev\/u?random$/.test(path))
      throw this.owner.refuse(path, "but only crypto/rand follows the seed");
    let flags = 0;
    for (const [name, bit] of Object.entries(OPEN_FLAGS))
      if (linuxFlags & bit) flags |= fs.constants[name as keyof typeof OPEN_FLAGS];
    const fd = await promised<number>(this.owner, "open", path, flags, mode & ~this.#umask);
    const isDirectory = fd > 2 && this.#isDirectory("fstat", fd);
    return { fd, path, entries: isDirectory ? performNow(this.owner, "readdir", [path]) : null };
  }

  async #lock(fd: number, how: number, kind: LockKind): Promise<void> {
    while (!tryLock(this.owner, fd, how, kind)) {
      if (how & LOCK.dontWait) throw failure("EAGAIN");
      await new Promise((resume) => setTimeout(resume, LOCK_RETRY_MS));
    }
  }
}

/** A call on a standard stream, which must not reach the real one. Go prints in another way. */
function ofStream(name: string): unknown {
  if (name === "read") return 0;
  if (name === "fstat") return SOCKET;
  throw failure("EINVAL");
}

function withCallback(call: Call): (...given: unknown[]) => void {
  return (...given) => {
    const done = given.pop() as (error: object | null, result?: unknown) => void;
    void new Promise((settle) => settle(call(...(given as never[])))).then(
      (result) => done(null, result),
      // Go panics at a code that is no errno, such as those of Node's checks of arguments.
      (error) => done({ code: /^E[A-Z]+$/.exec(Object(error).code)?.[0] ?? "EINVAL" }),
    );
  };
}
