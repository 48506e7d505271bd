import fc from "fast-check";
import { cluster } from "../../adapters/cluster/index.js";
import { faultPlans, holdsInvariants } from "../index.js";

const { scenario } = cluster({ hosts: 3 });
fc.assert(
  fc.property(fc.nat(), faultPlans(scenario), (seed, plan) => {
    const finding = holdsInvariants(scenario, seed, plan);
    if (finding !== null) throw new Error(finding);
  }),
  { numRuns: 20 },
);
