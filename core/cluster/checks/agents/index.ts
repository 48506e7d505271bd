/**
 * Trials of the update agents of Fedora CoreOS and Bottlerocket, and of the programs that coordinate their reboots.
 * Each file gives one machine random replies and failures, and compares what it does with its rules.
 */
import { defineCheck } from "../check.js";
import { tryFleetLock } from "./fleetlock.js";
import { tryOperator } from "./operator.js";
import { tryUpdater } from "./updater.js";
import { tryZincati } from "./zincati.js";

/** Trials of each machine at the end of a run with updates. Together they take a few milliseconds. */
const TRIALS = 4;

/** Tries Zincati, the FleetLock server, and Bottlerocket's updater and operator on their own. */
export const agentsCheck = defineCheck({
  invariants: {
    "zincati-trial": "Zincati reboots into the right release, and only when it may",
    "fleetlock-trial": "a FleetLock server gives out each slot once, whatever its store does",
    "bottlerocket-trial":
      "Bottlerocket's updater and operator take the steps of an update in order",
  },
  early: true,
  situations: {},
  create(hosts, { violate }) {
    return {
      on: {},
      runTrials() {
        const config = hosts[0]?.config;
        if (config === undefined || config.updateNode === null) return;
        for (let seed = config.seed * TRIALS; seed < (config.seed + 1) * TRIALS; seed++) {
          const differences = [
            ["zincati-trial", tryZincati(seed)],
            ["fleetlock-trial", tryFleetLock(seed)],
            ["bottlerocket-trial", tryUpdater(seed) ?? tryOperator(seed)],
          ] as const;
          for (const [invariant, difference] of differences) {
            if (difference !== null) violate(invariant, difference, []);
          }
        }
      },
    };
  },
});
