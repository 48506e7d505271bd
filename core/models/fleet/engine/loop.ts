import { type Micros, SECOND } from "../../../kernel/index.js";
import type { EtcdReply, Revision } from "../../etcd/index.js";
import { callRegistry } from "../grpc/index.js";
import type { EngineLoop, FleetState } from "../process/index.js";
import {
  arm,
  callEtcd,
  countFailures,
  countTask,
  disarm,
  fixesOf,
  isFaithful,
  passFailures,
  type Step,
} from "../process/index.js";
import {
  baseName,
  deleteUnitFile,
  isNotFound,
  isRpcReply,
  type RegistryReply,
  type RpcReply,
  readEngineVersion,
  readJobs,
  readMachines,
  readUnitFiles,
  readUnitStates,
  schedule,
  unschedule,
} from "../registry/index.js";
import type { EngineTask } from "../schedule/index.js";
import { BALANCE_REASON, passOrder } from "../schedule/index.js";
import type { UnitFile } from "../unit/index.js";
import { type RegistryView, readingMemory, registryView } from "./engine-memory.js";
import {
  competeForLease,
  engineStateRead,
  type Leadership,
  leaseReplied,
  leaseSettled,
  leaseTtl,
  probeRegistry,
  versionReplied,
} from "./lease.js";
import {
  demandsOf,
  takeJobs,
  takeMachines,
  takeRpcSchedule,
  takeRpcUnits,
  takeSchedule,
  takeUnitFiles,
} from "./reading.js";

/** Starts a pass after a tick or a trigger. If one is running, another follows it. */
export function runEngine(step: Step): void {
  const { engine, config } = step.state;
  if (engine.step !== "idle") {
    engine.due = true;
    return;
  }
  arm(step, "engine", config.engineReconcileInterval);
  engine.step = "version";
  callEtcd(step, "engine", readEngineVersion(config.keyPrefix));
}

function endPass(step: Step): void {
  const { state } = step;
  const { engine } = state;
  engine.counts.passes += endsCounted(engine.step, isFaithful(step));
  engine.step = "idle";
  // Most engines only look at the lease, and have nothing to forget.
  if (engine.units.entries.length > 0) engine.units.entries = [];
  if (engine.machines.length > 0) engine.machines = [];
  if (engine.tasks.length > 0) engine.tasks = [];
  engine.orderId = 0;
  const again = engine.due;
  engine.due = false;
  if (state.phase === "running" && again) runEngine(step);
}

/**
 * How often the end of a pass is counted. fleet counts once for a leader that cannot read,
 * otherwise twice.
 */
function endsCounted(at: EngineLoop["step"], faithful: boolean): number {
  switch (at) {
    case "jobs":
    case "unit-files":
    case "schedule":
    case "unit-states":
    case "machines":
      return faithful ? 1 : 0;
    case "states":
    case "task":
    case "garbage":
      return faithful ? 2 : 1;
    default:
      return 0;
  }
}

/** The server stops: starts nothing new and waits only for the outstanding call. */
export function haltEngine(step: Step): void {
  const { engine } = step.state;
  engine.due = false;
  disarm(step, "engine-steal");
  if (engine.step === "order" || engine.step === "steal-wait" || engine.step === "blocked") {
    engine.step = "idle";
  }
}

/** Handles the next reply of a pass. */
export function engineReplied(step: Step, reply: RegistryReply): void {
  const { engine } = step.state;
  if (step.state.phase !== "running") {
    endPass(step);
    return;
  }
  if (engine.step === "task") taskReplied(step, reply);
  else if (isRpcReply(reply)) rpcReplied(step, reply);
  else etcdReplied(step, reply);
}

function etcdReplied(step: Step, reply: EtcdReply): void {
  const { engine } = step.state;
  switch (engine.step) {
    case "idle":
    case "order":
    case "steal-wait":
    case "blocked":
    case "registry-ready":
    case "task":
      return;
    case "engine-state":
      settle(step, engineStateRead(step, reply));
      return;
    case "version":
    case "version-swap":
    case "version-create":
      settle(step, versionReplied(step, engine.step, reply));
      return;
    case "renew":
    case "lease":
    case "acquire":
    case "steal":
      settle(step, leaseReplied(step, engine.step, reply));
      return;
    case "states":
      statesReplied(step, reply);
      return;
    case "garbage":
      sweep(step, reply);
      return;
    default:
      readReplied(step, engine.step, reply);
  }
}

/** Handles a reply of the leading engine: units, the schedule, or its status. */
function rpcReplied(step: Step, reply: RpcReply): void {
  const { engine } = step.state;
  if (engine.step === "registry-ready") settle(step, competeForLease(step, !reply.ok));
  else if (reply.rpc === "units") {
    takeRpcUnits(step.state, engine.units, reply.units);
    readSchedule(step);
  } else if (reply.rpc === "schedule") {
    takeRpcSchedule(engine.units, reply.units);
    readLiveMachines(step);
  } else endPass(step);
}

/** The time of the stolen lease is over. */
export function stolenLeaseExpired(step: Step): void {
  settle(step, leaseSettled(step));
}

