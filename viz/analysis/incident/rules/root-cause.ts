import { compareNames } from "../../../../core/view/index.js";
import type { LoggedFact } from "../../timeline/index.js";
import { isRoutine } from "./causes.js";

/**
 * What a claim rests on. `seen`: a line or a record says so. `inferred`: it follows from other facts. `one-of`: the facts allow several
 * causes.
 */
export type Basis = "seen" | "inferred" | "one-of";

/** Where a chain of "why?" ends: at a fault, an action, a defect or a setting. */
export interface RootCause {
  /** Such as `disk-full` or `member-killed`; `unknown` if the evidence ends before that. */
  readonly kind: string;
  /** The hosts that had the fault, which need not be those that complained. */
  readonly hosts: readonly string[];
  /** The unit that had it, for the next step. */
  readonly unit?: string;
  /** The next step, if the usual one for its kind has been taken. */
  readonly next?: string;
  /** Whether `next` starts the failed unit again. */
  readonly restarts?: boolean;
  /** Default: `one-of` with `oneOf`, else `inferred`. */
  readonly basis?: Basis;
  /** The causes that the facts cannot tell apart, in words: `a frozen process`. */
  readonly oneOf?: readonly string[];
  /** The facts that show it. */
  readonly facts: readonly LoggedFact[];
}

/** Builds a root cause from facts of which some may be missing. */
export function rootCause(
  kind: string,
  hosts: readonly string[],
  ...facts: readonly (LoggedFact | null)[]
): RootCause {
  return { kind, hosts, facts: facts.filter((fact) => fact !== null) };
}

/** A root cause that the facts state themselves. */
export const seenCause: typeof rootCause = (...parts) => ({
  ...rootCause(...parts),
  basis: "seen",
});

export const basisOf = ({ basis, oneOf }: RootCause): Basis =>
  basis ?? (oneOf === undefined ? "inferred" : "one-of");

const WEAKEST_FIRST: readonly Basis[] = ["one-of", "inferred", "seen"];

/**
 * Returns the cause of something that took several. Its kind is that of the first one that is a fault rather than routine
 * work, and its hosts are those with that kind. It has the facts of all, and the weakest basis of those with its kind.
 */
export function jointCause(causes: readonly RootCause[]): RootCause | undefined {
  const known = causes.filter(({ kind }) => kind !== "unknown");
  const main = known.find(({ kind }) => !isRoutine(kind)) ?? known[0];
  if (main === undefined) return undefined;
  const alike = known.filter(({ kind }) => kind === main.kind);
  const hosts = new Set(alike.flatMap(({ hosts }) => hosts));
  const [weakest = main] = WEAKEST_FIRST.flatMap((basis) =>
    alike.filter((cause) => basisOf(cause) === basis),
  );
  const facts = new Map(known.flatMap(({ facts }) => facts.map((fact) => [fact.index, fact])));
  return { ...weakest, hosts: [...hosts].sort(compareNames), facts: [...facts.values()] };
}
