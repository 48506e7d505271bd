import { SECOND } from "../../../kernel/index.js";
import type { V2Request } from "../../etcd/index.js";
import type { SystemdReply, UnitStatus } from "../../systemd/index.js";
import { callRegistry } from "../grpc/index.js";
import type { PublishWorker } from "../process/index.js";
import { arm, callEtcd, callSystemd, fixesOf, type Step, ttlSeconds } from "../process/index.js";
import type { UnitReport } from "../registry/index.js";
import {
  isNotFound,
  isRpcReply,
  type RegistryCall,
  type RegistryReply,
  type RpcRequest,
  removeUnitState,
  saveUnitState,
} from "../registry/index.js";
import { isTemplate } from "../unit/index.js";

/**
 * The unit-state generator and publisher. fleet polls systemd every second. Here a tick runs only
 * after something that can change a state: a call of the agent, a change announced by systemd, or a
 * republish. Ticks fall on whole seconds since the start, so the observed states and their times
 * are those of the poll.
 */
const TICK = SECOND;

/** Starts the unit-state generator. */
export function startGenerator(step: Step): void {
  const { generator } = step.state;
  generator.startedAt = step.now;
  if (generator.subscribed.size > 0) markDirty(step);
}

/** Starts reporting the states of a unit. */
export function subscribe(step: Step, unit: string): void {
  step.state.generator.subscribed.add(unit);
  markDirty(step);
}

/**
 * Stops reporting an unloaded unit. The next tick reports it as gone. Profile `fixed` does that only
 * when the unit has stopped, because another machine may start it then.
 */
export function unsubscribe(step: Step, unit: string): void {
  if (!fixesOf(step).oneCopy) step.state.generator.subscribed.delete(unit);
  markDirty(step);
}

/** Handles a unit's change that systemd announced. */
export function unitChanged(step: Step, unit: string): void {
  if (step.state.generator.subscribed.has(unit)) markDirty(step);
}

function markDirty(step: Step): void {
  const { state, now } = step;
  const { generator } = state;
  generator.dirty = true;
  if (state.phase !== "running" || state.timers.has("generate")) return;
  arm(step, "generate", TICK - ((now - generator.startedAt) % TICK));
}

/**
 * Whether a template prevents all states from being read. fleet requests the states of all units in
 * one call, which fails if a name is a template, and so does its fallback of one call for each
 * unit. A template in the units directory therefore ends every pass of the agent, and the purge,
 * before they do anything. A subscribed template keeps all states from being published.
 *
 * Source: fleet 1.0, systemd/manager.go GetUnitStates; systemd, ListUnitsByNames and GetAll.
 */
export function templateBlocksStates(step: Step, units: Iterable<string>): boolean {
  return !fixesOf(step).tasksGoOn && [...units].some(isTemplate);
}

/** A tick: requests the states of the subscribed units from systemd, in one call. */
export function generate(step: Step): void {
  const { generator } = step.state;
  // The previous reply is still outstanding, so the next tick reads again.
  for (const owner of step.state.calls.values()) {
    if (owner === "generate") {
      markDirty(step);
      return;
    }
  }
  generator.dirty = false;
  generator.left = [...generator.lastSubscribed].filter((unit) => !generator.subscribed.has(unit));
  generator.lastSubscribed = new Set(generator.subscribed);
  if (templateBlocksStates(step, generator.subscribed)) generator.left = [];
  else if (generator.subscribed.size > 0) {
    callSystemd(step, "generate", { call: "list-units", units: [...generator.subscribed] });
  } else reportGone(step);
}

/** Reports the states in a reply of systemd. */
export function generateReplied(step: Step, reply: SystemdReply): void {
  const { generator } = step.state;
  if (!reply.ok || reply.call !== "units") {
    generator.left = [];
    markDirty(step);
    return;
  }
  const found = new Map(reply.units.map((status) => [status.name, status]));
  for (const unit of generator.lastSubscribed) {
    const status = found.get(unit);
    if (hasLeft(step, unit, status)) {
      generator.subscribed.delete(unit);
      generator.lastSubscribed.delete(unit);
      observe(step, unit, null);
    } else report(step, unit, status);
  }
  reportGone(step);
}

/** Profile `fixed`: whether a unit was unloaded, and has stopped. */
function hasLeft(step: Step, unit: string, status: UnitStatus | undefined): boolean {
  if (!fixesOf(step).oneCopy || step.state.agent.cache.has(unit)) return false;
  return status === undefined || hasStopped(status);
}

/** Whether a unit has no process any more. */
export function hasStopped({ activeState }: UnitStatus): boolean {
  return activeState === "inactive" || activeState === "failed";
}

