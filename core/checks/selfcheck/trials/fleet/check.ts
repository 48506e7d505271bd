import { defineCheck, TRIAL_INVARIANTS } from "../../checks/index.js";
import { drawTrial } from "../draw-trial.js";
import { tryEngine } from "./engine.js";
import { FLEET_TRIALS, tryFleet } from "./fleet.js";
import { FLEET_RACES, tryFleetRace } from "./races.js";

/** Trials of the engine's decisions at the end of each run. They take a few milliseconds. */
const ENGINE_TRIALS = 3;

/** Tries fleetds on their own, with failures that the simulator rarely has. */
export const fleetTrialsCheck = defineCheck({
  invariants: { "fleet-trial": TRIAL_INVARIANTS["fleet-trial"] },
  situations: {},
  create(hosts, { violate }) {
    let hasRun = false;
    return {
      on: {
        "fleet.registered": () => {
          hasRun = true;
        },
      },
      finish(at) {
        const config = hosts[0]?.config;
        if (!hasRun || config === undefined) return;
        const { plantedBugs } = config;
        // They take as long as a short run, so only every other run has one of each.
        const fleetd = drawTrial(hosts, at, "fleet", 2 * FLEET_TRIALS);
        const race = drawTrial(hosts, at, "fleet-race", 2 * FLEET_RACES);
        const seed = drawTrial(hosts, at, "engine", 1_000_000);
        const differences = [
          fleetd < FLEET_TRIALS ? tryFleet(fleetd, plantedBugs) : null,
          race < FLEET_RACES ? tryFleetRace(race, plantedBugs) : null,
        ];
        for (let i = 0; i < ENGINE_TRIALS; i++) differences.push(tryEngine(seed + i, plantedBugs));
        for (const difference of differences) {
          if (difference !== null) violate("fleet-trial", difference, []);
        }
      },
    };
  },
});
