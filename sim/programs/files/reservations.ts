import type { Content } from "./content.js";
import { endOfPage, PAGE_BYTES, type Range, startOfPage } from "./pages.js";

/**
 * The ranges of a file for which fallocate(2) has reserved blocks. They count in `st_blocks`, but are holes for SEEK_DATA until they
 * are written, as the unwritten extents of ext4 and XFS are. A power loss forgets them.
 */
export class Reservations {
  /** Of whole pages. They neither overlap nor touch. */
  #ranges: Range[] = [];

  add([from, to]: Range): void {
    let [start, end] = [startOfPage(from), endOfPage(to - 1)];
    const apart: Range[] = [];
    for (const range of this.#ranges) {
      if (range[1] < start || range[0] > end) apart.push(range);
      else [start, end] = [Math.min(start, range[0]), Math.max(end, range[1])];
    }
    this.#ranges = [...apart, [start, end]];
  }

  /** Frees the pages that are wholly within a range. */
  release([from, to]: Range): void {
    const [start, end] = [endOfPage(from - 1), to === Infinity ? to : startOfPage(to)];
    if (start >= end) return;
    this.#ranges = this.#ranges
      .flatMap(([low, high]): Range[] => [
        [low, Math.min(high, start)],
        [Math.max(low, end), high],
      ])
      .filter(([low, high]) => low < high);
  }

  /** How many reserved pages are still holes. */
  holesIn(content: Content): number {
    let count = 0;
    for (const range of this.#ranges)
      count += (range[1] - range[0]) / PAGE_BYTES - content.pageCount(range);
    return count;
  }
}
