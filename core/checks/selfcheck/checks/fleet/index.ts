import { defineCheck } from "../check.js";
import { INVARIANTS, SITUATIONS } from "./findings.js";
import { FleetWatch } from "./watch.js";

/**
 * Checks fleet's engines and agents: compares the registry with what machines run, every second. A difference
 * is a bug if it lasts longer than fleet needs to remove it. While a fault lasts, and for some time after it,
 * nothing is compared.
 */
export const fleetCheck = defineCheck({
  invariants: INVARIANTS,
  situations: SITUATIONS,
  create(hosts, findings) {
    const fleet = new FleetWatch(hosts, findings);
    const { calm } = fleet;
    return {
      on: {
        "fault.begin": (_fact, { at }) => calm.disturb(at, 1),
        "fault.end": (_fact, { at }) => calm.disturb(at, -1),
        "cluster.quorum": ({ is }, { at }) => calm.outage("quorum", is === "lost", at),
        "cluster.leader": ({ is }, { at }) => calm.outage("leader", is === "lost", at),
        "operator.action": (fact, { at }) => calm.operate(fact.do, at),
        "host.down": (_fact, { node, at }) => fleet.hostDown(node, at),
        "etcd.stopped": (_fact, { at }) => calm.loseWrites(at),
        "network.request-lost": (_fact, { at }) => calm.loseWrites(at),
        "etcd.role": (_fact, { at }) => calm.loseWrites(at),
        "systemd.unit": ({ unit, active }, { node, at }) => {
          fleet.unitIs(node, unit, active, at);
        },
        "systemd.job": ({ unit, job }, { node, at }) => {
          if (job !== "stop") fleet.attempted(node, unit, at);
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
    };
  },
});
export { broken, canRun, isCrowded, isFor, isReplaced, unbalanced } from "./placement.js";
export {
  conflict,
  listed,
  type RegisteredMachine,
  type RegisteredUnit,
  type Registry,
  registryIn,
} from "./registry.js";
