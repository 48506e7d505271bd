import type { FileNode } from "../../files/index.js";
import { E } from "../abi/index.js";
import { type Description, type Task, type Wait, WaitQueue } from "../kernel/index.js";

declare module "../kernel/index.js" {
  interface HostKernel {
    readonly locks: WeakMap<FileNode, FileLocks>;
  }
}

/** An advisory lock on the bytes from `from` up to `to`. See fcntl_locking(2) and flock(2). */
export interface Lock {
  /** A POSIX lock belongs to its process, and the others to their description. */
  readonly holder: Task | Description;
  /** Locks of `flock` don't meet those of `fcntl`. */
  readonly isFlock: boolean;
  readonly isExclusive: boolean;
  readonly from: number;
  readonly to: number;
}

/** The locks of one file. */
export class FileLocks extends WaitQueue {
  #held: Lock[] = [];

  conflictWith(lock: Lock): Lock | undefined {
    return this.#held.find(
      (each) =>
        each.holder !== lock.holder &&
        each.isFlock === lock.isFlock &&
        each.from < lock.to &&
        lock.from < each.to &&
        (each.isExclusive || lock.isExclusive),
    );
  }

  /** Replaces what the holder has in that range. */
  take(lock: Lock, waits: boolean): Wait {
    const attempt = (): number | null => {
      if (this.conflictWith(lock)) return waits ? null : -E.EAGAIN;
      this.unlock(lock);
      this.#held.push(lock);
      return 0;
    };
    return { attempt, queues: [this], signals: "restart" };
  }

  unlock({ holder, isFlock, from, to }: Lock): void {
    this.#held = this.#held.flatMap((each) => {
      if (each.holder !== holder || each.isFlock !== isFlock) return each;
      const rests = [
        { ...each, to: Math.min(each.to, from) },
        { ...each, from: Math.max(each.from, to) },
      ];
      return rests.filter((rest) => rest.from < rest.to);
    });
    this.changed();
  }

  dropAllOf(holder: Task | Description): void {
    this.#held = this.#held.filter((each) => each.holder !== holder);
    this.changed();
  }
}
