import { MINUTE, type Micros } from "../../../core/kernel/index.js";
import type { Now, Said } from "../../../core/view/index.js";
import { readDuration } from "../../scenario/index.js";

/** Says whether something is true of the cluster at one time. */
export type Predicate = (now: Now) => boolean;

/** When a property must be true: at any time, at no time, at some time of some run, or after the faults of each run. */
export type PropertyKind = "always" | "never" | "sometimes" | "eventually";

export const PROPERTY_KINDS: readonly PropertyKind[] = [
  "always",
  "never",
  "sometimes",
  "eventually",
];

/** Longer than the usual timeouts of locks and queues, and than TCP's longest pause between two retransmissions. */
const EVENTUALLY_WITHIN: Micros = 5 * MINUTE;

/** Options of `always`, `never` and `eventually`. */
export interface PropertyOptions {
  /** How long an exception may last, such as `30s`. Default: no exceptions. Of `eventually`: how long a run waits for it after its end. Default: `5m`. */
  readonly within?: string;
}

/** A property with its name. */
export interface Property {
  readonly kind: PropertyKind;
  readonly name: string;
  readonly holds: Predicate;
  /** How long an exception may last. */
  readonly within: Micros;
}

/** A mistake in a property, in contrast to one that a cluster violates. */
export class PropertyMistake extends TypeError {
  override readonly name = "PropertyMistake";
}

/** The answer of a ready-made property that is false: what broke, and the claims that show it, the latest last. */
export class Breach extends Error {
  override readonly name = "Breach";

  constructor(
    message: string,
    readonly claims: readonly Said[],
  ) {
    super(message);
  }
}

/** Creates a property, and throws a `PropertyMistake` if it cannot be one. */
export function property(
  kind: PropertyKind,
  name: string,
  holds: Predicate,
  { within }: PropertyOptions = {},
): Property {
  if (typeof name !== "string" || name === "" || typeof holds !== "function") {
    const example = `${kind}("one copy", (now) => now.running("web.service").length <= 1)`;
    throw new PropertyMistake(`${kind} needs a name and a function, such as ${example}`);
  }
  const usual = kind === "eventually" ? EVENTUALLY_WITHIN : 0;
  const limit = within === undefined ? usual : readDuration(within);
  if (limit === null || limit < 0) {
    throw new PropertyMistake(`"${name}": within is "${within}"; expected a duration such as 30s`);
  }
  return { kind, name, holds, within: limit };
}

/** What a module exports under `always`, `never`, `sometimes` and `eventually`: predicates by their names. */
type Exported = Readonly<
  Record<string, Predicate | (PropertyOptions & { readonly holds: Predicate })>
>;

/** Returns the properties that a module exports. */
export function propertiesOf(module: Readonly<Record<string, unknown>>): Property[] {
  return PROPERTY_KINDS.flatMap((kind) =>
    Object.entries((module[kind] ?? {}) as Exported).map(([name, written]) =>
      typeof written === "function"
        ? property(kind, name, written)
        : property(kind, name, written.holds, written),
    ),
  );
}

/** Evaluates a property. What it throws, such as a failed assertion, counts as false and is returned as text. */
export function evaluate(
  { kind, name, holds }: Property,
  now: Now,
  ends = false,
): boolean | string | Breach {
  let answer: unknown;
  try {
    // A ready-made property may put off what is costly to decide.
    answer = ends && "atEnd" in holds ? (holds.atEnd as Predicate)(now) : holds(now);
  } catch (error) {
    // By name, because a module of properties may have imported another copy of Orrery.
    if (error instanceof Error && error.name === "PropertyMistake") {
      throw new PropertyMistake(`"${name}": ${error.message}`);
    }
    if (error instanceof Error && error.name === "Breach") {
      if (kind !== "never") return error as Breach;
      throw new PropertyMistake(`"${name}" says what must hold; use it with always, not never`);
    }
    return error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  }
  if (typeof answer === "boolean") return answer;
  const found =
    answer instanceof Promise ? "a promise" : Array.isArray(answer) ? "an array" : String(answer);
  throw new PropertyMistake(`"${name}" returned ${found}; a property must return true or false`);
}

/** The word without which a ready-made property tests nothing; null for other properties. */
export function wordOf(holds: Predicate): string | null {
  return "word" in holds && typeof holds.word === "string" ? holds.word : null;
}

/**
 * Marks a property of a history that stays false once it is false, and whose `Breach` ends with the claim that made it so.
 * One judgement at the end of a run is then as good as one after each claim.
 */
export const ofHistory = (holds: Predicate): Predicate =>
  Object.assign(holds, { isOfHistory: true });

export const isOfHistory = ({ holds, kind, within }: Property): boolean =>
  "isOfHistory" in holds && kind === "always" && within === 0;
