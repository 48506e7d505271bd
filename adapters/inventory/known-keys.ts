import { isObject } from "./field.js";

/**
 * What is known about each key of an object, or of each item of a list. A `harmless` key, with all that is under it, changes neither
 * which nodes go when nor what happens to their pods. A key that is `harmless-if-true` then asks for what the model does anyway.
 * One that is `unread` may change the answer, as may any key that the table lacks.
 */
export interface Keys {
  readonly [key: string]: "read" | "harmless" | "harmless-if-true" | "unread" | Keys;
}

/** Returns the paths of the keys in `value` that are neither read nor known to be harmless. */
export function unlistedKeys(value: unknown, keys: Keys, path: string): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => unlistedKeys(item, keys, path));
  if (!isObject(value)) return [];
  const paths: string[] = [];
  for (const key in value) {
    const known = Object.hasOwn(keys, key) ? keys[key] : "unread";
    const inner = value[key];
    if (typeof known === "object") paths.push(...unlistedKeys(inner, known, `${path}.${key}`));
    else if (inner === null) continue;
    else if (known === "unread" || (known === "harmless-if-true" && inner !== true))
      paths.push(`${path}.${key}`);
  }
  return paths;
}
