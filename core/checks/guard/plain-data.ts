/** What a daemon may keep in its state, and what it may hand to the world. Both are checked at every step, so the usual case builds no text. */
import { setField } from "../../view/index.js";

/** A mistake that the guard has found, and that so has no place in the plugin's code. */
export class Mistake extends Error {}

/** A value that is not allowed. Each level adds its key to the path while the error rises. */
class NotPlain extends Error {
  readonly path: string[] = [];

  constructor(readonly value: unknown) {
    super();
  }
}

/** No real state is so deep, so the value contains itself. */
const DEPTH_MAX = 500;
const CIRCLE = Symbol("circle");

const isScalar = (value: unknown): boolean =>
  typeof value === "string" ||
  typeof value === "boolean" ||
  value === null ||
  value === undefined ||
  Number.isFinite(value);

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== "object") return false;
  // The shortcut is several times faster.
  if (value?.constructor === Object) return true;
  const prototype = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function at(key: unknown, error: unknown): unknown {
  if (error instanceof NotPlain) error.path.unshift(String(key));
  return error;
}

function visit(value: unknown, depth: number): void {
  if (depth > DEPTH_MAX) throw new NotPlain(CIRCLE);
  let key: unknown;
  try {
    if (Array.isArray(value)) {
      for (let i = 0; i < value.length; i++) {
        key = i;
        if (!isScalar(value[i])) visit(value[i], depth + 1);
      }
      return;
    }
    if (isObject(value)) {
      for (const field in value) {
        key = field;
        const item = value[field];
        if (!isScalar(item)) visit(item, depth + 1);
      }
      return;
    }
    if (value instanceof Map || value instanceof Set) {
      for (const [mapKey, item] of value.entries()) {
        key = mapKey;
        if (!isScalar(mapKey)) visit(mapKey, depth + 1);
        if (!isScalar(item)) visit(item, depth + 1);
      }
      return;
    }
  } catch (error) {
    throw at(key, error);
  }
  throw new NotPlain(value);
}

/** @throws Mistake unless `hashState` accepts the value. `name` begins its path in the message */
export function checkPlain(name: string, value: unknown): void {
  try {
    if (!isScalar(value)) visit(value, 0);
  } catch (error) {
    throw explained(
      name,
      error,
      "a finite number, string, boolean, null, array, object, Map or Set",
    );
  }
}

/** Copies values as a trip through JSON would, and counts about how many bytes that takes. */
export class JsonCopier {
  /** Of the last value. The real size is at most six times as large, because of escapes. */
  roughBytes = 0;

  /** @throws Mistake if JSON would change the value, as it does a Map */
  copy(name: string, value: unknown): unknown {
    this.roughBytes = 0;
    try {
      if (value === undefined) throw new NotPlain(value);
      return this.#copy(value, 0);
    } catch (error) {
      throw explained(name, error, "a finite number, string, boolean, null, array or object");
    }
  }

  #copy(value: unknown, depth: number): unknown {
    if (typeof value === "object" && value !== null) return this.#copyParts(value, depth);
    // A fraction and its comma take up to 26 bytes.
    this.roughBytes += typeof value === "string" ? value.length + 4 : 5;
    if (isScalar(value)) return value ?? null;
    throw new NotPlain(value);
  }

  #copyParts(value: object, depth: number): unknown {
    if (depth > DEPTH_MAX) throw new NotPlain(CIRCLE);
    this.roughBytes += 4;
    let key: unknown;
    try {
      if (Array.isArray(value)) {
        const items = new Array<unknown>(value.length);
        for (let i = 0; i < value.length; i++) {
          key = i;
          items[i] = this.#copy(value[i], depth + 1);
        }
        return items;
      }
      if (isObject(value)) {
        const fields: Record<string, unknown> = {};
        for (const field in value) {
          const item = value[field];
          if (item === undefined) continue;
          key = field;
          this.roughBytes += field.length;
          setField(fields, field, this.#copy(item, depth + 1));
        }
        return fields;
      }
    } catch (error) {
      throw at(key, error);
    }
    throw new NotPlain(value);
  }
}

function explained(name: string, error: unknown, expected: string): unknown {
  if (!(error instanceof NotPlain)) return error;
  const { value, path } = error;
  if (value === CIRCLE)
    return new Mistake(`${name} contains itself, expected a tree of plain data`);
  const isShown = typeof value === "number" || value === undefined;
  const found = isShown ? value : `a ${Object(value).constructor?.name}`;
  return new Mistake(`${[name, ...path].join(".")} is ${found}, expected ${expected}`);
}
