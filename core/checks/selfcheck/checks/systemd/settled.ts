import type { Micros } from "../../../../kernel/index.js";
import type { Job, SystemdState, Unit } from "../../../../models/systemd/index.js";
import { type Check, defineCheck, type Findings } from "../check.js";
import { type SystemdHost, systemdOf } from "./step.js";

const INVARIANTS = {
  "systemd-start-order": "a unit starts only when those it is ordered after have started",
  "systemd-stop-order": "a unit stops only when those that are ordered after it have stopped",
  "systemd-required-units":
    "a unit doesn't start if one that it requires and is ordered after has failed",
  "systemd-bound-units": "a unit is not active without a unit that it is bound to",
  "systemd-conflicts": "units that conflict are not active together",
  "systemd-processes": "a running service has a process, and a stopped one has none",
  "systemd-restarts": "a service with Restart=always runs until it is stopped",
  "systemd-jobs-progress": "a job waits only for another job or for its unit to stop",
} as const;

const SITUATIONS = {
  "systemd-start-limit": "a unit was given up because it started too often",
  "systemd-killed": "a unit was killed because it didn't stop in time",
  "systemd-dependency-failed": "a unit didn't start because a dependency failed",
  "systemd-cycle": "an ordering cycle was broken",
} as const;

/**
 * Checks what systemd promises about any set of units (systemd.unit(5), systemd.service(5)): their order, what
 * follows from their dependencies, and that a running service has a process.
 */
export const systemdCheck = defineCheck({
  invariants: INVARIANTS,
  situations: SITUATIONS,
  create: createSettled,
});

