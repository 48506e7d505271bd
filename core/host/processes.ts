import type { ExecProcess, KillProcess } from "../models/systemd/index.js";
import { baseName } from "../text/words/index.js";
import { beginRestore, signalCheckpoint } from "./checkpoints.js";
import { CONTAINER_UNITS } from "./container-units.js";
import { type DaemonKind, type HostStep, reap } from "./context.js";
import { armDefects, currentDefects, strikes } from "./defects.js";
import { CONTAINED_PID, daemonOf, endEtcdContainer } from "./etcd-container.js";
import { hangProcess, isHung } from "./hang.js";
import {
  exitProgram,
  isOneshot,
  runProgram,
  signalProgram,
  usesEtcdContainer,
  usesRealContainer,
} from "./programs.js";
import { containedIn, endContained } from "./real-containers.js";
import { noteProcess } from "./stand-ins.js";
import type { Daemon, HostState } from "./state.js";
import { isStockProgram } from "./stock-units.js";
import { failsAtStart } from "./trouble-start.js";
import { isVendorUnit } from "./vendor.js";

function kindOf({ host, table }: HostStep, child: ExecProcess): DaemonKind<unknown> | undefined {
  const program = baseName(child.argv[0] ?? "");
  const kind = table.kinds.find(({ matches }) => matches(program, host, child));
  return kind === undefined || isStockService(host, child) ? undefined : kind;
}

/**
 * Runs a process for systemd: a modelled daemon, a modelled program, or a program that the world
 * simulates.
 */
export function exec(step: HostStep, child: ExecProcess): void {
  const { host } = step;
  const kind = kindOf(step, child);
  if (host.held.includes(child.unit)) {
    reap(step, child.pid, null, "SIGKILL");
    return;
  }
  if (host.troubles !== undefined && failsAtStart(step, child)) return;
  const isEtcd = kind === undefined && usesEtcdContainer(host, child, child.argv);
  armDefects(step, child, isEtcd ? "etcd" : kind?.name);
  if (!beginRestore(step, child)) startProcess(step, child, kind);
}

/** Starts a process from its command line. */
export function startProcess(step: HostStep, child: ExecProcess, kind = kindOf(step, child)): void {
  const { host } = step;
  if (kind === undefined || child.role !== "main") {
    const isStock = isStockService(host, child);
    if (
      kind === undefined &&
      !usesEtcdContainer(host, child, child.argv) &&
      !usesRealContainer(host, child, child.argv)
    )
      noteProcess(step, child, isStock);
    if (isStock || !runProgram(step, child)) runUnknown(step, child);
    return;
  }
  const { pid, unit, environment } = child;
  const daemon: Daemon = { name: kind.name, pid, unit, environment };
  host.daemons.set(pid, daemon);
  kind.start(step, daemon, child.argv);
}

/** Delivers a signal to a process. Modelled daemons catch the signals that the real ones do. */
export function kill(step: HostStep, effect: KillProcess): void {
  if (signalCheckpoint(step, effect)) return;
  const { pid, signal } = effect;
  if (isHung(step.host, pid)) {
    if (signal === "SIGKILL" || signal === "SIGABRT") endProcess(step, pid, null, signal);
    return;
  }
  const daemon = step.host.daemons.get(pid);
  if (daemon === undefined) {
    if (!signalProgram(step, pid, signal)) step.out.effects.push(effect);
    return;
  }
  const isCaught = step.table.byName.get(daemon.name)?.signal?.(step, signal, daemon) === true;
  if (!isCaught && signal !== "SIGHUP") endDaemon(step, daemon, null, signal);
}

/** Passes a program to the world, and reports it if the simulator should model it. */
function runUnknown(step: HostStep, child: ExecProcess): void {
  const { host, out } = step;
  const { unit, role, argv } = child;
  if (role !== "main") {
    out.effects.push(child);
    return;
  }
  const program = baseName(argv[0] ?? "");
  const needsEngine = host.containers === undefined && CONTAINER_PROGRAMS_MISSING.has(program);
  const isStock = isStockService(host, child);
  // What the scenario says of such a unit is all that matters about it.
  const isDescribed = host.config.bootSetup?.some(({ lostWith }) => lostWith === unit) === true;
  if ((needsEngine || isStock) && !isDescribed && host.notModelled?.has(unit) !== true) {
    host.notModelled ??= new Set();
    host.notModelled.add(unit);
    const instead = needsEngine ? "containers" : "";
    out.facts.push({ kind: "host.not-modelled", unit, program, instead });
  }
  out.effects.push(isOneshot(host, unit) ? { ...child, oneshot: true } : child);
}

