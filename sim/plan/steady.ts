import { rangeOf } from "../../core/operate/plan/index.js";
import type { Digest } from "./digest.js";

const BATCH = 10;

/** So many batches in a row must bring nothing new. */
const QUIET_BATCHES = 3;

/** The least number of futures that can be steady. */
export const STEADY_FROM = (1 + QUIET_BATCHES) * BATCH;

/** A time that moves by a smaller share is the same to a reader. */
const TOLERANCE = 0.03;

/** What a verdict or a row of the report would say about a future. */
function findingsOf(digest: Digest): string[] {
  const { aftermath, away, groupsDown, interrupted = [], margin, missing, troubles } = digest;
  return [
    `${missing} missing, ${away} away, margin ${margin}`,
    ...troubles.map(({ host, kind }) => `${kind} ${host}`),
    ...[...interrupted, ...groupsDown].map((name) => `interrupted ${name}`),
    ...[...(aftermath?.down ?? []), ...(aftermath?.unplaced ?? [])].map((name) => `lasts ${name}`),
  ];
}

/**
 * Whether the last batches have found nothing new, and have hardly moved the time of the rollout. A finding that only one future
 * has is a sign of others that are as rare, so the answer is not steady then.
 */
export function isSteady(digests: readonly Digest[]): boolean {
  if (digests.length < STEADY_FROM || digests.length % BATCH !== 0) return false;
  const earlier = digests.slice(0, -QUIET_BATCHES * BATCH);
  const known = new Set(earlier.flatMap(findingsOf));
  const found = Map.groupBy(digests.flatMap(findingsOf), (finding) => finding);
  if (found.entries().some(([finding, { length }]) => length === 1 || !known.has(finding)))
    return false;
  const timesOf = (some: readonly Digest[]): number[] =>
    Object.values(rangeOf(some.map(({ all }) => all)));
  const before = timesOf(earlier);
  return timesOf(digests).every((time, i) => Math.abs(time - (before[i] ?? 0)) <= TOLERANCE * time);
}
