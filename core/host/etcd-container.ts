/**
 * etcd in a container of docker or podman. A host has one etcd, so this models one container, and needs no engine.
 * The member has a pid of its own. A unit's processes are only clients, which start it, signal it and wait for it.
 */

import { type Micros, SECOND } from "../kernel/index.js";
import { type DockerCommand, type EngineCommand, parseEngine } from "../models/container/index.js";
import { baseName } from "../text/words/index.js";
import { armTimer, type HostStep } from "./context.js";
import { containedEtcd } from "./etcd-image.js";
import type { Daemon, EtcdContainer, HostState } from "./state.js";

/** Between the pids of systemd and those of a shell's children. */
export const CONTAINED_PID = 999_999;

/** The timer after which the engine kills a container that it stops, or starts one again. */
export const CONTAINER_TIMER = "etcd-container";

/** Docker's delay doubles from 100 ms; this one stays the same. */
const RESTART_DELAY: Micros = SECOND;

/** Exit statuses: of `run` if the engine refuses it, and of a container after SIGKILL. */
const REFUSED = 125;
const KILLED = 137;

/** The process of docker or podman. */
interface Client {
  readonly pid: number;
  readonly unit: string;
  readonly environment: Readonly<Record<string, string>>;
}

/** A command for etcd's container: the one that the host has, or a new one. */
interface ContainerCall extends EngineCommand {
  readonly container: EtcdContainer;
}

/** Reads a command line. Returns null unless it creates etcd's container or names it. */
export function etcdContainerCall(
  host: HostState,
  { unit, environment }: Omit<Client, "pid">,
  [path = "", ...args]: readonly string[],
): ContainerCall | null {
  const engine = baseName(path);
  if (engine !== "docker" && engine !== "podman") return null;
  const known = host.etcdContainer;
  const line = parseEngine(args, known?.unit === unit ? known.name : "");
  if (line === null) return null;
  const { command, setup } = line;
  if (command.command !== "run") {
    const names = "names" in command ? command.names : "name" in command ? [command.name] : [];
    const isNamed = known?.engine === engine && names.includes(known.name);
    return isNamed ? { ...line, container: known } : null;
  }
  const etcd = containedEtcd(host, command, setup, environment);
  const name = command.name ?? unit;
  const isSecond = known === undefined ? host.etcd !== null : known.name !== name;
  if (etcd === null || isSecond) return null;
  const { remove: removes, restart } = command;
  const container: EtcdContainer = {
    ...etcd,
    engine,
    name,
    unit,
    removes,
    restart: restart.name,
    status: "stopped",
    clients: new Map(),
  };
  return { ...line, container };
}

/** Performs a command. Its client ends at once, or with the container. */
export function callEtcdContainer(step: HostStep, { pid }: Client, call: ContainerCall): void {
  const { command, container } = call;
  const code =
    command.command === "run" ? run(step, pid, call) : perform(step, pid, container, command);
  if (code !== null) step.inbox.push({ to: "client", pid, code: call.setup.ignores ? 0 : code });
}

/** Returns the client's exit status, or null if it waits. */
function run(step: HostStep, pid: number, call: ContainerCall): number | null {
  const { host, out } = step;
  const { command, setup, container } = call;
  if (command.command !== "run") return REFUSED;
  const { unit, name, engine } = container;
  const former = host.etcdContainer;
  if (former !== undefined && former.status !== "removed") {
    if (command.name !== null && !setup.replaces) {
      out.facts.push({ kind: "container.refused", unit, name, reason: "name-in-use" });
      return REFUSED;
    }
    remove(step, former);
  }
  host.etcdContainer = container;
  if (command.createOnly === true) return 0;
  start(step, container);
  // podman hands a unit of Type=notify or forking over to conmon, which lives as long as the container.
  const type = host.systemd.units.get(unit)?.config.service?.type;
  if (command.detach && !(engine === "podman" && (type === "notify" || type === "forking")))
    return 0;
  container.clients.set(pid, command.signalProxy || engine === "podman" ? "attached" : "follows");
  if (setup.isReadyAtOnce || (command.detach && type === "forking"))
    step.inbox.push({ to: "systemd", stimulus: { kind: "process-ready", pid } });
  return null;
}

function perform(
  step: HostStep,
  pid: number,
  container: EtcdContainer,
  command: DockerCommand,
): number | null {
  if (container.status === "removed") return 1;
  const isRunning = container.status === "running" || container.status === "stopping";
  switch (command.command) {
    case "start":
      if (!isRunning) start(step, container);
      if (!command.attach) return 0;
      container.clients.set(pid, "attached");
      return null;
    case "stop":
    case "restart":
      if (!isRunning) {
        container.status = "stopped";
        if (command.command === "restart") start(step, container);
        return 0;
      }
      container.status = "stopping";
      container.clients.set(pid, command.command === "stop" ? "stops" : "restarts");
      armTimer(step, "host", { kind: "arm-timer", timer: CONTAINER_TIMER, delay: command.grace });
      signalEtcd(step, "SIGTERM");
      return null;
    case "kill":
      if (!isRunning) return 1;
      container.status = "stopping";
      signalEtcd(step, command.signal);
      return 0;
    case "rm":
      if (isRunning && !command.force) return 1;
      remove(step, container);
      return 0;
    case "follow":
      if (!isRunning) return 0;
      container.clients.set(pid, "follows");
      return null;
    default:
      return 0;
  }
}

