import type { Micros, NodeIndex } from "../../../../kernel/index.js";
import type { Findings } from "../check.js";

/** What the checks of fleet can find. */
export const INVARIANTS = {
  "fleet-engine": "one engine leads, and only with the lease",
  "fleet-lead-stays": "an engine keeps the lead as long as its fleetd runs",
  "fleet-files": "the registry has the file of every unit",
  "fleet-requirements": "a machine with a unit has what the unit requires",
  "fleet-placement": "a unit gets a machine that can run it and has the fewest units",
  "fleet-schedule": "a wanted unit is scheduled if a machine can run it, an unwanted one is not",
  "fleet-units-stay": "a unit leaves a live machine only for a reason",
  "fleet-one-copy": "a unit gets no other machine while it runs on one (profile `fixed`)",
  "fleet-balance": "units move to machines with at least two fewer (profile `fixed`)",
  "fleet-agents-rest": "an agent leaves a unit alone that is as it should be",
  "fleet-agents": "a machine runs its units, with their present files, and no others of fleet",
  "fleet-reports": "the registry has the presence, heartbeats and unit states of live machines",
} as const;

/** What runs with fleet should reach. */
export const SITUATIONS = {
  "fleet-engine-changed": "another engine took over the lead",
  "fleet-unit-moved": "a unit was scheduled to another machine than before",
  "fleet-unit-replaced": "the file of a running unit was replaced",
} as const;

export type Finding = Findings<keyof typeof INVARIANTS, keyof typeof SITUATIONS>;

/** Reports a difference, which counts once every look of the last `patience` has found it. */
export type Report = (
  invariant: keyof typeof INVARIANTS,
  detail: string,
  nodes: readonly NodeIndex[],
  patience: Micros,
) => void;
