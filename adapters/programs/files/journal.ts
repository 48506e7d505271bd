/**
 * What ext4 has made durable, with its default options `data=ordered` and `auto_da_alloc` (Linux's
 * Documentation/admin-guide/ext4.rst). Changes of names and truncations are committed in order, within 5 s or at any fsync.
 * Data is written within 30 s or at its own fsync, page by page.
 */
import { type Generator, type Micros, nextBelow, SECOND } from "../../../core/kernel/index.js";
import { areEqual, filled, resized, withHole } from "./sparse.js";

const COMMIT_INTERVAL: Micros = 5 * SECOND;
const DIRTY_EXPIRES: Micros = 30 * SECOND;
export const PAGE_BYTES = 4_096;

/** Where the page ends that has this offset. */
export const endOfPage = (at: number): number => (Math.floor(at / PAGE_BYTES) + 1) * PAGE_BYTES;

/** The data of a file, under all its names. */
export interface Inode {
  /** What a read would return now. */
  read(): Buffer;
  durable: Buffer;
  /** Makes that the durable data, and copies less than `read` does. */
  flush?(): void;
}

/** An entry of a directory on the disk. */
export interface DurableName<Node> {
  readonly node: Node | null;
  /** Older names have lower numbers. Losses are reported in this order. */
  readonly order: number;
}

/** Sets a name, or removes it if `node` is null. */
export interface NameChange {
  readonly directory: Map<string, DurableName<object>>;
  readonly name: string;
  readonly node: object | null;
  /** Whether a removed name must stay, to hide a real file. */
  readonly hides: boolean;
}

/** A change that reaches the disk whole or not at all. */
export type Change =
  | { readonly kind: "names"; readonly names: readonly NameChange[] }
  | { readonly kind: "truncate"; readonly inode: Inode; readonly size: number }
  /** ext4 writes a file that replaces another one before it commits the replacement. */
  | { readonly kind: "allocate"; readonly inode: Inode; readonly data: Buffer };

export class Journal {
  #names = 0;
  #pending: { readonly at: Micros; readonly change: Change }[] = [];
  /** Since when each file has had data that is not durable, the oldest first. */
  readonly #dirty = new Map<Inode, Micros>();

  add(at: Micros, change: Change): void {
    this.#pending.push({ at, change });
  }

  /** Makes a name durable at once. */
  keep({ directory, name, node, hides }: NameChange): void {
    const old = directory.get(name);
    if (node === null && !hides) directory.delete(name);
    else directory.set(name, { node, order: old?.node ? old.order : ++this.#names });
  }

  wrote(at: Micros, inode: Inode): void {
    if (!this.#dirty.has(inode)) this.#dirty.set(inode, at);
  }

  /** Does what the kernel has done by itself up to now. Call it before each change. */
  advance(now: Micros): void {
    const due = this.#pending.findIndex(({ at }) => now - at < COMMIT_INTERVAL);
    this.#commit(due < 0 ? this.#pending.length : due);
    for (const [inode, since] of this.#dirty) {
      if (now - since < DIRTY_EXPIRES) break;
      this.sync(inode);
    }
  }

  /** An fsync of a file, or with null of a directory. */
  sync(inode: Inode | null): void {
    this.#commit(this.#pending.length);
    if (inode === null || !this.#dirty.delete(inode)) return;
    if (inode.flush === undefined) inode.durable = inode.read();
    else inode.flush();
  }

  /**
   * Keeps some of the changes that are not durable. Half of the time the kernel has not begun with them. Returns the files that
   * got some of their new data.
   */
  losePower(random: Generator): Set<Inode> {
    const isBegun = (): boolean => nextBelow(random, 2) === 0;
    this.#commit(isBegun() ? nextBelow(random, this.#pending.length + 1) : 0);
    // What was written after a truncation went to other blocks.
    for (const { change } of this.#pending.splice(0))
      if (change.kind === "truncate") this.#dirty.delete(change.inode);
    const changed = new Set<Inode>();
    for (const inode of this.#dirty.keys()) {
      if (!isBegun()) continue;
      const old = inode.durable;
      inode.durable = partlyWritten(old, inode.read(), random);
      if (!areEqual(old, inode.durable)) changed.add(inode);
    }
    this.#dirty.clear();
    return changed;
  }

  /** The worst that `losePower` may do: all names stay, an append is cut at the end of a page, and other data is lost. */
  loseMost(): Set<Inode> {
    this.#commit(this.#pending.length);
    const torn = new Set<Inode>();
    for (const inode of this.#dirty.keys()) {
      const [old, latest] = [inode.durable, inode.read()];
      const end = endOfPage(old.length);
      if (latest.length <= end) continue;
      inode.durable = Buffer.concat([
        old.subarray(0, end - PAGE_BYTES),
        latest.subarray(end - PAGE_BYTES, end),
      ]);
      torn.add(inode);
    }
    this.#dirty.clear();
    return torn;
  }

  #commit(count: number): void {
    for (const { change } of this.#pending.splice(0, count)) {
      if (change.kind === "allocate") change.inode.durable = change.data;
      else if (change.kind === "truncate")
        change.inode.durable = resized(change.inode.durable, change.size);
      else for (const name of change.names) this.keep(name);
    }
  }
}

/** Each page within the old size is old or new. The size grows only over pages that were written. */
function partlyWritten(old: Buffer, latest: Buffer, random: Generator): Buffer {
  const first = Math.floor(old.length / PAGE_BYTES);
  const pages = Math.max(1, Math.ceil(latest.length / PAGE_BYTES) - first);
  const size = Math.min(latest.length, (first + 1 + nextBelow(random, pages)) * PAGE_BYTES);
  const data = resized(latest, size);
  const end = Math.max(filled(old).length, filled(data).length);
  for (let at = 0; at < first * PAGE_BYTES; at += PAGE_BYTES)
    if (nextBelow(random, 2) === 0 && at < end)
      old.copy(data, Math.min(at, size), at, at + PAGE_BYTES);
  return withHole(data, end);
}
