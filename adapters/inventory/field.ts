import { type Place, type Problems, quoted, type Spot } from "./problems.js";

/** Keys and list indexes from the top of a document. */
export type Path = readonly (string | number)[];

/** Where the values of a document are in its text. */
export interface Origin {
  readonly problems: Pick<Problems, "file" | "refuse">;
  readonly find: (path: Path) => Place;
  /** Where the document is in its file, if it is an item of a list that is read in parts. */
  readonly path?: Path;
}

/** A value of JSON or YAML, which is read by the type that it should have. A missing value reads as an empty one. */
export class Field {
  readonly value: unknown;
  readonly #origin: Origin;
  readonly #parent: Field | null;
  readonly #key: string | number;

  constructor(
    origin: Origin,
    value: unknown,
    parent: Field | null = null,
    key: string | number = "",
  ) {
    this.#origin = origin;
    this.value = value;
    this.#parent = parent;
    this.#key = key;
  }

  /** Whether the value is missing or null. */
  get isMissing(): boolean {
    return this.value === undefined || this.value === null;
  }

  get(...keys: readonly string[]): Field {
    let field: Field = this;
    for (const key of keys) {
      // Most fields are missing, and what is asked of them only needs its path.
      const map = field.value === undefined ? null : field.#map();
      field = new Field(
        this.#origin,
        map !== null && Object.hasOwn(map, key) ? map[key] : undefined,
        field,
        key,
      );
    }
    return field;
  }

  text(): string {
    const { value } = this;
    if (typeof value === "string") return value;
    if (typeof value === "number" || typeof value === "boolean") return String(value);
    if (!this.isMissing) this.#refuseType("a text");
    return "";
  }

  flag(): boolean {
    if (typeof this.value !== "boolean" && !this.isMissing) this.#refuseType("true or false");
    return this.value === true;
  }

  items(): Field[] {
    if (Array.isArray(this.value)) {
      const values: readonly unknown[] = this.value;
      return values.map((value, i) => new Field(this.#origin, value, this, i));
    }
    if (!this.isMissing) this.#refuseType("a list");
    return [];
  }

  /** The fields of an object, in the order of the text. */
  entries(): (readonly [key: string, field: Field])[] {
    if (this.isMissing) return [];
    return Object.entries(this.#map()).map(([key, value]) => {
      return [key, new Field(this.#origin, value, this, key)];
    });
  }

  get spot(): Spot {
    return () => {
      const path = this.#path();
      const { find, path: outer = [], problems } = this.#origin;
      return { file: problems.file, path: written([...outer, ...path]), ...find(path) };
    };
  }

  /** Refuses the value. Its text is in the message only with `shows`, because other values may be secrets. */
  refuse(expected: string, advice: string, shows = true): void {
    const found = this.isMissing ? "nothing" : shows ? shown(this.value) : typeOf(this.value);
    const code = this.isMissing ? "E_INVENTORY_MISSING" : "E_INVENTORY_VALUE";
    this.#origin.problems.refuse(this.spot, code, found, expected, advice);
  }

  #refuseType(expected: string): void {
    this.refuse(expected, "Save the output of the command again, without changes.", false);
  }

  #map(): Readonly<Record<string, unknown>> {
    const { value } = this;
    if (isObject(value)) return value;
    if (!this.isMissing) this.#refuseType("an object");
    return {};
  }

  #path(): Path {
    const path: (string | number)[] = [];
    for (let field: Field = this; field.#parent !== null; field = field.#parent)
      path.push(field.#key);
    return path.reverse();
  }
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return value !== null && typeof value === "object" && !Array.isArray(value);
}

const shown = (value: unknown): string =>
  typeof value === "string" || typeof value === "number" ? quoted(String(value)) : typeOf(value);

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return "a list";
  return typeof value === "object" ? "an object" : `a ${typeof value}`;
}

const PATH_MAX = 200;

function written(path: Path): string {
  const text = path
    .map((key) => {
      if (typeof key === "number") return `[${key}]`;
      return /^[\w-]+$/.test(key) ? `.${key}` : `[${quoted(key)}]`;
    })
    .join("");
  return text.replace(/^\./, "").slice(0, PATH_MAX);
}
