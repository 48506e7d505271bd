/**
 * A type with a unit. A plain number can be used as `Micros`, but `Micros` cannot be passed where a
 * `Revision` is expected.
 */
export type Flavored<Base, Unit extends string> = Base & { readonly __unit?: Unit };

/** A time or duration in whole microseconds. Exact up to 2^53 µs, which is 285 years. */
export type Micros = Flavored<number, "µs">;

/** Number of a node (a host or service) in its cluster, from 0 without gaps. */
export type NodeIndex = Flavored<number, "node">;

/** A size in bytes. */
export type Bytes = Flavored<number, "B">;
export const MILLISECOND: Micros = 1_000;
export const SECOND: Micros = 1_000_000;
export const MINUTE: Micros = 60 * SECOND;
export const HOUR: Micros = 60 * MINUTE;
export const DAY: Micros = 24 * HOUR;

/**
 * Ends a `switch` over a union that handles every member. When a member is added, the call no longer
 * compiles.
 *
 * @throws Error if it is reached, which means that a value has the wrong type
 */
export function unreachable(value: never): never {
  throw new Error(`unreachable case: ${JSON.stringify(value)}`);
}
