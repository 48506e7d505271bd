/**
 * Makes V8 store `fields` as references in all objects of the shape of `sample`. This affects only speed. Returns
 * `sample` with its old values; throws a TypeError if it is frozen.
 *
 * Raft IDs and request numbers have more than 32 bits. V8 gives every object its own copy of such a number on the heap,
 * and compiles all code again that has seen smaller numbers in the field. It does neither if the field has ever held
 * something other than a number. This lasts while an object of that shape exists.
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

/** Like `byReference`, for short-lived objects. Call it once for each shape, because it never releases the sample. */
export function alwaysByReference<T extends object>(
  sample: T,
  ...fields: readonly (keyof T)[]
): void {
  kept.push(byReference(sample, ...fields));
}