/** Begins the check for some hosts, of which only systemd is needed. */
function createSettled(
  hosts: readonly SystemdHost[],
  { violate, reach }: Findings<keyof typeof INVARIANTS, keyof typeof SITUATIONS>,
): Check {
  /** The active state of units by name, as the facts of this boot say. */
  const seen = hosts.map(() => new Map<string, string>());
  /** Services with Restart=always that ended and were not stopped, by host. */
  const ended = hosts.map(() => new Set<string>());
  /** Units whose last start failed, by host. One that fails later stops nobody who is about to start. */
  const unfit = hosts.map(() => new Set<string>());
  /** When a start was last given up before it began, by host and unit. The unit has not changed its state then. */
  const unstarted = hosts.map(() => new Map<string, Micros>());
  /** Units of which a stop was given up, and none was completed since. They may still run, or end. */
  const spared = hosts.map(() => new Set<string>());
  const activeOf = (node: number, unit: string) => seen[node]?.get(unit) ?? "inactive";

  function checkStart(node: number, { units, jobs }: SystemdState, unit: Unit, at: Micros): void {
    for (const name of unit.edges.get("after") ?? []) {
      const other = units.get(name);
      const job = jobs.get(other?.job ?? 0);
      // A job that was queued after the unit had started doesn't delay it.
      if (job === undefined || job.ignoreOrder || job.begun >= at) continue;
      const waits = job.type !== "verify-active" && job.type !== "nop" && job.type !== "reload";
      if (waits) violate("systemd-start-order", `${unit.name} starts before ${name}`, [node]);
    }
    for (const kind of ["requires", "bindsTo"] as const) {
      for (const name of unit.edges.get(kind) ?? []) {
        const other = units.get(name);
        // A unit whose conditions don't hold stays failed, and that doesn't matter to others.
        if (other === undefined || other.config.conditions.length > 0) continue;
        if (unfit[node]?.has(name) !== true || unit.edges.get("after")?.has(name) !== true)
          continue;
        violate("systemd-required-units", `${unit.name} starts although ${name} failed`, [node]);
      }
    }
  }

  function checkStop(node: number, { units, jobs }: SystemdState, unit: Unit): void {
    const own = jobs.get(unit.job);
    // It may also end by itself while its job waits.
    if (!isStop(own) || own.state !== "running") return;
    for (const name of unit.edges.get("before") ?? []) {
      const job = jobs.get(units.get(name)?.job ?? 0);
      if (!isStop(job) || job.begun > own.begun || isDown(activeOf(node, name))) continue;
      violate("systemd-stop-order", `${unit.name} stops before ${name}`, [node]);
    }
  }

  /** Checks a unit in the state that systemd leaves it in. */
  function checkSettled(node: number, { units, processes }: SystemdState, unit: Unit): void {
    const { service, config, edges, job, autoLimit } = unit;
    if (service !== null && config.service !== null) {
      const { killMode, sendSigkill } = config.service;
      const has = [...processes.values()].some((process) => process.unit === unit.name);
      const { state } = service;
      if (state === "running" && !has) {
        violate("systemd-processes", `${unit.name} is active without a process`, [node]);
      } else if (state === "dead" && has && killMode === "control-group" && sendSigkill) {
        violate("systemd-processes", `${unit.name} has stopped, but not its processes`, [node]);
      }
    }
    if (job !== 0 || !isUp(unit)) return;
    for (const name of edges.get("bindsTo") ?? []) {
      const other = units.get(name);
      // systemd gives up after 16 corrections in 10 s.
      if (other === undefined || other.job !== 0 || autoLimit.count >= 16) continue;
      // Nothing tells a unit that a start was given up that was queued before its own.
      if ((unstarted[node]?.get(name) ?? -1) >= (unit.inactiveExit ?? 0)) continue;
      if (isDown(activeOf(node, name)) && !isUp(other)) {
        violate("systemd-bound-units", `${unit.name} is active without ${name}`, [node]);
      }
    }
    for (const kind of ["conflicts", "conflictedBy"] as const) {
      for (const name of edges.get(kind) ?? []) {
        const other = units.get(name);
        if (other === undefined || other.job !== 0 || !isUp(other)) continue;
        if (spared[node]?.has(name) === true || spared[node]?.has(unit.name) === true) continue;
        violate("systemd-conflicts", `${unit.name} and ${name} are active`, [node]);
      }
    }
  }

  function checkJobs(node: number, systemd: SystemdState): void {
    for (const job of systemd.jobs.values()) {
      if (!isStuck(systemd, job)) continue;
      const detail = `the ${job.type} job of ${job.unit} waits for nothing`;
      violate("systemd-jobs-progress", detail, [node]);
    }
  }

  return {
    on: {
      "host.up"(_fact, { node }) {
        seen[node]?.clear();
        ended[node]?.clear();
        unfit[node]?.clear();
        unstarted[node]?.clear();
        spared[node]?.clear();
      },
      "systemd.unit"({ unit: name, active, sub, result }, { node, at }) {
        if (result === "start-limit-hit") reach("systemd-start-limit");
        if (sub === "stop-sigkill" || sub === "final-sigkill") reach("systemd-killed");
        const before = activeOf(node, name);
        seen[node]?.set(name, active);
        if (active !== "failed") unfit[node]?.delete(name);
        const systemd = systemdOf(hosts[node]);
        const unit = systemd?.units.get(name);
        if (systemd === null || unit === undefined) return;
        if (isDown(before) && !isDown(active) && sub !== "auto-restart") {
          checkStart(node, systemd, unit, at);
        }
        if (active === "deactivating" && before !== active) checkStop(node, systemd, unit);
        const wasStopped = spared[node]?.has(name) === true;
        const endsItself = isDown(active) && !isDown(before) && !wasStopped;
        if (endsItself && restartsAlways(unit)) ended[node]?.add(name);
        else ended[node]?.delete(name);
        checkSettled(node, systemd, unit);
      },
      "systemd.job"({ unit: name, job, result }, { node, at }) {
        if (result === "dependency") reach("systemd-dependency-failed");
        if ((job === "start" || job === "restart") && result === "failed") unfit[node]?.add(name);
        if (job === "stop" || result === "dependency") ended[node]?.delete(name);
        if (job === "stop" && result !== "done") spared[node]?.add(name);
        if (job === "stop" && result === "done") spared[node]?.delete(name);
        const systemd = systemdOf(hosts[node]);
        const isRefused = systemd?.units.get(name)?.startLimitHit === true;
        if (job !== "stop" && (result === "dependency" || isRefused)) {
          unstarted[node]?.set(name, at);
        }
        if (systemd !== null) checkJobs(node, systemd);
      },
      "systemd.cycle-broken": () => reach("systemd-cycle"),
    },
    finish() {
      for (const [node, host] of hosts.entries()) {
        const systemd = systemdOf(host);
        if (systemd === null) continue;
        for (const unit of systemd.units.values()) {
          checkSettled(node, systemd, unit);
          const waits = unit.job !== 0 || unit.startLimitHit;
          if (ended[node]?.has(unit.name) === true && !waits) {
            violate("systemd-restarts", `${unit.name} ended and didn't restart`, [node]);
          }
        }
        checkJobs(node, systemd);
      }
    },
  };
}

const isDown = (active: string): boolean => active === "inactive" || active === "failed";

const isStop = (job: Job | undefined): job is Job =>
  job !== undefined && !job.ignoreOrder && (job.type === "stop" || job.type === "restart");

/** Whether a unit is active at the end of the step. Only services and plain units are looked at. */
function isUp({ service, active }: Unit): boolean {
  return service === null ? active : service.state === "running" || service.state === "exited";
}

/** Whether a service restarts however it ends. */
function restartsAlways({ config }: Unit): boolean {
  const { service } = config;
  if (service?.restart !== "always" || !service.sendSigkill) return false;
  const { codes, signals } = service.restartPrevent;
  return codes.length + signals.length + service.commands.ExecCondition.length === 0;
}

/**
 * Whether a job waits although nothing is in its way: neither a job of a unit that it is ordered with, nor its own
 * unit, which may be stopping or waiting for its restart.
 */
function isStuck({ units, jobs }: SystemdState, { state, unit: name }: Job): boolean {
  const unit = units.get(name);
  if (state !== "waiting" || unit === undefined) return false;
  for (const kind of ["after", "before"] as const) {
    for (const other of unit.edges.get(kind) ?? []) {
      if (jobs.has(units.get(other)?.job ?? 0)) return false;
    }
  }
  const sub = unit.service?.state;
  return sub === undefined || sub === "dead" || sub === "failed" || sub === "running";
}
