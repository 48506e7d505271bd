import fs from "node:fs";
import { resolve } from "node:path";
import { runsGoTests } from "../../scenario/index.js";
import { Disks, performNow, promised } from "../files/index.js";
import { failure, LOCK, OPEN_FLAGS } from "../linux/index.js";
import { type Process, turn } from "../runtime/index.js";
import { type LockKind, releaseLocks, tryLock } from "./locks.js";
import type { Mappings } from "./mappings.js";

type Call = (...given: never[]) => unknown;

/** The calls of `node:fs` that Go makes, by their first argument. */
const OF_PATH = "chmod chown lchown lstat mkdir readlink rmdir stat truncate unlink utimes";
const OF_DESCRIPTOR = "fchmod fchown fstat fsync ftruncate write";

/** These describe the real machine, so runs that read them would not repeat. */
const HIDDEN = /^\/(?:proc|sys)\//;

function visible(path: string): string {
  if (!HIDDEN.test(resolve(path))) return path;
  // A server does without them, but a test that reads them would fail through our fault.
  if (turn.process !== null && runsGoTests(turn.process.run.simulation.scenario))
    turn.process.refuse(path);
  throw failure("ENOENT");
}

const LOCK_RETRY_MS = 10;

const STATUS = "dev ino nlink uid gid rdev size blksize blocks atimeMs mtimeMs ctimeMs";
/** The status of the standard streams, which systemd connects to its journal. */
const SOCKET = {
  ...Object.fromEntries(STATUS.split(" ").map((field) => [field, 0])),
  mode: 0o140777,
};

/** The files of a Go process, on the disk of its host. */
export class Files {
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
            promised(owner, name, visible(path), ...rest),
      ),
      ...each(
        OF_DESCRIPTOR,
        (name) =>
          (fd: number, ...rest: unknown[]) =>
            fd > 2 ? promised(owner, name, fd, ...rest) : ofStream(name),
      ),
      ...each(
        "link rename",
        (name) => (from: string, to: string) => promised(owner, name, visible(from), visible(to)),
      ),
      symlink: (target: string, path: string) => promised(owner, "symlink", target, visible(path)),
      fdatasync: (fd: number) =>
        fd > 2 ? promised(owner, "fsync", fd, "fdatasync") : ofStream("fsync"),
      open: this.#open.bind(this),
      close: (fd: number) => {
        releaseLocks(owner, fd);
        return promised(owner, "close", fd);
      },
      read: (fd: number, ...rest: unknown[]) => {
        if (fd <= 2) return 0;
        const disk = Disks.of(owner);
        const [, , length, position] = rest as [unknown, number, number, number | null];
        disk.mapped.collect(
          disk.file(owner, fd, "read")?.inode ?? null,
          position === null ? undefined : [position, position + length],
        );
        return promised(owner, "read", fd, ...rest);
      },
      mremap: this.mappings.copy.bind(this.mappings),
      msync: this.mappings.sync.bind(this.mappings),
      lock: this.#lock.bind(this),
      mmap: this.mappings.add.bind(this.mappings),
    };
    const entries = Object.entries(calls).map(([name, call]) => [name, withCallback(call)]);
    return { ...Object.fromEntries(entries), constants: OPEN_FLAGS };
  }

  /** What Go expects of Node's `process`. */
  get processCalls(): object {
    return {
      cwd: () => process.cwd(),
      chdir: (path: string) => process.chdir(visible(path)),
      umask: (mask: number) => process.umask(mask),
    };
  }

  async #open(given: string, linuxFlags: number, mode: number): Promise<object> {
    const path = resolve(given);
    if (/^\/dev\/u?random$/.test(path))
      throw this.owner.refuse(`${path} (only crypto/rand follows the seed)`);
    let flags = 0;
    for (const [name, bit] of Object.entries(OPEN_FLAGS))
      if (linuxFlags & bit) flags |= fs.constants[name as keyof typeof OPEN_FLAGS];
    const fd = await promised<number>(this.owner, "open", visible(given), flags, mode);
    const isDirectory =
      fd > 2 && Disks.of(this.owner).file(this.owner, fd, "open")?.node.isDirectory;
    return { fd, path, entries: isDirectory ? performNow(this.owner, "readdir", [given]) : null };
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
