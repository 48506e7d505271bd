import { randomInt } from "node:crypto";
import * as fc from "fast-check";
import { runs } from "../../core/kernel/testing/sample.js";

const asked = process.env.ORRERY_TEST_SEED;

/**
 * Tests get the same inputs in every run. Set `ORRERY_TEST_SEED=N` for other inputs, or `ORRERY_TEST_SEED=fresh` for new
 * inputs in each run. This is that seed; null if it is not set.
 */
export const TEST_SEED =
  asked === undefined ? null : asked === "fresh" ? randomInt(2 ** 30) : Number(asked);
if (TEST_SEED !== null && !Number.isSafeInteger(TEST_SEED)) {
  throw new Error(`ORRERY_TEST_SEED=${asked}: not an integer`);
}

fc.configureGlobal({ seed: TEST_SEED ?? 20261121, numRuns: runs(100) });
