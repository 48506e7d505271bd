import { basename } from "node:path";
import type { Diagnostic, Position } from "../../core/kernel/index.js";
import { isFields, listNames, printable } from "../../core/view/index.js";
import { nearest, type Path, type WrittenObject } from "../scenario/index.js";
import { DEFAULTS, type Keys, wordsIn } from "./keys.js";

const PROBLEMS_MAX = 50;
/** The API has 32 bits for its numbers, and users and groups one less. */
const INTEGER_MAX = 2 ** 31 - 1;

/** What a reading of manifests has to say about them. */
export class Findings {
  readonly problems: Diagnostic[] = [];
  readonly warnings: Diagnostic[] = [];
  /** The warnings after which a pass may be about something else than the user has meant, in sentences. */
  readonly gaps: Set<string> = new Set();
  /** By what is untested, its first place. */
  readonly #untested = new Map<string, string>();

  add(
    severity: Diagnostic["severity"],
    position: Position,
    found: string,
    expected: string,
    advice: string,
  ): void {
    const list = severity === "error" ? this.problems : this.warnings;
    const isKnown = list.some(
      (each) => each.found === found && each.position.line === position.line,
    );
    if (!isKnown && list.length < PROBLEMS_MAX)
      list.push({
        code: "E_PROGRAM",
        severity,
        position,
        found: printable(found),
        expected,
        advice: printable(advice),
      });
  }

  /** Drops the problems of a kind, by what was found. */
  forgive(found: RegExp): void {
    this.problems.splice(0, Infinity, ...this.problems.filter((each) => !found.test(each.found)));
  }

  noteUntested(what: string, place: string): void {
    if (!this.#untested.has(what)) this.#untested.set(what, place);
  }

  get untested(): string[] {
    return [...this.#untested].map(([what, place]) => `${what} (${place})`);
  }
}

/** Charts write many keys with nothing, `{}` or `false`. */
const isEmpty = (value: unknown): boolean =>
  typeof value === "object" && value !== null ? Object.values(value).every(isEmpty) : !value;

/** A value in a manifest. Each mistake is reported with its line, and the reading goes on with a default. */
export class Item {
  constructor(
    readonly value: unknown,
    private readonly path: Path,
    private readonly object: WrittenObject & { readonly place?: string },
    private readonly findings: Findings,
  ) {}

  /** As for the API, `null` is the same as a missing key. */
  get isMissing(): boolean {
    return this.value === undefined || this.value === null;
  }

  /** Such as `app.yaml:12`. Logs have it, so it lacks the folder. */
  get place(): string {
    const { file, line } = this.object.position(this.path);
    return this.object.place ?? `${basename(file)}:${line}`;
  }

  get file(): string {
    return this.object.position([]).file;
  }

  /** The advice for an object that cannot run. */
  get leaveOut(): string {
    return `leave it out with --without ${Object(this.object.value).metadata?.name}`;
  }

  get(...keys: readonly string[]): Item {
    let value = this.value;
    for (const key of keys)
      value = isFields(value) && Object.hasOwn(value, key) ? value[key] : undefined;
    return new Item(value, [...this.path, ...keys], this.object, this.findings);
  }

  /** This one, or the other if this is missing. */
  or(other: Item): Item {
    return this.isMissing ? other : this;
  }

  refuse(found: string, expected: string, advice: string): void {
    this.findings.add("error", this.object.position(this.path), found, expected, advice);
  }

  warn(found: string, expected: string, advice: string): void {
    this.findings.add("warning", this.object.position(this.path), found, expected, advice);
  }

  /** Unlike a warning about the input, a gap is in the report, and leaves the check without a verdict. */
  gap(sentence: string): void {
    this.findings.gaps.add(sentence);
  }

  untested(what: string): void {
    this.findings.noteUntested(what, this.place);
  }

  /** It quotes no value, because any may be a secret. */
  #mistake(expected: string, advice = "Correct it."): void {
    const name = this.path.findLast((key) => typeof key === "string") ?? "object";
    const type = Array.isArray(this.value)
      ? "list"
      : isFields(this.value)
        ? "map"
        : typeof this.value;
    const found = this.isMissing
      ? `no ${name}`
      : `a ${type === "string" ? "text" : type} as ${name}`;
    this.refuse(found, expected, this.isMissing ? "Add it." : advice);
  }

  /** @param usual - without it, the value must be there and must not be empty */
  text(usual?: string): string {
    const { value } = this;
    if (typeof value === "string" && value !== "") return value;
    if (usual !== undefined && (this.isMissing || value === "")) return usual;
    this.#mistake(
      "a text",
      typeof value === "object" || value === ""
        ? "Correct it."
        : "Put it in quotes, as the API demands.",
    );
    return usual ?? "";
  }

