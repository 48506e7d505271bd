/**
 * The fault model of a file's data. The unit of storage is the page of 4,096 bytes, and a file has two versions:
 *
 * - `latest` is the page cache, which programs read and write. A power loss takes it.
 * - `durable` is the disk. Only the journal replaces it: at a sync, at the kernel's own writeback, and at a power loss.
 *
 * What may fail:
 *
 * - After a power loss, a page that was not synced is old or new, and never a part of each.
 * - A size reaches the disk apart from its pages, so a file may be too short, or end in zeros. `journal.ts` says when.
 * - A sync covers the pages of its range as they were at its start (`dirty-pages.ts`).
 * - A sync that fails marks its pages as clean without writing them (`dropped-pages.ts`).
 * - Durable pages change only through the fault `damage-file`.
 */
import { type Content, Draft } from "./content.js";
import { DirtyPages, endOf, type Writeback } from "./dirty-pages.js";
import { PAGE_BYTES, type Range } from "./pages.js";
import { Reservations } from "./reservations.js";

/** The data of a regular file, under all its names. */
export class FileData {
  durable: Content;
  /** Each is called with the range of a write or truncation, after it. */
  readonly watchers = new Set<(from: number, to: number) => void>();
  readonly dirty = new DirtyPages();
  readonly reserved = new Reservations();
  readonly #latest: Draft;

  /** @param first - its durable content. A buffer must not change any more */
  constructor(first: Content | Buffer = new Draft()) {
    this.#latest = Buffer.isBuffer(first) ? Draft.of(first) : first.copy();
    this.durable = this.#latest.copy();
  }

  /** What a read returns now. It follows later changes, so keep only a `copy` of it. */
  get latest(): Content {
    return this.#latest;
  }

  get size(): number {
    return this.#latest.size;
  }

  /** The room that it would take on a real disk. */
  get allocatedBytes(): number {
    return PAGE_BYTES * (this.#latest.pageCount() + this.reserved.holesIn(this.#latest));
  }

  write(bytes: Buffer, at: number): void {
    if (bytes.length === 0) return;
    this.#latest.write(bytes, at);
    this.#wrote(at, at + bytes.length);
  }

  truncate(size: number): void {
    const before = this.#latest.filledBytes;
    if (size <= this.size) this.reserved.release([size, Infinity]);
    this.#latest.resize(size);
    this.dirty.truncated(size);
    for (const watcher of this.watchers) watcher(this.#latest.filledBytes, before);
  }

  /** Makes a range a hole, and keeps the size. Its pages are then dirty, as if zeros had been written. */
  punch([from, to]: Range): void {
    const end = Math.min(to, this.size);
    const offsets = [...this.#latest.offsets([from, end])];
    this.#latest.punch([from, to]);
    this.reserved.release([from, to]);
    for (const at of offsets) this.#wrote(Math.max(at, from), Math.min(at + PAGE_BYTES, end));
  }

  /** The disk gets all pages, and the size. */
  flush(): void {
    this.dirty.clear();
    this.durable = this.#latest.copy();
  }

  /** The disk gets the pages of a writeback that has ended. */
  flushPages(writeback: Writeback): void {
    const { content, pages } = writeback;
    if (pages.size === 0) return;
    const end = endOf(writeback);
    const durable = this.durable.copy(Math.max(this.durable.size, end));
    for (const at of pages.keys()) durable.take(content, [at, at + PAGE_BYTES]);
    durable.filledBytes = Math.max(durable.filledBytes, end);
    this.durable = durable;
  }

  #wrote(from: number, to: number): void {
    this.dirty.wrote(from, to);
    for (const watcher of this.watchers) watcher(from, to);
  }
}
