import { env } from "node:process";

/** `npm test` runs a fixed sample of whatever has many cases, and `ORRERY_TESTS=full` runs them all. */
const level = env.ORRERY_TESTS ?? "sample";
if (!["sample", "full"].includes(level)) {
  throw new Error(`ORRERY_TESTS must be sample or full, not ${level}`);
}

/** Whether all files run, and properties get all their random cases. */
export const IS_FULL = level === "full";

/** The sample has one case in so many. */
const ONE_IN = 10;

const asked = Number(env.ORRERY_RUNS ?? 0);

/** The number of runs of a property: `ORRERY_RUNS` if set, else `full` or the sample's share of it. */
export function runs(full: number): number {
  if (Number.isSafeInteger(asked) && asked > 0) return asked;
  return IS_FULL ? full : Math.ceil(full / ONE_IN);
}

/** The sample's share of some cases, spread over the list. It has at least one, unless the list is empty. */
export function sampled<Item>(items: readonly Item[]): readonly Item[] {
  return IS_FULL ? items : items.filter((_, index) => index % ONE_IN === 0);
}
