import type { Micros } from "../../../core/kernel/index.js";
import { type Fields, ofOne, type Predicate } from "../../../core/view/index.js";
import { inLogOrder } from "../timeline/index.js";

/** A fact that is a part of the story. */
export interface Moment {
  /** When it happened. */
  readonly at: Micros;
  /** The number of its record. */
  readonly seq: number;
  /** The host that it concerns. */
  readonly host: string;
  /** The kind of the fact. */
  readonly kind: string;
  /** The fields of the fact. */
  readonly data: Fields;
}

/** A clause, or what the host itself does: `{ it: "lost power" }`. */
export type Cause = Predicate | { readonly it: Predicate };

/** An answer to "why?" about a host. */
export interface Explanation {
  /** The name of the host. */
  readonly host: string;
  /** What the host is like, such as "has installed 1010.0.0, but has not rebooted". */
  readonly state: string;
  /** Why; "" if there is nothing to explain. */
  readonly cause: string;
  /** What has to happen next, or when it will; "" if nothing has to. */
  readonly next: string;
  /** Whether the host waits for others, for a time or for an operator, and doesn't go on by itself. */
  readonly isStuck: boolean;
  /** What the log shows for it, in order of time. */
  readonly moments: readonly Moment[];
  /** State and cause, for sentences about several hosts. */
  readonly words: { readonly state: Predicate; readonly cause: Cause };
}

/** What the host itself does, if that is the cause. */
export const isOwn = (cause: Cause): cause is { readonly it: Predicate } =>
  typeof cause === "object" && "it" in cause;

/** A cause as a clause about one host. */
export const causeText = (cause: Cause): string =>
  isOwn(cause) ? `it ${ofOne(cause.it)}` : ofOne(cause);

/** The fields of an explanation that follow from its words. */
export function worded(
  state: Predicate,
  cause: Cause,
): Pick<Explanation, "state" | "cause" | "words"> {
  return { state: ofOne(state), cause: causeText(cause), words: { state, cause } };
}

/** One sentence, without its full stop. */
export function sentenceOf({ host, state, cause }: Omit<Explanation, "words">): string {
  return cause === "" ? `${host} ${state}` : `${host} ${state}, because ${cause}`;
}

/** Since when the log shows the cause; null if it shows nothing. */
export function sinceOf({ moments }: Explanation): Micros | null {
  return moments[0]?.at ?? null;
}

/** Sorts the moments, and drops the other fields of their facts, which would end up in JSON. */
export function inOrder(moments: readonly (Moment | null)[]): readonly Moment[] {
  return inLogOrder(moments).map(({ at, seq, host, kind, data }) => ({
    at,
    seq,
    host,
    kind,
    data,
  }));
}
