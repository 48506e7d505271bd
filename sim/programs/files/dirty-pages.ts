import type { Content } from "./content.js";
import { assertDisk, PAGE_BYTES, type Range, startOfPage } from "./pages.js";

/**
 * What one sync sends to the disk: the dirty pages of its range, as they were at its start. Linux tags them first, so that a steady
 * writer cannot keep the sync from ending (`tag_pages_for_writeback` in mm/page-writeback.c). It may write later data too, but
 * promises none.
 */
export interface Writeback {
  /** Of whole pages. */
  readonly range: Range;
  /** The file at the start. */
  readonly content: Content;
  /** The number of the last write before the start. */
  readonly lastWrite: number;
  /** By offset, the number of the write that has left each page. A page leaves when another writeback has brought it to the disk. */
  readonly pages: Map<number, number>;
}

/** Where the last page of a writeback ends. */
export function endOf({ pages, content }: Writeback): number {
  let end = 0;
  for (const at of pages.keys()) end = Math.max(end, at + PAGE_BYTES);
  return Math.min(end, content.size);
}

/** The pages of one file that the disk lacks, and the writebacks that are under way. Writes are numbered in their order. */
export class DirtyPages {
  /** By offset, the number of the last write to each. */
  readonly #writes = new Map<number, number>();
  readonly #underWay = new Set<Writeback>();
  #lastWrite = 0;

  wrote(from: number, to: number): void {
    this.#lastWrite++;
    for (let at = startOfPage(from); at < to; at += PAGE_BYTES)
      this.#writes.set(at, this.#lastWrite);
  }

  /** Writebacks must have ended, as Linux waits for them in `truncate_inode_pages_range`. */
  truncated(size: number): void {
    assertDisk(this.#underWay.size === 0, "no sync under way at a truncation");
    for (const at of this.#writes.keys()) if (at >= size) this.#writes.delete(at);
  }

  begin(latest: Content, [from, to]: Range): Writeback {
    assertDisk(from >= 0 && from <= to, "a sync whose range does not end before it begins");
    const range = [startOfPage(from), to] as const;
    const pages = this.within([range[0], Math.min(to, latest.size)]);
    const writeback = { range, content: latest.copy(), lastWrite: this.#lastWrite, pages };
    this.#underWay.add(writeback);
    return writeback;
  }

  /** Whether a page would be clean if the writeback ended now. */
  cleans(writeback: Writeback, at: number): boolean {
    const { range, lastWrite } = writeback;
    return at >= range[0] && at < range[1] && (this.#writes.get(at) ?? Infinity) <= lastWrite;
  }

  /** Whether no page would stay dirty. */
  cleansAll(writeback: Writeback): boolean {
    if (this.#lastWrite > writeback.lastWrite) return false;
    for (const at of this.#writes.keys()) if (!this.cleans(writeback, at)) return false;
    return true;
  }

  /** The pages of a writeback have reached the disk. */
  end(writeback: Writeback): void {
    assertDisk(this.#underWay.delete(writeback), "the end of a sync that is under way");
    for (const [at, write] of writeback.pages) {
      if (this.#writes.get(at) === write) this.#writes.delete(at);
      // An older writeback that ends later must not bring its page back.
      for (const { pages } of this.#underWay)
        if ((pages.get(at) ?? Infinity) <= write) pages.delete(at);
    }
  }

  cancel(writeback: Writeback): void {
    this.#underWay.delete(writeback);
  }

  /** The disk has got all pages. */
  clear(): void {
    assertDisk(this.#underWay.size === 0, "no older sync under way when a whole file is written");
    this.#writes.clear();
  }

  /** The last write to each dirty page of a range, which begins at a page. */
  within([from, to]: Range): Map<number, number> {
    const found = new Map<number, number>();
    // A database may have thousands of dirty pages, and sync one at a time.
    if (to - from > this.#writes.size * PAGE_BYTES) {
      for (const [at, write] of this.#writes) if (at >= from && at < to) found.set(at, write);
      return found;
    }
    for (let at = from; at < to; at += PAGE_BYTES) {
      const write = this.#writes.get(at);
      if (write !== undefined) found.set(at, write);
    }
    return found;
  }
}
