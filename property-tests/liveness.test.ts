import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../core/kernel/testing/sample.js";
import { cases } from "./arbitraries/case.js";
import { converges } from "./checks/convergence.js";

test("once the faults are over a cluster becomes whole again (a host that never retries, a member that waits for ever)", async () => {
  const long = { secondsMin: 240, secondsMax: 300 };
  await fc.assert(
    fc.property(cases({ scenario: long }), ({ scenario, seed, plan }) => {
      expect(converges(scenario, seed, plan)).toBeNull();
    }),
    { numRuns: runs(25) },
  );
});
