import { unreachable } from "../../kernel/index.js";
import {
  type LocksmithEffect,
  type LocksmithStimulus,
  locksmithd,
  parseWindow,
  type RebootStrategy,
  UTC_TABLE,
} from "../../models/update/index.js";
import {
  armTimer,
  type DaemonKind,
  daemonNamed,
  type HostStep,
  reap,
  reportSettings,
} from "../context.js";
import { callEtcd, clientGone } from "../etcdlink.js";
import { askQuorum, isHealthy } from "../health.js";
import type { Daemon } from "../state.js";

/** locksmithd, which reboots the host after an update. */
export const locksmithDaemon: DaemonKind<LocksmithStimulus> = {
  name: "locksmithd",
  address: "locksmith",
  endpoints: "LOCKSMITHD_ENDPOINT",
  matches: (program) => program === "locksmithd",
  start,
  deliver: stepLocksmith,
  stop,
  clear(host) {
    host.locksmith = null;
  },
};

function start(step: HostStep, daemon: Daemon): void {
  const { host } = step;
  host.locksmith = locksmithd.create({
    strategy: rebootStrategy(daemon.environment.REBOOT_STRATEGY),
    holder: host.config.machineId,
    group: daemon.environment.LOCKSMITHD_GROUP ?? "",
    windowStart: window(daemon, "START"),
    windowLength: window(daemon, "LENGTH"),
    zone: host.config.timeZone ?? UTC_TABLE,
    epoch: 0,
    loginDelay: false,
    etcdActive: host.etcd !== null,
    etcdTimeout: 5_000_000,
    healthGate: host.config.safeguards.rebootHealthGate,
    quorumGate: host.config.safeguards.quorumGate,
  });
  stepLocksmith(step, {
    kind: "start",
    status: host.updateRunning ? host.update.status : null,
  });
  if (host.sessions !== undefined) {
    stepLocksmith(step, { kind: "sessions", count: host.sessions });
  }
  // The member reports its leader when it changes, which may have been before this start.
  if (host.config.safeguards.rebootHealthGate && isHealthy(host)) {
    stepLocksmith(step, { kind: "healthy" });
  }
}

function stop(step: HostStep): void {
  step.host.locksmith = null;
  clientGone(step, "locksmith");
}

function stepLocksmith(step: HostStep, stimulus: LocksmithStimulus): void {
  const { locksmith, config, isWorkloadHealthy } = step.host;
  if (locksmith === null) return;
  // A healthy member is not enough if operators check the workload too.
  const isGated = config.safeguards.workloadGate === true && isWorkloadHealthy !== true;
  if (stimulus.kind === "healthy" && isGated) return;
  const effects: LocksmithEffect[] = [];
  locksmithd.step(locksmith, stimulus, step.now, { facts: step.out.facts, effects });
  for (const effect of effects) performLocksmith(step, effect);
}

function performLocksmith(step: HostStep, effect: LocksmithEffect): void {
  switch (effect.kind) {
    case "etcd-call":
      callEtcd(step, "locksmith", effect);
      return;
    case "reboot":
      step.inbox.push({ to: "reboot", reason: effect.reason });
      return;
    case "quorum-check":
      askQuorum(step);
      return;
    case "exit": {
      const daemon = daemonNamed(step, "locksmithd");
      // Released logs, which have no Ignition, must repeat without this fact.
      const hasIgnition = step.host.config.ignition !== undefined;
      const error =
        daemon !== null && effect.code !== 0 && hasIgnition ? settingsError(daemon) : null;
      if (daemon !== null && error !== null) reportSettings(step, daemon, error);
      stop(step);
      if (daemon !== null) reap(step, daemon.pid, effect.code, null);
      return;
    }
    case "arm-timer":
    case "cancel-timer":
      armTimer(step, "locksmith", effect);
      return;
    default:
      unreachable(effect);
  }
}

function rebootStrategy(text: string | undefined): RebootStrategy {
  switch (text) {
    case undefined:
    case "":
      return "reboot";
    case "reboot":
    case "etcd-lock":
    case "off":
    case "best-effort":
      return text;
    default:
      return "unknown";
  }
}

function window(daemon: Daemon, part: "START" | "LENGTH"): string {
  const { environment } = daemon;
  return (
    environment[`LOCKSMITHD_REBOOT_WINDOW_${part}`] ?? environment[`REBOOT_WINDOW_${part}`] ?? ""
  );
}

/** Returns the setting because of which locksmithd exits, or null. */
function settingsError(daemon: Daemon): string | null {
  const [start, length] = [window(daemon, "START"), window(daemon, "LENGTH")];
  if (start + length !== "" && !parseWindow(start, length).ok) {
    return `invalid reboot window: start "${start}", length "${length}"`;
  }
  const strategy = daemon.environment.REBOOT_STRATEGY;
  return rebootStrategy(strategy) === "unknown" ? `unknown strategy: ${strategy}` : null;
}
