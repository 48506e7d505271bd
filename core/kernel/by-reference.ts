/**
 * Returns `sample` unchanged, after making V8 keep a reference in these fields, in all objects with the same fields.
 *
 * Raft IDs and request numbers have more than 32 bits. V8 gives every object its own copy of such a number on the heap,
 * and compiles all code again that has seen smaller numbers in the field. It does neither if the field has ever held
 * something other than a number. It forgets that when the last object with these fields is gone.
 */
export function byReference<T extends object>(sample: T, ...fields: readonly (keyof T)[]): T {
  for (const field of fields) {
    const value = sample[field];
    Reflect.set(sample, field, null);
    sample[field] = value;
  }
  return sample;
}

const kept: object[] = [];

/** The same for a kind of short-lived objects. Call it once, because it keeps the sample for good. */
export function alwaysByReference<T extends object>(
  sample: T,
  ...fields: readonly (keyof T)[]
): void {
  kept.push(byReference(sample, ...fields));
}
