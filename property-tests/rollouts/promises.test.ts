import fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../core/kernel/testing/sample.js";
import { rollouts } from "./arbitrary.js";
import { runRollout } from "./run.js";

test("a rollout keeps its promises (a late failure that reached every host, a lagging member that counted as a voter)", () => {
  fc.assert(
    fc.property(rollouts, (rollout) => {
      expect(runRollout(rollout).violations).toEqual([]);
    }),
    { numRuns: runs(60) },
  );
});