/** Continues a pass that waited for a change of engines. Called after every step. */
export function resumeEngine(step: Step): void {
  const { engine, grpc } = step.state;
  if (engine.step === "blocked" && grpc?.change === null) settle(step, probeRegistry(step));
}

function settle(step: Step, leadership: Leadership): void {
  if (leadership === "leads") beginReading(step);
  else if (leadership === "over") endPass(step);
}

function beginReading(step: Step): void {
  const { engine, config } = step.state;
  engine.passStartedAt = step.now;
  engine.step = "jobs";
  const etcd = readJobs(config.keyPrefix, fixesOf(step).readsThroughLog);
  callRegistry(step, "engine", { rpc: { rpc: "GetUnits" }, etcd });
}

/**
 * Reads units, schedule and machines in this order. Any error ends the pass. With the schedule,
 * fleet also reads the states of all units, but never uses them.
 */
function readReplied(
  step: Step,
  at: "jobs" | "unit-files" | "schedule" | "unit-states" | "machines",
  reply: EtcdReply,
): void {
  const { engine, config } = step.state;
  const memory = readingMemory(step.state);
  switch (at) {
    case "jobs": {
      const next = takeJobs(step.state, engine.units, reply, memory);
      if (next === false) endPass(step);
      else if (next === null) readSchedule(step);
      else {
        engine.step = "unit-files";
        callEtcd(step, "engine", next);
      }
      return;
    }
    case "unit-files":
      if (takeUnitFiles(step.state, engine.units, reply, memory)) readSchedule(step);
      else endPass(step);
      return;
    case "schedule":
      if (!takeSchedule(engine.units, reply, memory)) {
        endPass(step);
      } else if (reply.ok && !fixesOf(step).skipsStates) {
        engine.step = "unit-states";
        callEtcd(step, "engine", readUnitStates(config.keyPrefix));
      } else readLiveMachines(step);
      return;
    case "unit-states":
      if (reply.ok || isNotFound(reply)) readLiveMachines(step);
      else endPass(step);
      return;
    case "machines": {
      const machines = takeMachines(reply, memory);
      if (machines === null) {
        endPass(step);
        return;
      }
      engine.machines = machines;
      reconcile(step);
    }
  }
}

function readSchedule(step: Step): void {
  step.state.engine.step = "schedule";
  const etcd = readJobs(step.state.config.keyPrefix, fixesOf(step).readsThroughLog);
  callRegistry(step, "engine", { rpc: { rpc: "GetScheduledUnits" }, etcd });
}

function readLiveMachines(step: Step): void {
  step.state.engine.step = "machines";
  const { readsThroughLog } = fixesOf(step);
  callEtcd(step, "engine", readMachines(step.state.config.keyPrefix, readsThroughLog));
}

function reconcile(step: Step): void {
  const { engine } = step.state;
  const view = viewOf(step.state);
  const listed = view.engine.decide(null);
  if (fixesOf(step).visitsByName || !view.engine.orderMatters(listed)) {
    decided(step, view, listed);
    return;
  }
  engine.step = "order";
  engine.orderId = step.state.nextId++;
  const counts = view.engine.orderCounts();
  step.out.effects.push({ kind: "order", id: engine.orderId, counts });
}

/** Handles the map orders that the world chose. */
export function ordered(step: Step, id: number, orders: readonly (readonly number[])[]): void {
  const { engine, phase } = step.state;
  if (phase !== "running" || engine.step !== "order" || engine.orderId !== id) return;
  engine.orderId = 0;
  const view = viewOf(step.state);
  const counts = view.engine.orderCounts();
  if (counts.some((count, nth) => orders[nth]?.length !== count)) {
    throw new RangeError(`not the permutations asked for, of ${counts.join(", ")} items`);
  }
  decided(step, view, view.engine.decide(passOrder(orders)));
}

function viewOf(state: FleetState): RegistryView {
  const files = new Map<string, UnitFile>();
  return registryView(state, (entry) => demandsOf(state, entry, files));
}

/**
 * The tasks of the pass are known. Profile `fixed` first checks whether units to be placed still
 * run elsewhere.
 */
function decided(step: Step, view: RegistryView, tasks: EngineTask[]): void {
  const { engine, config } = step.state;
  countFailures(engine.counts, passFailures(view.engine.jobCounts(), tasks, isFaithful(step)));
  engine.tasks = fixesOf(step).missingIsNotGone ? exceptMissing(step, view, tasks) : tasks;
  const places = engine.tasks.some(({ type }) => type === "AttemptScheduleUnit");
  if (places && fixesOf(step).oneCopy) {
    engine.step = "states";
    callEtcd(step, "engine", readUnitStates(config.keyPrefix, true));
  } else beginTasks(step, engine.tasks);
}

/**
 * Drops tasks for units of a machine that has been missing for less than half a TTL, because its
 * presence may only be late.
 */
