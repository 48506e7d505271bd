import { type Micros, nameMatches, nextBetween } from "../kernel/index.js";
import type { ExecProcess, KillProcess } from "../models/systemd/index.js";
import { dumpTimeOf, restoreRefusal, restoreTimeOf } from "../models/update/index.js";
import { armTimer, type HostStep, reap } from "./context.js";
import { clientGone } from "./etcdlink.js";
import type { Checkpoint, Daemon, HostState } from "./state.js";

/**
 * Units that CRIU keeps across a reboot. The dump takes the place of the signal that stops the main process, and the
 * restore that of its next start. So systemd's order and its timeouts apply to both.
 */

const TIMER = "criu:";

/** Returns the unit in a timer's name, or null for other timers. */
export const unitOfCheckpointTimer = (timer: string): string | null =>
  timer.startsWith(TIMER) ? timer.slice(TIMER.length) : null;

const versionOf = ({ running, slots }: HostState): string =>
  running === null ? "" : (slots[running].version ?? "");

/** Whether a process is the main one of a unit that is to be kept. */
function isWanted({ config, systemd }: HostState, pid: number): boolean {
  const process = systemd.processes.get(pid);
  const units = config.reboot?.checkpoint?.units ?? [];
  return process?.role === "main" && units.some((glob) => nameMatches(glob, process.unit));
}

/** Whether the model has the memory of a process apart from the rest of its host. */
function isKeepable({ daemons, containers, scripts }: HostState, pid: number): boolean {
  const daemon = daemons.get(pid);
  if (daemon !== undefined) return daemon.machine !== undefined;
  return (containers ?? scripts)?.programs.has(pid) !== true;
}

/** Reports the units that should be kept across this reboot, but whose checkpoint is not modelled. */
export function reportUnkept({ host, out }: HostStep): void {
  for (const { pid, unit } of host.systemd.processes.values()) {
    if (!isWanted(host, pid) || isKeepable(host, pid)) continue;
    const program = "a container, a script or a daemon of the OS under checkpoint";
    out.facts.push({ kind: "host.not-modelled", unit, program, instead: "restart" });
  }
}

/** Takes the signals of processes that are frozen or are to be. Returns false for all others. */
export function signalCheckpoint(step: HostStep, { pid, signal }: KillProcess): boolean {
  const { host } = step;
  for (const [unit, checkpoint] of host.checkpoints ?? []) {
    if (checkpoint.pid !== pid || checkpoint.phase === "saved") continue;
    const isDumping = checkpoint.phase === "dumping";
    if (isDumping ? signal !== "SIGKILL" : signal === "SIGHUP") return true;
    armTimer(step, "host", { kind: "cancel-timer", timer: `${TIMER}${unit}` });
    if (isDumping) fail(step, unit, checkpoint, "it took longer than the unit may stop");
    else Object.assign(checkpoint, { phase: "saved", child: null });
    end(step, checkpoint, null, signal);
    return true;
  }
  const isStop = host.rebootMethod !== undefined && signal !== "SIGKILL" && signal !== "SIGHUP";
  if (!isStop || !isWanted(host, pid) || !isKeepable(host, pid)) return false;
  freeze(step, pid);
  return true;
}

function freeze(step: HostStep, pid: number): void {
  const { host, now, out } = step;
  const unit = host.systemd.processes.get(pid)?.unit ?? "";
  const settings = host.config.reboot?.checkpoint;
  if (settings === undefined) return;
  const daemon = host.daemons.get(pid) ?? null;
  const owner = `daemon:${pid}` as const;
  const calls = [...host.calls.values()].flatMap((call) => (call.owner === owner ? [call.id] : []));
  clientGone(step, owner);
  host.daemons.delete(pid);
  const saved = { pid, frozenAt: now, version: versionOf(host), daemon, calls, child: null };
  host.checkpoints ??= new Map();
  host.checkpoints.set(unit, { phase: "dumping", hasNewKernel: false, ...saved });
  out.facts.push({ kind: "criu.frozen", unit, pid });
  wait(step, unit, dumpTimeOf(settings));
}

/** Begins a restore in place of a start. Returns false if the unit has no checkpoint. */
export function beginRestore(step: HostStep, child: ExecProcess): boolean {
  const { config, checkpoints } = step.host;
  const checkpoint = child.role === "main" ? checkpoints?.get(child.unit) : undefined;
  if (checkpoint === undefined || config.reboot?.checkpoint === undefined) return false;
  if (checkpoint.phase === "dumping") {
    fail(step, child.unit, checkpoint, "its process ended");
    return false;
  }
  Object.assign(checkpoint, { phase: "restoring", pid: child.pid, child });
  wait(step, child.unit, restoreTimeOf(config.reboot.checkpoint, config.reboot.diskBytesPerSecond));
  return true;
}