  /** A name that is safe in paths and as a host. */
  name(): string {
    const name = this.text();
    if (name === "" || /^[a-z0-9](?:[-a-z0-9.]{0,251}[a-z0-9])?$/.test(name)) return name;
    this.refuse(
      `the name ${name}`,
      "small letters, digits, - and .",
      "Rename it, because the API would refuse it.",
    );
    return "";
  }

  oneOf<const Word extends string>(words: readonly [Word, ...Word[]]): Word {
    const given = this.text(words[0]);
    const word = words.find((each) => each === given);
    if (word === undefined)
      this.refuse(given, listNames(words).replace(" and ", " or "), "Correct it.");
    return word ?? words[0];
  }

  integer(usual?: number, max = INTEGER_MAX): number {
    const { value } = this;
    if (typeof value === "number" && Number.isInteger(value) && value >= 0 && value <= max)
      return value;
    if (!this.isMissing || usual === undefined)
      this.#mistake(
        `a whole number from 0 to ${max}`,
        typeof value === "string" ? "Write it without quotes." : undefined,
      );
    return usual ?? 0;
  }

  flag(usual = false): boolean {
    if (typeof this.value === "boolean") return this.value;
    if (!this.isMissing) this.#mistake("true or false");
    return usual;
  }

  list(): Item[] {
    if (Array.isArray(this.value))
      return this.value.flatMap((value, i) =>
        value === null ? [] : new Item(value, [...this.path, i], this.object, this.findings),
      );
    if (!this.isMissing && !isEmpty(this.value)) this.#mistake("a list");
    return [];
  }

  texts(): string[] {
    return this.list().map((each) => each.text(""));
  }

  entries(): [key: string, item: Item][] {
    if (isFields(this.value)) return Object.keys(this.value).map((key) => [key, this.get(key)]);
    if (!this.isMissing && !isEmpty(this.value)) this.#mistake("a map");
    return [];
  }

  textMap(): Record<string, string> {
    return Object.fromEntries(this.entries().map(([key, item]) => [key, item.text("")]));
  }

  /** Reports the keys of a map that are not served, by their row in `keys.ts`. @param served - further keys that are served here */
  checked(keys: Keys, served: readonly string[] = []): this {
    const known = Object.values(keys).flatMap(wordsIn);
    for (const [key, item] of this.entries()) {
      if (isEmpty(item.value) || item.value === DEFAULTS[key] || served.includes(key)) continue;
      if (wordsIn(keys.untested).includes(key)) item.untested(key);
      if (wordsIn(keys.refused).includes(key))
        item.refuse(
          `the key ${key}`,
          "one that Orrery can simulate",
          `Remove it, or ${this.leaveOut}.`,
        );
      if (known.includes(key)) continue;
      const meant = nearest(key, known);
      item.refuse(
        `the key ${key}`,
        "one that Kubernetes 1.34 has here",
        meant ? `Did you mean ${meant}?` : "Check its indentation, or remove it.",
      );
    }
    return this;
  }
}

/** An object with the keys that identify it. */
export interface Named {
  readonly item: Item;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}
