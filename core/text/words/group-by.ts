/** Groups in the order of their first items, as `Map.groupBy`, whose type does not say that no group is empty. */
export function groupBy<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
): Map<string, [Item, ...Item[]]> {
  return Map.groupBy(items, (item) => keyOf(item)) as Map<string, [Item, ...Item[]]>;
}
