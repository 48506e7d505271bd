/** What a power loss leaves of a file whose pages the kernel had begun to write. Each takes the durable and the latest version. */
import { type Generator, nextBelow } from "../../../core/kernel/index.js";
import type { Content } from "./content.js";
import { ODDS } from "./interim.js";
import { endOfPage, PAGE_BYTES, type Range, startOfPage } from "./pages.js";

/** Up to here every page takes a draw. Beyond it only the changed pages do, because a sparse file may have billions. */
const DENSE_BYTES = 2 * 2 ** 30;

/** Each page within the old size is old or new. The size grows only over pages that were written. */
export function partlyWritten(old: Content, latest: Content, random: Generator): Content {
  const overwritten = startOfPage(old.size);
  const appended = Math.max(1, Math.ceil((latest.size - overwritten) / PAGE_BYTES));
  const size = Math.min(latest.size, overwritten + (1 + nextBelow(random, appended)) * PAGE_BYTES);
  const data = latest.copy(size);
  const dense = Math.min(overwritten, DENSE_BYTES);
  let drawn = 0;
  const skipTo = (end: number): void => {
    for (; drawn < Math.min(end, dense); drawn += PAGE_BYTES) nextBelow(random, 2);
  };
  for (const at of old.differences(latest, [0, overwritten])) {
    skipTo(at);
    drawn += PAGE_BYTES;
    if (nextBelow(random, 2) === 0) data.take(old, [at, at + PAGE_BYTES]);
  }
  skipTo(dense);
  data.filledBytes = Math.min(size, Math.max(old.filledBytes, data.filledBytes));
  return data;
}

/** Pages are overwritten in place, but a new size needs a commit. */
export function seldomAtOldSize(old: Content, data: Content, random: Generator): Content {
  if (data.size <= old.size) return data;
  const inPlace = data.copy(old.size);
  return !old.equals(inPlace) && nextBelow(random, ODDS) === 0 ? inPlace : data;
}

/** `partlyWritten` always has the new last page. But if the size stays, the kernel may have written only earlier pages. */
export function seldomWithOldEnd(old: Content, data: Content, random: Generator): Content {
  if (data.size !== old.size) return data;
  const mixed = data.copy();
  mixed.take(old, [startOfPage(old.size), old.size]);
  const isMixed = !mixed.equals(data) && !mixed.equals(old);
  return isMixed && nextBelow(random, ODDS) === 0 ? mixed : data;
}

/**
 * What a file can hold if its data was written, but no new block is committed. A rename on ext4 does that (`ext4_alloc_da_blocks`).
 *
 * @param sizes - those that may be committed, beside the old one
 */
export function inOldBlocks(old: Content, data: Content, sizes: Iterable<number>): Content[] {
  const end = endOfPage(old.size - 1);
  const larger = [...sizes].filter((size) => size > old.size).map((size) => Math.min(size, end));
  return [...new Set([old.size, ...larger])]
    .map((size) => withRanges(old.copy(size), data, [[0, size]]))
    .filter((state) => !state.equals(old));
}

/** The pages at these offsets are new, and the size is old. Null if that changes nothing. */
export function withLatestPages(
  old: Content,
  latest: Content,
  offsets: Iterable<number>,
): Content | null {
  const changed = [...offsets].flatMap((at) => [
    ...old.differences(latest, [at, Math.min(at + PAGE_BYTES, old.size)]),
  ]);
  const pages = changed.map((at): Range => [at, at + PAGE_BYTES]);
  return pages.length === 0 ? null : withRanges(old, latest, pages);
}

/** These ranges are new, as far as both versions reach. */
function withRanges(old: Content, latest: Content, ranges: readonly Range[]): Content {
  const data = old.copy();
  for (const range of ranges) {
    data.take(latest, range);
    data.filledBytes = Math.max(data.filledBytes, Math.min(range[1], old.size, latest.filledBytes));
  }
  return data;
}

/** Only the page at the old end is new. Null if the file has not grown beyond that page. */
export function cutAtPage(old: Content, latest: Content): Content | null {
  const end = endOfPage(old.size);
  if (latest.size <= end) return null;
  const data = old.copy(end);
  data.take(latest, [end - PAGE_BYTES, end]);
  data.filledBytes = end;
  return data;
}
