import { type Bytes, MILLISECOND, type Micros } from "../../../kernel/index.js";
import type { Row } from "../mvcc/index.js";
import { keyValueBytes } from "./proto-size.js";

/** bbolt's page size on the usual machines. */
const PAGE_BYTES = 4096;

/** Overhead of a page and of each element. */
const PAGE_HEADER_BYTES = 16;
const ELEMENT_BYTES = 16;

/** Pages of the key bucket are filled to nine tenths, because rows arrive in order. */
const FILL_BYTES = Math.floor(PAGE_BYTES * 0.9);

/** bbolt leaves at least two rows on each side of a split. */
const ROWS_PER_LEAF_MIN = 2;

/** The key of a row: revision, "_", number within the revision. A deletion has one byte more. */
const ROW_KEY_BYTES = 17;

/** Pages of a new file: two meta pages, the free list, the buckets and the root of the key bucket. */
const PAGES_MIN = 5;

/** etcd commits its writes this often (--backend-batch-interval), or after this many (--backend-batch-limit). */
const COMMIT_INTERVAL: Micros = 100 * MILLISECOND;
const COMMIT_ROWS_MAX = 10_000;

/** Consecutive pages. */
interface Run {
  readonly start: number;
  readonly pages: number;
}

/** The part of the file that changes with the next commit. */
interface Space {
  /** Sizes of the rows on the last leaf, and of rows that are not committed yet. */
  rows: Bytes[];
  /** When the rows that are not committed yet will be. */
  commitAt: Micros;
  /** Where the last leaf is. */
  leaf: Run | null;
  /** Free pages in order. */
  free: Run[];
  /** Pages that become free with the next commit, because readers may still use them. */
  released: Run[];
}

/**
 * Size of the member's database file, which etcd's quota and status depend on: a model of bbolt.
 *
 * Rows arrive in order of revision, so only the last leaf of the key bucket changes. Every commit writes it to new
 * pages, which must be consecutive, and frees the old ones for the commit after the next. A leaf is split if it exceeds
 * a page and has more than four rows. Compaction frees pages, but only defragmentation shrinks the file. All other
 * buckets count as the pages of a new file.
 *
 * For 12 to 3,000 values of 10 bytes to 1 MB, alone and mixed, the sizes are those of etcd 3.4.23 to within 2 %. With
 * a few large values the file may differ by some of them, because milliseconds decide which share a commit.
 */
export interface BackendSize {
  /** Pages of full leaves, and the number of these leaves. */
  leafPages: number;
  leaves: number;
  /** Rows on the last leaf that are committed. */
  openRows: number;
  /** Bytes of the last leaf, and of the rows that are not committed yet. */
  openBytes: Bytes;
  /** Pages of the file. */
  filePages: number;
  /** Absent until there are rows. */
  space?: Space;
}

export function createBackendSize(): BackendSize {
  return { leafPages: 0, leaves: 0, openRows: 0, openBytes: 0, filePages: PAGES_MIN };
}

/** Counts new rows, which the next commit writes. */
export function addRows(size: BackendSize, rows: readonly Row[], now: Micros): void {
  commitWhenDue(size, now);
  const space = spaceOf(size);
  for (const row of rows) {
    if (space.rows.length === size.openRows) space.commitAt = nextCommit(now);
    const bytes = rowBytes(row);
    space.rows.push(bytes);
    size.openBytes += bytes;
    if (space.rows.length - size.openRows >= COMMIT_ROWS_MAX) commit(size, space);
  }
}

function spaceOf(size: BackendSize): Space {
  size.space ??= { rows: [], commitAt: 0, leaf: null, free: [], released: [] };
  return size.space;
}

function rowBytes(row: Row): Bytes {
  return ELEMENT_BYTES + ROW_KEY_BYTES + (row.kv === null ? 1 : 0) + keyValueBytes(row);
}

function nextCommit(now: Micros): Micros {
  return (Math.floor(now / COMMIT_INTERVAL) + 1) * COMMIT_INTERVAL;
}

function commitWhenDue(size: BackendSize, now: Micros): void {
  const { space } = size;
  if (space === undefined || space.rows.length === size.openRows || now < space.commitAt) return;
  commit(size, space);
}

