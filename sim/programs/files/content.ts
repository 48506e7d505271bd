import { PageTree } from "./page-tree.js";
import { assertDisk, endOfPage, PAGE_BYTES, type Range, startOfPage, WHOLE_FILE } from "./pages.js";

/** All pages that were written as zeros share this one. PostgreSQL fills each segment of its log with them. */
const ZERO_PAGE = Buffer.alloc(PAGE_BYTES);

/** The longest part of a file that `pieces` copies at a time. */
const PIECE_BYTES = 1 << 20;

/** One version of a file. It does not change, unless it is the `latest` of a `FileData`. */
export type Content = Omit<Draft, "write" | "resize" | "punch" | "take" | "filledBytes"> & {
  readonly filledBytes: number;
};

/** A part of a file. */
export interface Piece {
  readonly at: number;
  readonly bytes: Buffer;
}

/**
 * The bytes of a file as pages, while they can change. A hole has no page, and the last page has only zeros after the size. Versions
 * of a file share the pages that they have in common, so neither a copy nor a hole costs time or memory.
 */
export class Draft {
  /** How far writes have reached. The journal assumes that the file has blocks up to here. */
  filledBytes = 0;
  #size = 0;
  #pages = new PageTree();

  /** It keeps the buffer, which must not change any more. */
  static of(bytes: Buffer): Draft {
    const draft = new Draft();
    const whole = startOfPage(bytes.length);
    for (let at = 0; at < whole; at += PAGE_BYTES)
      draft.#pages.share(at, bytes.subarray(at, at + PAGE_BYTES));
    if (whole < bytes.length) bytes.copy(draft.#pages.writable(whole), 0, whole);
    draft.#size = bytes.length;
    draft.filledBytes = bytes.length;
    return draft;
  }

  /** The size of all pages that some versions have together. Pages of zeros count too, because each needs its place in the tree. */
  static bytesInUse(contents: Iterable<Content>): number {
    const [branches, pages] = [new Set<object>(), new Set<object>()];
    for (const content of contents)
      content.copy().#pages.visit(branches, (page) => {
        pages.add(page.bytes === ZERO_PAGE ? page : page.bytes);
      });
    return pages.size * PAGE_BYTES;
  }

  get size(): number {
    return this.#size;
  }

  /** The number of pages that begin in a range, and are no holes. */
  pageCount([from, to]: Range = WHOLE_FILE): number {
    return this.#pages.countBefore(to) - this.#pages.countBefore(from);
  }

  /** @param size - cuts the copy, or extends it with a hole */
  copy(size: number = this.#size): Draft {
    const copy = new Draft();
    copy.#pages = this.#pages.copy();
    copy.#size = this.#size;
    copy.filledBytes = this.filledBytes;
    copy.resize(size);
    return copy;
  }

  write(bytes: Buffer, at: number): void {
    assertOffset(at);
    for (let done = 0; done < bytes.length;) {
      const start = startOfPage(at + done);
      const isZeroPage =
        start === at + done &&
        bytes[done] === 0 &&
        done + PAGE_BYTES <= bytes.length &&
        ZERO_PAGE.compare(bytes, done, done + PAGE_BYTES) === 0;
      if (isZeroPage) this.#pages.share(start, ZERO_PAGE);
      else bytes.copy(this.#pages.writable(start), at + done - start, done);
      done = start + PAGE_BYTES - at;
    }
    if (bytes.length === 0) return;
    this.#size = Math.max(this.#size, at + bytes.length);
    this.filledBytes = Math.max(this.filledBytes, at + bytes.length);
  }

  resize(size: number): void {
    assertOffset(size);
    if (size < this.#size) this.punch([size, Infinity]);
    this.#size = size;
    this.filledBytes = Math.min(this.filledBytes, size);
  }

  /** Makes a range zeros, and its whole pages holes. */
  punch([from, to]: Range): void {
    assertOffset(from);
    const head = Math.min(endOfPage(from - 1), to);
    const tail = to === Infinity ? to : Math.max(head, startOfPage(to));
    this.#zero(from, head);
    if (head < tail) this.#pages.remove(head, tail);
    this.#zero(tail, to);
  }

  /** Replaces a range by that of another version, as far as both reach. The range begins at a page. `filledBytes` stays. */
  take(source: Content, [from, to]: Range): void {
    assertDisk(from % PAGE_BYTES === 0, "a range that begins at a page");
    const end = Math.min(to, source.size, this.#size);
    if (from >= end) return;
    // From now on the source must copy a page before it writes to it.
    const shared = source.copy().#pages;
    // If both versions end there, the rest of the last page is zeros in both.
    const whole = end === source.size && end === this.#size ? endOfPage(end - 1) : startOfPage(end);
    this.#pages.remove(from, whole);
    for (let at = shared.next(from); at < whole; at = shared.next(at + PAGE_BYTES))
      this.#pages.share(at, shared.get(at) ?? ZERO_PAGE);
    if (whole >= end) return;
    const last = shared.get(whole);
    if (last === undefined) this.#zero(whole, end);
    else last.copy(this.#pages.writable(whole), 0, 0, end - whole);
  }

  /** Fills a buffer as far as the file reaches, and returns the number of bytes. */
  read(into: Buffer, at: number): number {
    assertOffset(at);
    const count = Math.max(0, Math.min(into.length, this.#size - at));
    for (let done = 0; done < count;) {
      const start = startOfPage(at + done);
      done += this.page(start).copy(into, done, at + done - start, at + count - start);
    }
    return count;
  }

  /** A copy of a range, as far as the file reaches. Holes take memory in it. */
  bytes(from = 0, to: number = this.#size): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, Math.min(to, this.#size) - from));
    this.read(bytes, from);
    return bytes;
  }

  /** The page that begins at an offset, without a copy. It is valid until the next change. */
  page(at: number): Buffer {
    return this.#pages.get(at) ?? ZERO_PAGE;
  }

  /** Where the pages of a range begin that are no holes. */
  *offsets([from, to]: Range = WHOLE_FILE): Iterable<number> {
    if (from >= to) return;
    for (let at = this.#pages.next(from); at < to; at = this.#pages.next(at + PAGE_BYTES)) yield at;
  }

  /** The first offset from `at` on that is in no hole; infinite if there is none. */
  nextData(at: number): number {
    return Math.max(at, this.#pages.next(at));
  }

  /** The first offset from `at` on that is in a hole, or else the size. */
  nextHole(at: number): number {
    let end = at;
    while (this.#pages.get(end) !== undefined) end = endOfPage(end);
    return Math.min(end, this.#size);
  }

  /** Ranges of at most a megabyte, in their order. All bytes outside of them are zeros. */
  *extents(): Iterable<Range> {
    let [from, to] = [0, 0];
    for (const at of this.offsets([0, this.filledBytes])) {
      if (this.page(at) === ZERO_PAGE) continue;
      if (at > to || to - from === PIECE_BYTES) {
        if (from < to) yield [from, to];
        from = at;
      }
      to = Math.min(at + PAGE_BYTES, this.filledBytes);
    }
    if (from < to) yield [from, to];
  }

  /** Copies of its `extents`. */
  *pieces(): Iterable<Piece> {
    for (const [at, to] of this.extents()) yield { at, bytes: this.bytes(at, to) };
  }

  /** Where the pages begin whose bytes in a range differ from those of another version. The range begins at a page. */
  *differences(other: Content, [from, to]: Range): Iterable<number> {
    const next = (at: number): number => Math.min(this.nextData(at), other.nextData(at));
    for (let at = next(from); at < to; at = next(at + PAGE_BYTES)) {
      const [mine, theirs] = [this.page(at), other.page(at)];
      const count = Math.min(PAGE_BYTES, to - at);
      if (mine !== theirs && mine.compare(theirs, 0, count, 0, count) !== 0) yield at;
    }
  }

  /** Whether both have the same bytes before an offset. */
  agreesUpTo(other: Content, end: number): boolean {
    const [first] = this.differences(other, [0, end]);
    return first === undefined;
  }

  equals(other: Content): boolean {
    return this.#size === other.size && this.agreesUpTo(other, this.#size);
  }

  /** The range is within one page. */
  #zero(from: number, to: number): void {
    if (from >= to) return;
    const start = startOfPage(from);
    if (this.page(start) !== ZERO_PAGE)
      this.#pages.writable(start).fill(0, from - start, to - start);
  }
}

const assertOffset = (at: number): void =>
  assertDisk(Number.isInteger(at) && at >= 0, "an offset that is a whole number, and not negative");
