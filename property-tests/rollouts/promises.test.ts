import * as fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { runs } from "../../core/kernel/testing/sample.js";
import { rolloutDriver } from "../../core/operate/rollout/index.js";
import { assertInvariants } from "../../core/operate/rollout/testing/invariants.js";
import { FAMILIES } from "./arbitrary.js";
import { runRollout } from "./run.js";

// A spy would keep the arguments of every step.
beforeAll(() => {
  const { step } = rolloutDriver;
  rolloutDriver.step = (state, ...rest) => {
    step(state, ...rest);
    assertInvariants(state);
  };
  return () => {
    rolloutDriver.step = step;
  };
});

// They would catch a lagging member that counts as a voter, no survey after the hooks, a failure that the next run
// forgets, and a way back that one host halts.
test.each(Object.entries(FAMILIES))("a rollout keeps its promises if %s", async (_, rollouts) => {
  await fc.assert(
    fc.property(rollouts, (rollout) => {
      expect(runRollout(rollout).violations).toEqual([]);
    }),
    { numRuns: runs(25) },
  );
});

test("the workers go back while the claim of a member hangs", () => {
  const { violations } = runRollout({
    members: 3,
    workers: 3,
    attempts: 2,
    plain: null,
    restartsUnit: true,
    hasGuard: true,
    policy: {
      waves: [[1, 5]],
      soak: 70,
      maxReboots: 1,
      spare: null,
      hasHooks: false,
      failures: null,
      healthyFor: null,
      otherwise: "halt",
      lacksGate: false,
      hasInventory: false,
      hasPrimary: false,
    },
    defects: [],
    troubles: [],
    disturbances: [
      { command: "go-back", nth: 3, fault: "hang", lasts: 244, takes: 0, isInSequel: true },
      { command: "claim", nth: 2, fault: "hang", lasts: 117, takes: 24, isInSequel: true },
    ],
    failedProbes: null,
    killedAfter: null,
    losesCommands: false,
    losesOutputAt: null,
    limit: null,
    sequel: "back",
    repair: null,
    seed: 2147483632,
  });
  expect(violations).toEqual([]);
});
