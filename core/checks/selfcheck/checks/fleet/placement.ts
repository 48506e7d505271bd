import { remembered } from "../../../../kernel/index.js";
import {
  conflict,
  type RegisteredMachine,
  type RegisteredUnit,
  type Registry,
  replacement,
  suits,
} from "./registry.js";

/** Whether a unit is a template, which fleet never runs. */
export const isTemplate = remembered((name: string) => /@\.[^.]*$/.test(name), 10_000);

/** Whether a machine should have a unit: it is scheduled there, or global. */
export function isFor(unit: RegisteredUnit, machine: RegisteredMachine): boolean {
  return unit.needs.global ? suits(unit, machine) : unit.machine === machine.id;
}

/** Whether an agent may leave the unit out because of another one on the machine. */
export function isCrowded(
  { units }: Registry,
  unit: RegisteredUnit,
  machine: RegisteredMachine,
): boolean {
  for (const other of units.values())
    if (isFor(other, machine) && conflict(unit, other)) return true;
  return false;
}

/** Whether Replaces= of this unit or another one can move the unit. */
export function isReplaced({ units }: Registry, unit: RegisteredUnit): boolean {
  for (const other of units.values()) if (replacement(unit, other)) return true;
  return false;
}

/** Whether systemd may start a unit that fleet only loads. */
export function isWantedByOthers({ units }: Registry, name: string): boolean {
  const stem = name.slice(0, name.lastIndexOf("."));
  for (const other of units.values()) {
    if (other.name === name ? other.text.includes("[Install]") : other.text.includes(stem)) {
      return true;
    }
  }
  return false;
}

/** What a scheduled unit's machine lacks, or null. Conflicts with global units move those. */
export function broken(
  { units }: Registry,
  unit: RegisteredUnit,
  machine: RegisteredMachine,
): string | null {
  if (!suits(unit, machine)) return "without the required ID or metadata";
  for (const name of unit.needs.peers) {
    const peer = units.get(name);
    if (peer?.needs.global === true) continue;
    if (peer?.machine !== machine.id) return `without ${name}`;
  }
  for (const other of units.values()) {
    if (other.needs.global || other.machine !== machine.id || other.targetState === "inactive") {
      continue;
    }
    if (conflict(unit, other)) return `with ${other.name}, which conflicts`;
  }
  return null;
}

/** What the machine that a unit is placed on lacks, or null. */
export function misplaced(registry: Registry, name: string, id: string): string | null {
  const unit = registry.units.get(name);
  const machine = registry.machines.get(id);
  if (unit === undefined || machine === undefined || isReplaced(registry, unit)) return null;
  return broken(registry, unit, machine);
}

/**
 * How a machine was too full for another unit, or null. The engine counts the units that it has placed itself, but
 * may not know yet that others have gone.
 */
export function overloaded(
  registry: Registry,
  last: Registry,
  name: string,
  id: string,
): string | null {
  const unit = registry.units.get(name);
  const machine = registry.machines.get(id);
  if (unit === undefined || machine === undefined || isReplaced(registry, unit)) return null;
  const load = ({ units }: Registry, on: RegisteredMachine, wanted: boolean): number =>
    [...units.values()].filter(
      (other) =>
        other.name !== name && isFor(other, on) && !(wanted && other.targetState === "inactive"),
    ).length;
  const has = load(registry, machine, true);
  for (const other of registry.machines.values()) {
    if (!canRun(registry, unit, other)) continue;
    const most = Math.max(load(registry, other, false), load(last, other, false));
    if (has > most + 1) return `with ${has} units, although another one has ${most}`;
  }
  return null;
}

/** Whether a machine can certainly run a unit. */
export function canRun(
  registry: Registry,
  unit: RegisteredUnit,
  machine: RegisteredMachine,
): boolean {
  if (broken(registry, unit, machine) !== null) return false;
  for (const name of unit.needs.peers) {
    const peer = registry.units.get(name);
    if (peer === undefined || peer.needs.global || peer.targetState === "inactive") return false;
  }
  if (repelled(registry, unit)) return false;
  return runsElsewhere(unit, machine.id) === null;
}

/** Another machine that reports the unit as neither inactive nor failed, or null. */
export function runsElsewhere({ reports }: RegisteredUnit, id: string): string | null {
  for (const [machine, active] of reports) {
    if (machine !== id && active !== "inactive" && active !== "failed") return machine;
  }
  return null;
}

/**
 * A unit that could make the load more even, or null. It is on a machine that has most units, and can run on one
 * that has at least two fewer. If several machines have most or fewest units, each pair must have such a unit.
 */
export function unbalanced(registry: Registry): string | null {
  const machines = [...registry.machines.values()];
  const units = [...registry.units.values()];
  const loads = machines.map(
    (machine) =>
      units.filter((unit) => unit.targetState !== "inactive" && isFor(unit, machine)).length,
  );
  const [most, fewest] = [Math.max(...loads), Math.min(...loads)];
  if (most - fewest < 2) return null;
  const peers = new Set(units.flatMap(({ needs }) => needs.peers));
  const movable = units.filter(
    (unit) =>
      !unit.needs.global &&
      unit.targetState !== "inactive" &&
      unit.needs.peers.length === 0 &&
      !peers.has(unit.name) &&
      !isReplaced(registry, unit),
  );
  let found: string | null = null;
  for (const [nth, from] of machines.entries()) {
    if (loads[nth] !== most) continue;
    const there = movable.filter(({ machine }) => machine === from.id);
    for (const [other, to] of machines.entries()) {
      if (loads[other] !== fewest) continue;
      const unit = there.find(
        (one) => broken(registry, one, to) === null && !repelled(registry, one),
      );
      if (unit === undefined) return null;
      found = unit.name;
    }
  }
  return found;
}

/** Whether a global unit conflicts with this one. */
function repelled({ units }: Registry, unit: RegisteredUnit): boolean {
  for (const other of units.values()) if (other.needs.global && conflict(unit, other)) return true;
  return false;
}
