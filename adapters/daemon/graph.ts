/**
 * A daemon's state as JSON, for the beginning of a rotated log. A user's state may hold one object in two places, fields that are
 * `undefined`, and any key. Later steps depend on all of that, and `stateToJson` would lose it.
 */

/** A scalar, `[]` for undefined, or `[n]` for the nth node. */
type Item = string | number | boolean | null | readonly [] | readonly [number];
type Shape = "array" | "set" | "map" | "object" | "bare";
type Node = readonly [shape: Shape, entries: readonly (readonly [key: Item, value: Item])[]];

/** The first node is an array with the value. */
export type Graph = readonly Node[];

function shapeOf(value: object): Shape {
  if (Array.isArray(value)) return "array";
  if (value instanceof Set) return "set";
  if (value instanceof Map) return "map";
  return Object.getPrototypeOf(value) === null ? "bare" : "object";
}

export function graphOf(root: unknown): Graph {
  const numbers = new Map<object, number>([[[root], 0]]);
  const itemOf = (value: unknown): Item => {
    if (value === undefined) return [];
    if (typeof value !== "object" || value === null) return value as Item;
    const number = numbers.getOrInsert(value, numbers.size);
    return [number];
  };
  const nodes: Node[] = [];
  // A map's iterator also visits what is added meanwhile.
  for (const value of numbers.keys()) {
    const isCollection = Array.isArray(value) || value instanceof Map || value instanceof Set;
    const entries: [unknown, unknown][] = isCollection
      ? [...value.entries()]
      : Object.entries(value);
    nodes.push([shapeOf(value), entries.map(([key, item]) => [itemOf(key), itemOf(item)])]);
  }
  return nodes;
}

const EMPTY: Readonly<Record<Shape, () => object>> = {
  array: () => [],
  set: () => new Set(),
  map: () => new Map(),
  object: () => ({}),
  bare: () => Object.create(null),
};

/** Reads what {@link graphOf} wrote. */
export function valueOfGraph(graph: Graph): unknown {
  const values = graph.map(([shape]) => EMPTY[shape]());
  const read = (item: Item): unknown => (Array.isArray(item) ? values[item[0]] : item);
  for (const [i, value] of values.entries()) {
    for (const [key, item] of graph[i]?.[1] ?? []) {
      if (value instanceof Map) value.set(read(key), read(item));
      else if (value instanceof Set) value.add(read(item));
      else if (Array.isArray(value)) value.push(read(item));
      else {
        // An assignment to the key `__proto__` would change the prototype.
        const field = { value: read(item), enumerable: true, writable: true, configurable: true };
        Object.defineProperty(value, String(key), field);
      }
    }
  }
  const [root] = values[0] as unknown[];
  return root;
}
