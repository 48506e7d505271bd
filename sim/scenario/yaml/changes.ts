import { isFields } from "../../../core/view/index.js";
import type { Path } from "./document.js";

type Values = Readonly<Record<string, unknown>>;

/** Keys that name an entry of a list. In a variant, an entry with a known name changes the old one. */
export const NAMES: Readonly<Record<string, readonly string[]>> = {
  hosts: ["group", "name"],
  releases: ["version"],
  clients: ["group"],
};

/**
 * The values of a scenario with those of a variant: maps are merged, everything else is replaced, and null removes a
 * key. `hosts`, `releases` and `clients` are merged by name.
 */
export class ChangedValues {
  readonly values: Values;
  /** Where changed values are written, by their path in the result. */
  readonly #written = new Map<string, Path>();

  /**
   * @param at - path of the variant in the file
   * @param changes - without the keys that describe the variant itself
   */
  constructor(scenario: Values, changes: Values, at: Path) {
    this.values = this.#map(scenario, changes, [], at);
  }

  /** Returns where the value at this path is written in the file. */
  readonly place = (path: Path): Path => {
    for (let length = path.length; length > 0; length--) {
      const written = this.#written.get(keyOf(path.slice(0, length)));
      if (written !== undefined) return [...written, ...path.slice(length)];
    }
    return path;
  };

  #map(old: Values, changes: Values, path: Path, at: Path): Values {
    const result: Record<string, unknown> = { ...old };
    for (const [key, change] of Object.entries(changes)) {
      const inside = [...path, key];
      if (change === null) Reflect.deleteProperty(result, key);
      else result[key] = this.#value(result[key], change, inside, [...at, key]);
    }
    return result;
  }

  #value(old: unknown, change: unknown, path: Path, at: Path): unknown {
    if (isFields(old) && isFields(change)) return this.#map(old, change, path, at);
    const names = path.length === 1 ? NAMES[String(path[0])] : undefined;
    if (names !== undefined && Array.isArray(old) && Array.isArray(change)) {
      return this.#list(old, change, names, path, at);
    }
    this.#written.set(keyOf(path), at);
    return change;
  }

  #list(
    old: readonly unknown[],
    changes: readonly unknown[],
    names: readonly string[],
    path: Path,
    at: Path,
  ): unknown[] {
    const result = [...old];
    changes.forEach((change, i) => {
      const name = nameOf(change, names);
      const known = name === null ? -1 : old.findIndex((each) => nameOf(each, names) === name);
      const index = known < 0 ? result.length : known;
      result[index] = this.#value(result[index], change, [...path, index], [...at, i]);
    });
    return result;
  }
}

function nameOf(entry: unknown, names: readonly string[]): string | null {
  if (!isFields(entry)) return null;
  const key = names.find((each) => entry[each] !== undefined);
  return key === undefined ? null : String(entry[key]);
}

const keyOf = (path: Path): string => JSON.stringify(path);