/** Programs that are modelled on hosts with container engines. */
const CONTAINER_PROGRAMS_MISSING: ReadonlySet<string> = new Set(
  "docker dockerd flannel-wrapper flanneld rkt".split(" "),
);

/** Whether a process belongs to a stock unit of the image that is not modelled. */
function isStockService({ systemd, containers }: HostState, child: ExecProcess): boolean {
  const { unit, argv, role } = child;
  if (role !== "main" || systemd.units.get(unit)?.fragment.startsWith("/usr/") !== true)
    return false;
  const isModelled =
    isVendorUnit(unit) ||
    (containers !== undefined && CONTAINER_UNITS.some(({ name }) => name === unit));
  return !isModelled && isStockProgram(unit, argv[0] ?? "");
}

/** Sends SIGHUP to every process of a unit, as `systemctl kill --signal=HUP` does. */
export function hangUpUnit(step: HostStep, unit: string): void {
  for (const { pid, unit: of } of [...step.host.systemd.processes.values()]) {
    if (of === unit) kill(step, { kind: "kill", pid, signal: "SIGHUP" });
  }
}

/** Ends the process of a modelled daemon: drops its machine and reports the exit to systemd. */
export function endDaemon(
  step: HostStep,
  daemon: Daemon,
  code: number | null,
  signal: string | null,
): void {
  if (endContained(step, daemon, code, signal)) return;
  if (daemon.pid === CONTAINED_PID) {
    endEtcdContainer(step, code, signal);
    return;
  }
  step.table.byName.get(daemon.name)?.stop(step, daemon);
  reap(step, daemon.pid, code, signal);
}

/** Ends a process immediately, whether it is a modelled daemon or a program. */
export function endProcess(
  step: HostStep,
  pid: number,
  code: number | null,
  signal: string | null,
): void {
  const daemon = step.host.daemons.get(pid);
  if (daemon !== undefined) {
    endDaemon(step, daemon, code, signal);
    return;
  }
  const isProgram =
    code === null ? signalProgram(step, pid, signal ?? "SIGKILL") : exitProgram(step, pid, code);
  if (isProgram) return;
  step.out.effects.push({ kind: "kill", pid, signal: "SIGKILL" });
  reap(step, pid, code, signal);
}

/** Kills the processes of a unit and prevents it from starting until it is released. */
export function holdUnit(step: HostStep, unit: string): void {
  const { host } = step;
  host.held.push(unit);
  for (const daemon of containedIn(host, unit)) endDaemon(step, daemon, null, "SIGKILL");
  for (const { pid, unit: of } of [...host.systemd.processes.values()]) {
    if (of === unit) endProcess(step, pid, null, "SIGKILL");
  }
}

/** Triggers a defect, unless its process has already ended. */
export function defectStrikes(step: HostStep, timer: string): void {
  const [, index, pid, unit] = timer.split(":");
  const defect = currentDefects(step)[Number(index)];
  if (defect === undefined || defect.kind === "panic-on-boot" || unit === undefined) return;
  const { host, out } = step;
  if (!host.systemd.processes.has(Number(pid))) return;
  out.facts.push({ kind: "host.defect", defect: defect.kind, unit });
  if (defect.kind === "crash-peers") {
    const packet = { kind: "poison", process: defect.target, code: defect.code } as const;
    for (const node of Object.values(host.config.directory)) {
      if (node === host.config.index) continue;
      out.effects.push({ kind: "send", to: node, packet, bytes: 200 });
    }
    return;
  }
  if (defect.kind === "hang") hangProcess(step, Number(pid), unit);
  else endProcess(step, Number(pid), defect.code, null);
}

/** Ends the processes that are the target of another host's `crash-peers` defect. */
export function poisoned(step: HostStep, process: string, code: number): void {
  const { host, out } = step;
  for (const { pid, unit, role } of [...host.systemd.processes.values()]) {
    if (role !== "main" || !strikes(process, unit, daemonOf(host, pid)?.name)) continue;
    out.facts.push({ kind: "host.defect", defect: "poisoned", unit });
    endProcess(step, pid, code, null);
  }
}
