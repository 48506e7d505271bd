import * as fc from "fast-check";
import { cases, holdsInvariants } from "../index.js";

await fc.assert(
  fc.property(cases(), ({ scenario, seed, plan }) => {
    const problem = holdsInvariants(scenario, seed, plan);
    if (problem !== null) throw new Error(problem);
  }),
  { numRuns: 20 },
);
