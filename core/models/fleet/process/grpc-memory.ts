import type { Micros } from "../../../kernel/index.js";
import type { JobState, RpcScheduled, RpcUnit, RpcUnitState } from "../registry/index.js";

/**
 * The registry in the memory of the leading engine. It loads units and schedule from etcd when its
 * server starts, and afterwards sees only changes made through it. States and heartbeats exist only
 * here. Source: registry/rpc/inmemory.go.
 */
export interface RpcMemory {
  units: Map<string, RpcUnit>;
  /** The machine of each scheduled unit. */
  schedule: Map<string, string>;
  /**
   * The machines that have sent a heartbeat for a unit. fleet stores a deadline with each, but
   * never checks it.
   */
  heartbeats: Map<string, Set<string>>;
  /** States by unit and machine. */
  states: Map<string, Map<string, KeptState>>;
}

interface KeptState {
  readonly state: RpcUnitState;
  readonly until: Micros;
}

/** A registry without units. */
export function emptyMemory(): RpcMemory {
  return { units: new Map(), schedule: new Map(), heartbeats: new Map(), states: new Map() };
}

/** All units, sorted by name. */
export function unitsOf({ units }: RpcMemory): RpcUnit[] {
  return [...units.keys()].sort().flatMap((name) => units.get(name) ?? []);
}

/** The schedule. fleet returns it in map order, but no caller depends on the order. */
export function scheduleOf(memory: RpcMemory): RpcScheduled[] {
  return [...memory.schedule.keys()].map((name) => scheduledUnit(memory, name));
}

/** The schedule of one unit. An unscheduled unit is inactive. */
export function scheduledUnit(memory: RpcMemory, name: string): RpcScheduled {
  const machine = memory.schedule.get(name) ?? "";
  return { name, machine, state: currentState(memory, name, machine) };
}

/** The job state. States and heartbeats count however old they are. */
function currentState({ states, heartbeats }: RpcMemory, name: string, machine: string): JobState {
  if (states.get(name)?.has(machine) !== true) return "inactive";
  return heartbeats.get(name)?.has(machine) === true ? "launched" : "loaded";
}

/** The states that have not expired, by unit and machine. */
export function statesOf({ states }: RpcMemory, now: Micros): RpcUnitState[] {
  return [...states.keys()].sort().flatMap((name) => {
    const kept = states.get(name) ?? new Map<string, KeptState>();
    return [...kept.keys()].sort().flatMap((machine) => {
      const of = kept.get(machine);
      return of !== undefined && of.until > now ? [of.state] : [];
    });
  });
}

/** Sets the target state of a unit. */
export function setTargetState({ units }: RpcMemory, name: string, state: JobState): void {
  const unit = units.get(name);
  if (unit !== undefined) units.set(name, { ...unit, state });
}

/** Deletes a unit. */
export function destroy({ units, schedule, heartbeats, states }: RpcMemory, name: string): void {
  for (const part of [units, schedule, heartbeats, states]) part.delete(name);
}

/** Records a heartbeat of a machine for a unit. */
export function beat({ heartbeats }: RpcMemory, name: string, machine: string): void {
  const machines = heartbeats.get(name);
  if (machines === undefined) heartbeats.set(name, new Set([machine]));
  else machines.add(machine);
}

/** Stores a unit's state until it expires. */
export function saveState({ states }: RpcMemory, state: RpcUnitState, until: Micros): void {
  const kept = states.get(state.name);
  const of = { state, until };
  if (kept === undefined) states.set(state.name, new Map([[state.machine, of]]));
  else kept.set(state.machine, of);
}
