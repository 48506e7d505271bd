import type { Micros } from "../kernel/index.js";
import { type Draft, isActive, newUnit } from "./draft.js";
import { type FactFields, isDeliberate } from "./facts/index.js";
import type { UnitInstance, UnitView } from "./view.js";

/** Sets the state of a unit on a host. */
export function setInstance(
  draft: Draft,
  hostIndex: number,
  name: string,
  instance: UnitInstance,
): void {
  const before = draft.host(hostIndex).units.get(name);
  const wasActive = before !== undefined && isActive(before.active);
  const nowActive = isActive(instance.active);
  const units = draft.editInstances(hostIndex);
  if (isGone(instance)) units.delete(name);
  else units.set(name, instance);
  const host = draft.edit(hostIndex);
  host.unitsActive += (nowActive ? 1 : 0) - (wasActive ? 1 : 0);
  host.unitsFailed +=
    (instance.active === "failed" ? 1 : 0) - (before?.active === "failed" ? 1 : 0);
  if (wasActive !== nowActive) setActivity(draft, name, host.name, nowActive, instance.since);
}

function isGone(instance: UnitInstance): boolean {
  return instance.active === "" || (instance.active === "inactive" && instance.sub === "not-found");
}

/** Removes all units of a host that lost power or reboots. */
export function clearInstances(draft: Draft, hostIndex: number, at: Micros): void {
  const host = draft.edit(hostIndex);
  if (host.units.size === 0) return;
  const names = [...host.units].filter(([, unit]) => isActive(unit.active)).map(([name]) => name);
  draft.editInstances(hostIndex).clear();
  host.unitsActive = 0;
  host.unitsFailed = 0;
  for (const name of names) setActivity(draft, name, host.name, false, at);
}

function setActivity(draft: Draft, name: string, host: string, active: boolean, at: Micros): void {
  const unit = draft.unit(name);
  if (unit === undefined) return;
  const others = unit.activeOn.filter((other) => other !== host);
  const activeOn = active ? [...others, host].sort() : others;
  draft.setUnit(withActivity(unit, activeOn, at));
}

/** The unit after it became active on exactly these hosts, with its outages updated. */
function withActivity(unit: UnitView, activeOn: readonly string[], at: Micros): UnitView {
  const was = unit.activeOn.length > 0;
  const is = activeOn.length > 0;
  if (was === is) return { ...unit, activeOn };
  if (is) {
    const downtime = unit.downtime + (unit.downSince === null ? 0 : at - unit.downSince);
    const firstActive = unit.firstActive ?? at;
    return { ...unit, activeOn, since: at, firstActive, downSince: null, downtime };
  }
  if (!unit.wanted) return { ...unit, activeOn, since: at };
  return { ...unit, activeOn, since: at, downSince: at, outages: unit.outages + 1 };
}

function clusterUnit(draft: Draft, name: string, at: Micros): UnitView {
  return draft.unit(name) ?? newUnit(draft, name, at);
}

/** Applies `fleet.scheduled`: the engine assigned the unit to a machine. */
export function unitScheduled(
  draft: Draft,
  fields: FactFields<"fleet.scheduled">,
  at: Micros,
): void {
  const name = fields.unit;
  if (name === "") return;
  const unit = clusterUnit(draft, name, at);
  const machine = draft.names.ofMachine(fields.machine);
  const moved = unit.machine !== machine && (unit.machine !== "" || unit.firstActive !== null);
  draft.setUnit({
    ...unit,
    machine,
    reason: draft.names.inText(fields.reason),
    moves: unit.moves + (moved ? 1 : 0),
    wanted: true,
  });
}

/** Applies `fleet.unscheduled`: the engine removed the unit from its machine. */
export function unitUnscheduled(
  draft: Draft,
  fields: FactFields<"fleet.unscheduled">,
  at: Micros,
): void {
  const name = fields.unit;
  const unit = draft.unit(name);
  if (unit === undefined) return;
  const { reason } = fields;
  const next = { ...unit, machine: "", reason };
  draft.setUnit(isDeliberate(reason) ? withoutOutage(next, at) : next);
}

/** The unit after an operator stopped it, which ends an outage. */
function withoutOutage(unit: UnitView, at: Micros): UnitView {
  const downtime = unit.downtime + (unit.downSince === null ? 0 : at - unit.downSince);
  return { ...unit, wanted: false, downSince: null, downtime };
}

/** Applies an `operator.action` to its units. */
export function unitOperated(
  draft: Draft,
  fields: FactFields<"operator.action">,
  at: Micros,
): void {
  const action = fields.do;
  const names = [fields.unit, ...fields.units].filter((name) => name !== "");
  for (const name of names) unitCommanded(draft, name, action, at);
}

/** Applies a command of an operator to one unit. */
export function unitCommanded(draft: Draft, name: string, action: string, at: Micros): void {
  const unit = draft.unit(name);
  if (unit === undefined) return;
  if (/destroy|unload|stop/.test(action)) draft.setUnit(withoutOutage(unit, at));
  else if (/start|submit|load/.test(action) && !unit.wanted)
    draft.setUnit({ ...unit, wanted: true });
}

/**
 * Applies `fleet.unit-state`, a state that an agent published. It counts only for units whose states from
 * systemd are not in the log, as in recordings of real hosts.
 */
export function unitPublished(
  draft: Draft,
  host: number,
  fields: FactFields<"fleet.unit-state">,
  at: Micros,
): void {
  const name = fields.unit;
  if (name === "") return;
  if (draft.unit(name) === undefined) draft.setUnit(newUnit(draft, name, at));
  if (host < 0) return;
  const known = draft.host(host).units.get(name);
  if (known !== undefined && known.published !== true) return;
  const { active } = fields;
  const since = known !== undefined && known.active === active ? known.since : at;
  const instance = { active, sub: fields.sub, result: "", since, published: true };
  setInstance(draft, host, name, instance);
}

/** The downtime of a unit until a time, with the current outage. */
export function downtimeAt(unit: UnitView, at: Micros): Micros {
  return unit.downtime + (unit.downSince === null ? 0 : Math.max(0, at - unit.downSince));
}
