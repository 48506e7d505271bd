/** A period in pixels. */
export interface Stretch<S> {
  readonly span: S;
  readonly x: number;
  readonly width: number;
}

/** Assigns rows to periods so that those in one row do not overlap. Each gets the first free row. */
export function pack<S>(
  items: readonly Stretch<S>[],
  gap: number,
): { readonly item: Stretch<S>; readonly row: number }[] {
  const ends: number[] = [];
  return items
    .toSorted((a, b) => a.x - b.x)
    .map((item) => {
      const free = ends.findIndex((end) => end + gap <= item.x);
      const row = free < 0 ? ends.length : free;
      ends[row] = item.x + item.width;
      return { item, row };
    });
}