function exceptMissing(step: Step, view: RegistryView, tasks: readonly EngineTask[]): EngineTask[] {
  const { engine, config } = step.state;
  // Units are on few of many machines.
  const absent = new Set(view.targets());
  for (const { id } of engine.machines) if (absent.size > 0) absent.delete(id);
  // A machine that the engine has not seen for a TTL may have been back, and have expired again.
  if (step.now - (engine.missedAt ?? step.now) >= config.agentTtl) engine.missing.clear();
  const missing = new Map<string, Micros>();
  for (const machine of absent) missing.set(machine, engine.missing.get(machine) ?? step.now);
  engine.missing = missing;
  if (missing.size === 0) return [...tasks];
  engine.missedAt = step.now;
  const units = new Set(tasks.map(({ unit }) => unit));
  const targets = new Map<string, string | null>();
  for (const { name, machine } of engine.units.entries) {
    if (units.has(name)) targets.set(name, machine);
  }
  return tasks.filter(({ unit }) => {
    const since = missing.get(targets.get(unit) ?? "");
    return since === undefined || step.now - since >= Math.floor(config.agentTtl / 2);
  });
}

/**
 * Postpones units that another machine still reports. Even `inactive` counts, because the unit may
 * have started since. A machine removes its report when it has unloaded and stopped the unit.
 */
function statesReplied(step: Step, reply: EtcdReply): void {
  const { engine } = step.state;
  if (!reply.ok && !isNotFound(reply)) {
    endPass(step);
    return;
  }
  const reporters = new Map<string, string[]>();
  for (const { key, nodes = [] } of reply.ok ? (reply.node.nodes ?? []) : []) {
    reporters.set(
      baseName(key),
      nodes.map((report) => baseName(report.key)),
    );
  }
  if (engine.tasks.some((task) => isUnreported(task, reporters))) {
    endPass(step);
    return;
  }
  const free = ({ type, unit, machine }: EngineTask): boolean =>
    type !== "AttemptScheduleUnit" ||
    (reporters.get(unit) ?? []).every((other) => other === machine);
  beginTasks(step, engine.tasks.filter(free));
}

/**
 * Whether a unit is to be moved for balance whose machine has not reported it yet. It may just have
 * started there.
 */
function isUnreported(
  { type, unit, machine, reason }: EngineTask,
  reporters: ReadonlyMap<string, readonly string[]>,
): boolean {
  if (type !== "UnscheduleUnit" || reason !== BALANCE_REASON) return false;
  return reporters.get(unit)?.includes(machine) !== true;
}

/**
 * The minimum age of an unused unit file before it is removed. A unit's file is written before the
 * unit.
 */
function garbageAge({ config }: FleetState): Micros {
  return Math.max(10 * SECOND, 2 * config.agentTtl);
}

/**
 * Removes unit files that no unit used at this and the last check, and that were not written since.
 */
function sweep(step: Step, reply: EtcdReply): void {
  const { engine, config } = step.state;
  if (reply.ok) {
    const used = new Set(engine.units.entries.map(({ hash }) => hash));
    const garbage = new Map<string, Revision>();
    for (const { key, modifiedIndex } of reply.node.nodes ?? []) {
      const hash = baseName(key);
      if (used.has(hash)) continue;
      if (engine.garbage.get(hash) === modifiedIndex) {
        callEtcd(step, null, deleteUnitFile(config.keyPrefix, hash, modifiedIndex));
      } else garbage.set(hash, modifiedIndex);
    }
    engine.garbage = garbage;
    engine.sweptAt = step.now;
  }
  endPass(step);
}

function beginTasks(step: Step, tasks: EngineTask[]): void {
  const { engine } = step.state;
  engine.tasks = tasks;
  engine.step = "task";
  nextTask(step);
}

/** Writes the next task, until the lease would expire. */
function nextTask(step: Step): void {
  const { state, now } = step;
  const { engine, config } = state;
  const [task] = engine.tasks;
  if (task === undefined || now - engine.passStartedAt >= leaseTtl(state)) {
    if (fixesOf(step).collectsGarbage && now - engine.sweptAt >= garbageAge(state)) {
      engine.step = "garbage";
      callEtcd(step, "engine", readUnitFiles(config.keyPrefix));
    } else endPass(step);
    return;
  }
  const { type, unit, machine } = task;
  const unschedules = type === "UnscheduleUnit";
  const etcd = (unschedules ? unschedule : schedule)(config.keyPrefix, unit, machine);
  const rpc = { rpc: unschedules ? "UnscheduleUnit" : "ScheduleUnit", unit, machine } as const;
  callRegistry(step, "engine", { rpc, etcd });
}

/**
 * Handles the reply to a task's write. Errors are only logged, and the next pass sees the result.
 */
function taskReplied(step: Step, reply: RegistryReply): void {
  const { counts, tasks } = step.state.engine;
  const task = tasks.shift();
  if (task !== undefined) countTask(counts, task, reply.ok || isNotFound(reply));
  if (task !== undefined && reply.ok) {
    const { unit, machine, reason } = task;
    const kind = task.type === "UnscheduleUnit" ? "fleet.unscheduled" : "fleet.scheduled";
    step.out.facts.push({ kind, unit, machine, reason });
  }
  nextTask(step);
}