function start(step: HostStep, container: EtcdContainer): void {
  const { unit, environment, argv, version } = container;
  const daemon: Daemon = { name: "etcd", pid: CONTAINED_PID, unit, environment };
  if (version !== undefined) daemon.version = version;
  container.status = "running";
  step.host.daemons.set(CONTAINED_PID, daemon);
  step.table.byName.get("etcd")?.start(step, daemon, argv);
}

function signalEtcd(step: HostStep, signal: string): void {
  const daemon = step.host.daemons.get(CONTAINED_PID);
  if (signal === "SIGKILL") endEtcdContainer(step, null, signal);
  else if (daemon === undefined || (signal !== "SIGTERM" && signal !== "SIGINT")) return;
  else if (step.table.byName.get("etcd")?.signal?.(step, signal, daemon) !== true)
    endEtcdContainer(step, null, signal);
}

/** Ends the container's process, and the clients that wait for it. As pid 1, etcd exits with 0 after SIGTERM. */
export function endEtcdContainer(step: HostStep, code: number | null, signal: string | null): void {
  const { daemons, etcdContainer: container } = step.host;
  if (container?.status !== "running" && container?.status !== "stopping") return;
  const daemon = daemons.get(CONTAINED_PID);
  if (daemon !== undefined) step.table.byName.get("etcd")?.stop(step, daemon);
  daemons.delete(CONTAINED_PID);
  const status = code ?? (signal === "SIGTERM" || signal === "SIGINT" ? 0 : KILLED);
  const { restart, clients } = container;
  const byPolicy = restart === "on-failure" ? status !== 0 : restart !== "no";
  const isAsked = [...clients.values()].includes("restarts");
  const restarts = isAsked || (byPolicy && container.status === "running");
  for (const [pid, role] of clients)
    step.inbox.push({ to: "client", pid, code: role === "attached" ? status : 0 });
  clients.clear();
  container.status = restarts ? "restarting" : "stopped";
  if (restarts)
    armTimer(step, "host", { kind: "arm-timer", timer: CONTAINER_TIMER, delay: RESTART_DELAY });
  else if (container.removes) remove(step, container);
}

/** Removes a container, and with it the data that is on no volume. */
function remove(step: HostStep, container: EtcdContainer): void {
  const { host, out } = step;
  endEtcdContainer(step, null, "SIGKILL");
  container.status = "removed";
  if (container.keepsData || host.member === null) return;
  host.member = null;
  // From now on, a new process must ask its peers whether it was a member before.
  host.etcdSetup ??= { flags: {} };
  out.facts.push({ kind: "host.etcd-data", change: "deleted with its container" });
}

/** Handles `CONTAINER_TIMER`. */
export function containerTimer(step: HostStep): void {
  const container = step.host.etcdContainer;
  if (container?.status === "stopping") endEtcdContainer(step, null, "SIGKILL");
  else if (container?.status === "restarting") start(step, container);
}

/** Whether a process stands for etcd in its unit, so that a fault or a defect of that process strikes etcd. */
export function standsForEtcd({ etcdContainer }: HostState, pid: number): boolean {
  const role = etcdContainer?.clients.get(pid);
  return role === "attached" || role === "follows";
}

/** Returns the daemon that a process is, or stands for. */
export const daemonOf = (host: HostState, pid: number): Daemon | undefined =>
  host.daemons.get(standsForEtcd(host, pid) ? CONTAINED_PID : pid);

/** Delivers a signal to a client. Returns true if it has passed the signal on, and lives until the container ends. */
export function signalClient(step: HostStep, pid: number, signal: string): boolean {
  const clients = step.host.etcdContainer?.clients;
  const passesOn =
    signal === "SIGKILL" ? standsForEtcd(step.host, pid) : clients?.get(pid) === "attached";
  const survives = passesOn && signal !== "SIGKILL";
  if (!survives) clients?.delete(pid);
  if (passesOn) signalEtcd(step, signal);
  return survives;
}

/** Tells systemd that etcd is ready, in the name of the process that it knows. */
export function notifyReady({ host, inbox }: HostStep, etcd: number): void {
  const pids = etcd === CONTAINED_PID ? (host.etcdContainer?.clients.keys() ?? []) : [etcd];
  for (const pid of pids) inbox.push({ to: "systemd", stimulus: { kind: "process-ready", pid } });
}

/** Assumes that a script that cannot be interpreted does remove the ended container of its unit, if it seems to. */
export function assumeRemoval(step: HostStep, unit: string, script: string): void {
  const container = step.host.etcdContainer;
  if (container?.unit !== unit || container.status !== "stopped") return;
  if (/\b(?:docker|podman) +(?:container +)?rm\b/.test(script)) remove(step, container);
}

/** Ends the container because its host goes down. Only docker has a daemon that starts it again after the boot. */
export function etcdContainerDown(step: HostStep): void {
  const container = step.host.etcdContainer;
  if (container === undefined || container.status === "removed") return;
  const { engine, restart, status } = container;
  const wasUp = status === "running" || status === "restarting";
  const comesBack = engine === "docker" && (restart === "always" || (wasUp && restart !== "no"));
  container.clients.clear();
  container.status = comesBack ? "restarting" : "stopped";
  if (container.removes) remove(step, container);
}

/** Starts the container after a boot, if its restart policy says so. */
export function etcdContainerUp(step: HostStep): void {
  if (step.host.etcdContainer?.status !== "restarting") return;
  armTimer(step, "host", { kind: "arm-timer", timer: CONTAINER_TIMER, delay: RESTART_DELAY });
}