/** Reports one unit. A unit that systemd doesn't list isn't loaded and counts as inactive. */
function report(step: Step, unit: string, status: UnitStatus | undefined): void {
  const { agent, publisher } = step.state;
  // The file of an unloaded unit is gone while the unit stops.
  const last = fixesOf(step).oneCopy ? publisher.cache.get(unit)?.hash : undefined;
  const hash = agent.files.get(unit) ?? last ?? "";
  const load = status?.loadState ?? (hash === "" ? "not-found" : "loaded");
  const active = status?.activeState ?? "inactive";
  observe(step, unit, { load, active, sub: status?.subState ?? "dead", hash });
}

function reportGone(step: Step): void {
  const { generator } = step.state;
  for (const unit of generator.left) observe(step, unit, null);
  generator.left = [];
}

/** Publishes a report if it differs from the previous one. */
function observe(step: Step, unit: string, next: UnitReport | null): void {
  const { publisher } = step.state;
  const last = publisher.cache.get(unit);
  if (last !== undefined && sameReport(last, next)) return;
  publisher.cache.set(unit, next);
  enqueue(step, unit, next, true);
}

function sameReport(left: UnitReport | null, right: UnitReport | null): boolean {
  if (left === null || right === null) return left === null && right === null;
  return (
    left.load === right.load &&
    left.active === right.active &&
    left.sub === right.sub &&
    left.hash === right.hash
  );
}

/** Writes every state again before its TTL ends, and removes the states of missing units again. */
export function republish(step: Step): void {
  const { publisher } = step.state;
  for (const [unit, last] of publisher.cache) {
    enqueue(step, unit, last, false);
    if (last === null) publisher.cache.delete(unit);
  }
  markDirty(step);
}

function enqueue(step: Step, unit: string, next: UnitReport | null, changed: boolean): void {
  const { queue, workers } = step.state.publisher;
  const waiting = queue.get(unit);
  queue.set(unit, { report: next, changed: changed || waiting?.changed === true });
  for (const worker of workers) if (worker.call === 0) takeWork(step, worker);
}

function takeWork(step: Step, worker: PublishWorker): void {
  const { queue, workers } = step.state.publisher;
  const { oneCopy } = fixesOf(step);
  for (const [unit, { report: next, changed }] of queue) {
    // Engines rely on the states, so an older one must not overtake a newer one.
    if (oneCopy && workers.some((other) => other.call !== 0 && other.unit === unit)) continue;
    queue.delete(unit);
    worker.unit = unit;
    worker.report = next;
    worker.changed = changed;
    worker.requests = publication(step, unit, next);
    sendNext(step, worker);
    if (worker.call !== 0) return;
  }
}

/**
 * What to publish for a unit. States without a hash are skipped: the unit is being removed, or is
 * not fleet's.
 */
function publication(
  step: Step,
  unit: string,
  next: UnitReport | null,
): (V2Request | RegistryCall)[] {
  const { keyPrefix, machineId } = step.state.config;
  const { clearsOnlyOwn } = fixesOf(step);
  if (next === null) {
    const removal = removeUnitState(keyPrefix, unit, clearsOnlyOwn ? machineId : null);
    return either({ rpc: "RemoveUnitState", unit }, removal);
  }
  if (next.hash === "") return [];
  const ttl = ttlSeconds(step.state);
  const state = { name: unit, machine: machineId, ...next };
  const writes = saveUnitState(keyPrefix, unit, machineId, next, ttl);
  return either({ rpc: "SaveUnitState", state, ttl }, writes);
}

/** One gRPC call, or the first of several requests to etcd. */
function either(
  rpc: RpcRequest,
  [first, ...others]: readonly V2Request[],
): (V2Request | RegistryCall)[] {
  return first === undefined ? [] : [{ rpc, etcd: first }, ...others];
}

function sendNext(step: Step, worker: PublishWorker): void {
  const request = worker.requests.shift();
  if (request === undefined) worker.call = 0;
  else if ("rpc" in request) worker.call = callRegistry(step, "publish", request);
  else worker.call = callEtcd(step, "publish", request);
}

/** Handles the reply to a published state. */
export function publishReplied(step: Step, id: number, reply: RegistryReply): void {
  const worker = step.state.publisher.workers.find(({ call }) => call === id);
  if (worker === undefined) return;
  const { unit, report: last } = worker;
  if (isRpcReply(reply)) worker.requests = [];
  if (last === null) {
    // RemoveUnitState stops at the first error; SaveUnitState ignores errors.
    if (!reply.ok && !isNotFound(reply)) worker.requests = [];
  } else if (worker.requests.length === 0 && worker.changed && reply.ok) {
    const { active, sub } = last;
    step.out.facts.push({ kind: "fleet.unit-state", unit, active, sub });
  }
  sendNext(step, worker);
  if (worker.call === 0) takeWork(step, worker);
}

/** Stops the publishers. Queued reports are dropped. */
export function stopPublishing(step: Step): void {
  const { publisher, calls } = step.state;
  publisher.queue.clear();
  for (const worker of publisher.workers) {
    calls.delete(worker.call);
    worker.call = 0;
    worker.requests = [];
  }
}
