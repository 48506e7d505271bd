/**
 * Returns one string object for all equal texts. Maps find a key faster if they have that very object, because they
 * need not compare characters.
 */
export function interned(text: string): string {
  return knownTexts(text);
}

/**
 * Returns a function that remembers the results of `compute`, up to `max` of them. `compute` must be pure, and nobody
 * may modify a result.
 */
export function remembered<Key, Result>(
  compute: (key: Key) => Result,
  max: number,
): (key: Key) => Result {
  const known = new Map<Key, Result>();
  return (key) => {
    let result = known.get(key);
    if (result === undefined) {
      result = compute(key);
      if (known.size >= max) known.clear();
      known.set(key, result);
    }
    return result;
  };
}

/** V8 keeps one copy of each property name and literal, and compares these by their addresses. */
const knownTexts = remembered((text: string) => {
  const names: Record<string, true> = Object.create(null);
  names[text] = true;
  return Object.keys(names)[0] ?? text;
}, 20_000);
