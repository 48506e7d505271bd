import { PAGE_BYTES } from "./pages.js";

/** Offsets in a file. `to` is the first one outside. */
export type Range = readonly [from: number, to: number];

export const WHOLE_FILE: Range = [0, Infinity];

/** A page as one write has left it. Writes are numbered in their order. */
interface Version {
  readonly write: number;
  readonly content: Buffer;
}

/**
 * What one sync sends to the disk: the dirty pages of its range, as they were at its start. Linux tags them first, so that a steady
 * writer cannot keep the sync from ending (`tag_pages_for_writeback` in mm/page-writeback.c). It may write later data too, but
 * promises none.
 */
export interface Writeback {
  /** Of whole pages. */
  readonly range: Range;
  /** Of the file at the start. */
  readonly size: number;
  /** The number of the last write before the start. */
  readonly lastWrite: number;
  /** By offset, the pages that were written again since. All others need no copy. */
  readonly saved: Map<number, Version>;
}

const pageOf = (at: number): number => at - (at % PAGE_BYTES);

/** The pages of one file that the disk lacks, and the writebacks that are under way. */
export class DirtyPages {
  /** By offset, the number of the last write to each. */
  readonly #writes = new Map<number, number>();
  readonly #underWay = new Set<Writeback>();
  #lastWrite = 0;

  constructor(private readonly file: { readonly view: Buffer; readonly size: number }) {}

  get offsets(): Iterable<number> {
    return this.#writes.keys();
  }

  /** Call it before the bytes of a range change. */
  beforeWrite(from: number, to: number): void {
    this.#lastWrite++;
    for (let at = pageOf(from); at < to; at += PAGE_BYTES) {
      for (const writeback of this.#underWay) {
        const version = this.#unchanged(writeback, at);
        if (version !== null)
          writeback.saved.set(at, { ...version, content: Buffer.from(version.content) });
      }
      this.#writes.set(at, this.#lastWrite);
    }
  }

  /** Writebacks must have ended, as Linux waits for them in `truncate_inode_pages_range`. */
  truncated(size: number): void {
    for (const at of this.#writes.keys()) if (at >= size) this.#writes.delete(at);
  }

  begin([from, to]: Range): Writeback {
    const writeback: Writeback = {
      range: [pageOf(from), to],
      size: this.file.size,
      lastWrite: this.#lastWrite,
      saved: new Map(),
    };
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

  /** Ends a writeback. Returns its pages by offset, which are valid until the next write. */
  end(writeback: Writeback): Map<number, Buffer> {
    const versions = new Map(writeback.saved);
    for (const at of this.#offsetsIn(writeback)) {
      const version = this.#unchanged(writeback, at);
      if (version === null) continue;
      versions.set(at, version);
      this.#writes.delete(at);
    }
    this.cancel(writeback);
    // An older writeback that ends later must not bring its page back.
    for (const { saved } of this.#underWay)
      for (const [at, { write }] of saved)
        if (write <= (versions.get(at)?.write ?? -1)) saved.delete(at);
    return new Map([...versions].map(([at, { content }]) => [at, content]));
  }

  cancel(writeback: Writeback): void {
    this.#underWay.delete(writeback);
  }

  /** The disk has got all pages. */
  clear(): void {
    this.#writes.clear();
    this.#underWay.clear();
  }

  /** A database may have thousands of dirty pages, and sync one at a time. */
  *#offsetsIn({ range: [from, to], size }: Writeback): Iterable<number> {
    const end = Math.min(to, size);
    if (end - from > this.#writes.size * PAGE_BYTES) yield* [...this.#writes.keys()];
    else for (let at = from; at < end; at += PAGE_BYTES) yield at;
  }

  /** The page, if the writeback has it and nothing has changed it since. */
  #unchanged(writeback: Writeback, at: number): Version | null {
    const write = this.#writes.get(at);
    if (write === undefined || !this.cleans(writeback, at)) return null;
    const end = Math.min(at + PAGE_BYTES, writeback.size);
    return { write, content: this.file.view.subarray(at, end) };
  }
}
