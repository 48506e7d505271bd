import test from "node:test";
import * as fc from "fast-check";
import { cluster } from "../../check/index.js";
import { checkClusters, faultPlans } from "../index.js";

const shapes = fc.record({
  hosts: fc.integer({ min: 3, max: 7 }),
  operations: fc.array(fc.constantFrom("reboot host-1", "reboot host-2", "set /color blue"), {
    maxLength: 3,
  }),
});

test("web recovers", { timeout: 300_000 }, async () => {
  await checkClusters(
    shapes,
    ({ hosts, operations }) => {
      let web = cluster({ hosts, duration: "2m", safeguards: { fleet_profile: "faithful" } })
        .unit("web.service", "[Service]\nExecStart=/bin/web\nRestart=always\nRestartSec=3")
        .at("5s", "start web.service");
      for (const [i, operation] of operations.entries()) web = web.at(`${20 + 10 * i}s`, operation);
      return web.eventually("one copy runs", (now) => now.running("web.service").length === 1);
    },
    {
      numRuns: 20,
      faults: (scenario) =>
        faultPlans(scenario, { fromMs: 15_000, durationMaxMs: 10_000, units: ["web.service"] }),
    },
  );
});
