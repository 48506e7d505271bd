import type { Content } from "./content.js";
import type { FileData } from "./file-data.js";
import type { Journal } from "./journal.js";
import type { OpenFile } from "./open-file.js";
import { assertDisk, endOfPage, PAGE_BYTES, type Range, startOfPage, WHOLE_FILE } from "./pages.js";

const CHUNK_BYTES = 64 * PAGE_BYTES;
const ZEROS = Buffer.alloc(CHUNK_BYTES);

/**
 * Where nothing tells which pages were touched, a search for changes ends after so many zeros. Stores map gigabytes, and most fill
 * them from the front.
 */
const GAP_BYTES = 16 << 20;

/** A writable mapping of a file. Nothing traps a store to memory, so its changes are found by comparing it with the file. */
export interface SharedMapping {
  readonly file: OpenFile;
  readonly offset: number;
  /** Where in the file the mapped memory ends, or its last page that may have changed. */
  end(): number;
  /** The mapped memory for a range of the file, as it is now. */
  bytes(range: Range): Buffer;
  /** The parts of a range of the file whose pages have memory, if that is known. No store can be elsewhere. */
  touched?(range: Range): Iterable<Range>;
}

/** The writable mappings of one disk. */
export class SharedMappings {
  readonly #all = new Set<SharedMapping>();
  /** The files of which a sync may have missed a change beyond a gap. */
  readonly #synced = new WeakSet<FileData>();
  /** Those that one sync has searched to their end. */
  readonly #searched = new WeakSet<SharedMapping>();

  /** @param wrote - called before a file gets changes */
  constructor(
    private readonly journal: Journal,
    private readonly wrote: (data: FileData) => void,
  ) {}

  add(mapping: SharedMapping): void {
    assertDisk(mapping.offset % PAGE_BYTES === 0, "a mapping that begins at a page");
    this.#all.add(mapping);
  }

  /** Brings the changes of a file's mappings into the file, before a call looks at it. */
  collect(data: FileData | null, range: Range = WHOLE_FILE): void {
    for (const mapping of this.#all)
      if (mapping.file.inode === data) this.#take(mapping, range, GAP_BYTES);
  }

  beforeSync(data: FileData | null, range: Range): void {
    if (data === null || this.#all.size === 0) return;
    for (const mapping of this.#all) {
      if (mapping.file.inode !== data) continue;
      // One search to the end costs little. A store that never syncs again then loses all that it should.
      const isThorough = !this.#searched.has(mapping);
      this.#searched.add(mapping);
      this.#take(mapping, range, isThorough ? Infinity : GAP_BYTES);
      const mayMiss = !isThorough && !mapping.touched && range[1] - range[0] > GAP_BYTES;
      if (mayMiss) this.#synced.add(data);
    }
  }

  remove(isMeant: (mapping: SharedMapping) => boolean): void {
    for (const mapping of [...this.#all].filter(isMeant)) {
      const { inode } = mapping.file;
      this.#take(mapping, WHOLE_FILE, GAP_BYTES);
      // The loss of what a sync has missed would be a false alarm.
      if (this.#take(mapping, WHOLE_FILE, Infinity) && inode !== null && this.#synced.has(inode))
        this.journal.sync(inode);
      this.#all.delete(mapping);
    }
  }

  /** Returns whether there were changes. */
  #take(mapping: SharedMapping, range: Range, gapBytes: number): boolean {
    const { inode } = mapping.file;
    if (inode === null) return false;
    const end = Math.min(mapping.end(), inode.size);
    // Finding the touched pages costs more than reading a few.
    const touched = range[1] - range[0] > GAP_BYTES ? mapping.touched?.(range) : undefined;
    const pages = [...(touched ?? [range])].flatMap(([from, to]) => [
      ...changedPages(
        mapping,
        inode.latest,
        [from, Math.min(endOfPage(to - 1), end)],
        touched ? Infinity : gapBytes,
      ),
    ]);
    if (pages.length === 0) return false;
    this.wrote(inode);
    for (const [bytes, at] of pages) inode.write(bytes, at);
    return true;
  }
}

/** The pages in a range of the file that the mapping has changed, each with its position. */
function* changedPages(
  mapping: SharedMapping,
  content: Content,
  [from, end]: Range,
  gapBytes: number,
): Generator<readonly [Buffer, number]> {
  const start = Math.max(mapping.offset, startOfPage(from));
  let used = Math.max(start, content.filledBytes);
  for (let chunk = start; chunk < Math.min(end, used + gapBytes); chunk += CHUNK_BYTES) {
    const memory = mapping.bytes([chunk, Math.min(chunk + CHUNK_BYTES, end)]);
    const isHole = content.nextData(chunk) >= chunk + memory.length;
    if (isHole && ZEROS.compare(memory, 0, memory.length, 0, memory.length) === 0) continue;
    for (let at = 0; at < memory.length; at += PAGE_BYTES) {
      const count = Math.min(PAGE_BYTES, memory.length - at);
      if (content.page(chunk + at).compare(memory, at, at + count, 0, count) === 0) continue;
      used = Math.max(used, chunk + at + PAGE_BYTES);
      yield [memory.subarray(at, at + count), chunk + at];
    }
  }
}
