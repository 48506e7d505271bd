/** Orders numbers by size, and texts by their UTF-16 code units, whatever the locale is. */
export function ascending<T extends string | number | bigint>(left: T, right: T): number {
  return left < right ? -1 : left > right ? 1 : 0;
}

/**
 * A binary search, as Go's sort.Search: returns for how many indexes from 0 on `holds` is true. It must be false for
 * all later ones. Hot loops have their own copy, which makes no call in each step.
 */
export function countWhile(length: number, holds: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
