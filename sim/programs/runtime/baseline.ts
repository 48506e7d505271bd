import { compileFunction } from "node:vm";

/** Undefined stands for a property that does not exist. */
export type Properties = Map<PropertyKey, PropertyDescriptor | undefined>;

// A program may patch the objects that have these functions.
const { getOwnPropertyDescriptor, ownKeys } = Reflect;
const { getOwnPropertySymbols, hasOwn, is, keys } = Object;
const getterOf = Reflect.get(Object.prototype, "__lookupGetter__") as (key: PropertyKey) => unknown;

export function propertiesOf(owner: object): Properties {
  const properties: Properties = new Map();
  for (const key of ownKeys(owner)) properties.set(key, getOwnPropertyDescriptor(owner, key));
  return properties;
}

/** Counts the properties that an assignment can add. For `globalThis` that is several times faster than counting all. */
function countAssignable(owner: object): number {
  return keys(owner).length + getOwnPropertySymbols(owner).length;
}

/**
 * Returns a function that tells whether the properties still have these values and getters. It has one expression for each
 * property, so that V8 caches each lookup. A loop would look them up by name, which takes longer than most turns.
 */
function compileComparison(owner: object, properties: Properties): () => boolean {
  const terms = [...properties].map(([key, property], i) => {
    const name = typeof key === "string" ? JSON.stringify(key) : `names[${i}]`;
    if (property?.get) return `getterOf.call(owner, ${name}) === values[${i}]`;
    if (typeof property?.value === "number") return `is(owner[${name}], values[${i}])`;
    return `owner[${name}] === values[${i}]`;
  });
  const values = [...properties.values()].map((property) => property?.get ?? property?.value);
  const body = `return () => ${terms.join(" && ") || true}`;
  const bind = compileFunction(body, ["owner", "names", "values", "getterOf", "is"]);
  return bind(owner, [...properties.keys()], values, getterOf, is);
}

/** The properties of an object at one time. It finds out quickly that none was assigned or deleted since. */
export class Baseline {
  readonly properties: Properties;
  /** Set it when a property may have been defined. The quick test would call a new getter, and miss a hidden property. */
  isDoubtful = false;
  readonly #count: number;
  #hasSameValues: (() => boolean) | undefined;

  constructor(readonly owner: object) {
    this.properties = propertiesOf(owner);
    this.#count = countAssignable(owner);
  }

  /** Whether no property has changed. If it is false, `changedKeys` may still be empty. */
  get isIntact(): boolean {
    if (this.isDoubtful || countAssignable(this.owner) !== this.#count) return false;
    this.#hasSameValues ??= compileComparison(this.owner, this.properties);
    try {
      return this.#hasSameValues();
    } catch {
      // A getter from `__defineGetter__` has taken the place of a value.
      return false;
    }
  }

  /** The keys of the properties that were added, deleted, or given another value or getter. */
  changedKeys(): PropertyKey[] {
    const { owner, properties } = this;
    let remaining = 0;
    const changed: PropertyKey[] = ownKeys(owner).filter((key) => {
      const old = properties.get(key);
      if (old === undefined) return true;
      remaining++;
      const now = getOwnPropertyDescriptor(owner, key);
      return !is(old.value, now?.value) || old.get !== now?.get;
    });
    if (remaining === properties.size) return changed;
    return [...changed, ...[...properties.keys()].filter((key) => !hasOwn(owner, key))];
  }
}
