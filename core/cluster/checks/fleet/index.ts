import { defineCheck } from "../check.js";
import { drawTrial } from "../draw-trial.js";
import { INVARIANTS, SITUATIONS } from "./findings.js";
import {
  FLEET_RACES,
  FLEET_TRIALS,
  tryApi,
  tryEngine,
  tryFleet,
  tryFleetRace,
} from "./trial/index.js";
import { FleetWatch } from "./watch.js";

/** Trials of the engine's decisions at the end of each run. They take a few milliseconds. */
const TRIALS = 3;

export { FLEET_RACES, FLEET_TRIALS, tryFleet, tryFleetRace };

/**
 * Checks fleet's engines and agents: compares the registry with what machines run, every second. A difference
 * is a bug if it lasts longer than fleet needs to remove it. While a fault lasts, and for some time after it,
 * nothing is compared. `trial` runs fleetds of its own through failures that the simulator rarely has.
 */
export const fleetCheck = defineCheck({
  invariants: INVARIANTS,
  situations: SITUATIONS,
  create(hosts, findings) {
    const fleet = new FleetWatch(hosts, findings);
    const { calm } = fleet;
    let hasRun = false;
    return {
      on: {
        "fault.begin": (_fact, { at }) => calm.disturb(at, 1),
        "fault.end": (_fact, { at }) => calm.disturb(at, -1),
        "cluster.quorum": ({ is }, { at }) => calm.outage("quorum", is === "lost", at),
        "cluster.leader": ({ is }, { at }) => calm.outage("leader", is === "lost", at),
        "operator.action": (fact, { at }) => calm.operate(fact.do, at),
        "host.down": (_fact, { node, at }) => fleet.hostDown(node, at),
        "etcd.stopped": (_fact, { at }) => calm.loseWrites(at),
        "etcd.role": (_fact, { at }) => calm.loseWrites(at),
        "systemd.unit": ({ unit, active }, { node, at }) => {
          fleet.unitIs(node, unit, active, at);
        },
        "systemd.job": ({ unit, job }, { node, at }) => {
          if (job !== "stop") fleet.attempted(node, unit, at);
        },
        "fleet.registered": () => {
          hasRun = true;
        },
        "fleet.engine-leader": ({ machine }, { node, at }) => fleet.leads(machine, node, at),
        "fleet.unscheduled": ({ unit, machine }, { node, at }) =>
          fleet.unscheduled(unit, machine, node, at),
        "fleet.scheduled": ({ unit, machine }, { node, at }) =>
          fleet.scheduled(unit, machine, node, at),
        "fleet.task-failed": ({ unit }, { node, at }) => fleet.attempted(node, unit, at),
        "fleet.task": ({ task, unit }, { node, at }) => fleet.worked(task, unit, node, at),
      },
      everySecond: (at) => fleet.look(at),
      runTrials(at) {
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
          tryApi(seed),
        ];
        for (let i = 0; i < TRIALS; i++) differences.push(tryEngine(seed + i, plantedBugs));
        for (const difference of differences) {
          if (difference !== null) findings.violate("fleet-trial", difference, []);
        }
      },
    };
  },
});
