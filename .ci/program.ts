// A program of a user: .ci/run type-checks and runs it beside the installed package.
import fc from "fast-check";
import { kernel } from "orrery/core";
import { faultPlans } from "orrery/property-tests";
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

fc.assert(
  fc.property(fc.nat(), faultPlans(scenario, { faultsMax: 2 }), (seed, plan) => {
    const run = createSimulation({ scenario, seed, plan });
    while (run.advance(run.at + kernel.SECOND));
    return run.finish().violations.length === 0;
  }),
  { numRuns: 5 },
);
console.log("the program ran");