/** Ends a dump or a restore. Returns the command to start afresh if the restore has failed; otherwise null. */
export function checkpointTimer(step: HostStep, unit: string): ExecProcess | null {
  const { host, out } = step;
  const checkpoint = host.checkpoints?.get(unit);
  const { reboot } = host.config;
  if (checkpoint === undefined || reboot?.checkpoint === undefined) return null;
  const { phase, pid, child, hasNewKernel } = checkpoint;
  if (!host.systemd.processes.has(pid)) {
    if (phase === "dumping") fail(step, unit, checkpoint, "its process ended");
    else Object.assign(checkpoint, { phase: "saved", child: null });
    return null;
  }
  if (child === null) {
    out.facts.push({ kind: "criu.dumped", unit });
    end(step, checkpoint, 0, null);
    checkpoint.phase = "saved";
    return null;
  }
  const version = versionOf(host);
  const obstacles = version === checkpoint.version ? [] : (reboot.obstacles[version] ?? []);
  const refusal = restoreRefusal(
    obstacles.flatMap(({ changes, from }) => (step.now >= from ? [changes] : [])),
    { ...reboot.checkpoint, hasNewKernel },
  );
  if (refusal === null) {
    thaw(step, checkpoint, child);
    return null;
  }
  fail(step, unit, checkpoint, refusal);
  if (reboot.checkpoint.otherwise === "start") return child;
  reap(step, pid, 1, null);
  return null;
}

/** Lets a process go on. Its timers have stood still, and its connections are closed, as with `--tcp-close`. */
function thaw(step: HostStep, checkpoint: Checkpoint, child: ExecProcess): void {
  const { host, now, out, inbox } = step;
  const { unit, pid } = child;
  const { daemon, frozenAt, calls } = checkpoint;
  host.checkpoints?.delete(unit);
  out.facts.push({ kind: "criu.restored", unit, pid, paused: Math.max(0, now - frozenAt) });
  if (daemon === null) {
    out.effects.push({ ...child, isRestored: true });
    return;
  }
  const restored: Daemon = { ...daemon, pid };
  host.daemons.set(pid, restored);
  inbox.push({ to: "systemd", stimulus: { kind: "process-ready", pid } });
  const { timers = [], due } = restored.machine ?? {};
  for (const timer of timers) {
    const delay = Math.max(0, (due?.get(timer) ?? 0) - frozenAt);
    due?.set(timer, now + delay);
    armTimer(step, "daemon", { kind: "arm-timer", timer: `${pid}/${timer}`, delay });
  }
  for (const id of calls) {
    const reply = { ok: false, unreachable: "closed" } as const;
    inbox.push({ to: `daemon:${pid}`, stimulus: { kind: "etcd-reply", id, reply } });
  }
}

/** The host goes down: a dump that is not complete is lost, and a restore has not used its checkpoint up. */
export function checkpointsDown(step: HostStep): void {
  for (const [unit, checkpoint] of [...(step.host.checkpoints ?? [])]) {
    if (checkpoint.phase === "dumping") fail(step, unit, checkpoint, "the host went down");
    else Object.assign(checkpoint, { phase: "saved", child: null });
  }
}

function fail({ host, out }: HostStep, unit: string, { phase }: Checkpoint, reason: string): void {
  host.checkpoints?.delete(unit);
  const step = phase === "dumping" ? "dump" : "restore";
  out.facts.push({ kind: "criu.failed", unit, step, version: versionOf(host), reason });
}

function end(
  step: HostStep,
  { pid, daemon, phase }: Checkpoint,
  code: number | null,
  signal: string | null,
): void {
  if (daemon === null && phase === "dumping")
    step.out.effects.push({ kind: "kill", pid, signal: "SIGKILL" });
  reap(step, pid, code, signal);
}

function wait(step: HostStep, unit: string, { low, high }: { low: Micros; high: Micros }): void {
  // In milliseconds, because a generator's numbers are too small for hours in µs.
  const delay = low + 1000 * nextBetween(step.host.generator, 0, Math.floor((high - low) / 1000));
  armTimer(step, "host", { kind: "arm-timer", timer: `${TIMER}${unit}`, delay });
}
