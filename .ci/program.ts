// A program of a user: .ci/run type-checks and runs it beside the installed package.
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { cluster } from "orrery";
import { kernel } from "orrery/core";
import { checkClusters, faultPlans } from "orrery/property-tests";
import { createSimulation, parseScenario } from "orrery/sim";

export * as orrery from "orrery";
// Every entry point must pass strict checks, with nothing but the package's own dependencies.
export * as adapters from "orrery/adapters";
export * as viz from "orrery/viz";

const parsed = parseScenario(
  "orrery: 1\nname: one\nduration: 10s\nhosts: [{ name: a, os: { version: 1.0.0 } }]\n",
  { file: "one.yaml", readFile: () => ({ ok: false, reason: "no files" }) },
);
if (!parsed.ok) throw new Error(JSON.stringify(parsed.diagnostics));
const scenario = parsed.value;

await fc.assert(
  fc.property(fc.nat(), faultPlans(scenario, { faultsMax: 2 }), (seed, plan) => {
    const run = createSimulation({ scenario, seed, plan });
    while (run.advance(run.at + kernel.SECOND));
    return run.finish().violations.length === 0;
  }),
  { numRuns: 5 },
);

// The settings of fast-check are global, so they reach Orrery only if it uses the same copy.
fc.configureGlobal({ numRuns: 3 });
const tested = await checkClusters(fc.constant(3), (hosts) => cluster({ hosts, duration: "10s" }));
assert.equal(tested.runs, 3);
console.log("the program ran");
