import { defineCheck } from "../check.js";
import { JOB_INVARIANTS } from "./jobs.js";
import { OUTCOME_INVARIANTS } from "./outcomes.js";
import { REASON_INVARIANTS } from "./reasons.js";
import { SERVICE_INVARIANTS } from "./services.js";
import { TIMER_INVARIANTS } from "./timers.js";
import { type Calm, SystemdWatch } from "./watch.js";

/**
 * Checks systemd against its manual pages: which jobs follow from a job, in which order they run, and what a
 * service or timer does next and when. The unit files are read again for that, without systemd's own code.
 */
export const systemdPromisesCheck = defineCheck({
  invariants: {
    ...JOB_INVARIANTS,
    ...OUTCOME_INVARIANTS,
    ...REASON_INVARIANTS,
    ...SERVICE_INVARIANTS,
    ...TIMER_INVARIANTS,
    "systemd-obeys": "a unit starts, stops or restarts when an operator says so",
  },
  situations: {
    "systemd-fails-along": "a unit didn't start because one that it requires could not",
  },
  create(hosts, { violate, reach }) {
    const calm: Calm = { since: Number.NEGATIVE_INFINITY };
    let faults = 0;
    const fault = (by: 1 | -1, at: number) => {
      faults += by;
      calm.since = faults > 0 ? Number.POSITIVE_INFINITY : at;
    };
    const watches = hosts.map(
      (host, node) =>
        new SystemdWatch(host, calm, (invariant, detail) => violate(invariant, detail, [node])),
    );
    return {
      on: {
        "fault.begin": (_fact, { at }) => fault(1, at),
        "fault.end": (_fact, { at }) => fault(-1, at),
        "host.up": (_fact, { node, at }) => watches[node]?.boot(at),
        "host.cloud-config": (_fact, { node, at }) => watches[node]?.configured(at),
        "operator.action": (fact, { at }) => {
          if (fact.do !== "systemctl" || fact.verb === undefined || fact.unit === undefined) return;
          if (fact.verb === "sighup") return;
          for (const [node, { config }] of hosts.entries()) {
            if (fact.hosts?.includes(config.name) === true)
              watches[node]?.command(fact.verb, fact.unit, at);
          }
        },
        "host.systemctl": ({ verb, unit, error }, { node, at }) => {
          const isJob = /start|stop|reload|isolate/.test(verb);
          if (isJob && error === "") watches[node]?.command(verb, unit, at);
        },
        "systemd.unit": ({ unit, active, sub, result }, { node, at }) =>
          watches[node]?.unitIs(unit, { active, sub, result }, at),
        "systemd.job": ({ unit, job, result }, { node, at }) => {
          if (result === "dependency") reach("systemd-fails-along");
          watches[node]?.jobEnded(unit, job, result, at);
        },
        "systemd.reloaded": (_fact, { node, at }) => watches[node]?.reloaded(at),
        "systemd.cycle-broken": (_fact, { node, at }) => watches[node]?.cycleBroken(at),
      },
      everySecond(at) {
        for (const watch of watches) watch.look(at);
      },
    };
  },
});