/** Writes the last leaf with its new rows. Source: bbolt's node.spill and freelist.allocate. */
function commit(size: BackendSize, space: Space): void {
  space.free = merged([...space.free, ...space.released]);
  space.released = space.leaf === null ? [] : [space.leaf];
  const { rows } = space;
  const branches = branchPages(size.leaves);
  let first = 0;
  while (rows.length - first > 2 * ROWS_PER_LEAF_MIN && isLargerThanPage(size.openBytes)) {
    const { end, bytes } = splitAt(rows, first);
    const pages = pagesFor(bytes);
    allocate(size, space, pages);
    size.leafPages += pages;
    size.leaves++;
    size.openBytes -= bytes;
    first = end;
  }
  rows.splice(0, first);
  size.openRows = rows.length;
  space.leaf = allocate(size, space, pagesFor(size.openBytes));
  const added = branchPages(size.leaves) - branches;
  if (added > 0) allocate(size, space, added);
}

function isLargerThanPage(bytes: Bytes): boolean {
  return PAGE_HEADER_BYTES + bytes >= PAGE_BYTES;
}

/** Where bbolt splits the rows from `first` on, and the bytes before the split (node.splitIndex). */
function splitAt(rows: readonly Bytes[], first: number): { end: number; bytes: Bytes } {
  let end = first;
  let bytes = 0;
  const last = rows.length - ROWS_PER_LEAF_MIN - 1;
  while (end < last) {
    const next = rows[end] ?? 0;
    const isFull = PAGE_HEADER_BYTES + bytes + next > FILL_BYTES;
    if (end - first >= ROWS_PER_LEAF_MIN && isFull) break;
    bytes += next;
    end++;
  }
  return { end, bytes };
}

/** Takes consecutive pages from the free ones, or else from the end of the file. */
function allocate(size: BackendSize, space: Space, pages: number): Run {
  const at = space.free.findIndex((run) => run.pages >= pages);
  const run = space.free[at];
  if (run === undefined) {
    const start = size.filePages;
    size.filePages += pages;
    return { start, pages };
  }
  if (run.pages === pages) space.free.splice(at, 1);
  else space.free[at] = { start: run.start + pages, pages: run.pages - pages };
  return { start: run.start, pages };
}

function merged(runs: readonly Run[]): Run[] {
  const result: Run[] = [];
  for (const run of runs.toSorted((left, right) => left.start - right.start)) {
    const last = result.at(-1);
    if (last === undefined || last.start + last.pages !== run.start) result.push(run);
    else result[result.length - 1] = { start: last.start, pages: last.pages + run.pages };
  }
  return result;
}

function pagesFor(bytes: Bytes): number {
  return Math.ceil((PAGE_HEADER_BYTES + bytes) / PAGE_BYTES);
}

/** Pages above the leaves, with one element for each leaf. The first is part of a new file. */
function branchPages(leaves: number): number {
  return Math.ceil((leaves * (ELEMENT_BYTES + ROW_KEY_BYTES)) / FILL_BYTES);
}

/** Counts all rows again after some were deleted. The file does not shrink. */
export function recountRows(size: BackendSize, rows: readonly Row[], now: Micros): void {
  const { filePages } = size;
  const packed = createBackendSize();
  addRows(packed, rows, now);
  if (packed.space !== undefined && packed.space.rows.length > packed.openRows) {
    commit(packed, packed.space);
  }
  const free = filePages - packed.filePages;
  // Where the deleted rows were is not known: their pages count as one run.
  if (free > 0) spaceOf(packed).free = [{ start: packed.filePages, pages: free }];
  Object.assign(size, packed, { filePages: Math.max(filePages, packed.filePages) });
}

/**
 * Pages that a commit writes anew: a leaf, the page above it and the free list. A compaction forces a commit of its own, for
 * which the pages of the last one are not free yet. Under 40 small writes a second with a compaction every second or so, the file
 * of etcd 3.4.23 was 0 to 3 pages larger than its rows need. The model takes the most, because a quota is met at the peak.
 */
const COMPACTION_PAGES = 3;

/** Counts the rows that a compaction has left. It needs room before it frees any. */
export function compactRows(size: BackendSize, rows: readonly Row[], now: Micros): void {
  const needed = bytesInUse(size, now) / PAGE_BYTES + COMPACTION_PAGES;
  size.filePages = Math.max(size.filePages, needed);
  recountRows(size, rows, now);
}

/** Rewrites the file without its free pages. */
export function defragment(size: BackendSize, rows: readonly Row[], now: Micros): void {
  size.filePages = PAGES_MIN;
  recountRows(size, rows, now);
}

/** Size of the database file after the last commit. */
export function fileBytes(size: BackendSize, now: Micros): Bytes {
  commitWhenDue(size, now);
  return size.filePages * PAGE_BYTES;
}

/** The part of the file that is in use. */
export function bytesInUse(size: BackendSize, now: Micros): Bytes {
  commitWhenDue(size, now);
  const free = size.space?.free.reduce((sum, { pages }) => sum + pages, 0) ?? 0;
  return (size.filePages - free) * PAGE_BYTES;
}
