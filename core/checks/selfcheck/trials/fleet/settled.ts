import type { RegisteredMachine, RegisteredUnit, Registry } from "../../checks/index.js";
import { broken, canRun, isCrowded, isFor, isReplaced, unbalanced } from "../../checks/index.js";
import { Difference } from "../difference.js";
import type { TrialHost, TrialWorld } from "./world.js";

/**
 * Checks a cluster in which nothing has happened for a while: nothing is left to do. The registry shows every machine
 * and unit as it is, each unit is where its options allow it, and machines run what the registry demands.
 *
 * @param ended - units that ended by themselves, and may run again or not
 */
export function checkSettled(
  { hosts }: TrialWorld,
  registry: Registry,
  ended: ReadonlySet<string>,
): void {
  checkLead(hosts, registry);
  for (const unit of registry.units.values()) checkSchedule(registry, unit);
  if (hosts[0]?.config.profile === "fixed") {
    const unit = unbalanced(registry);
    if (unit !== null) throw new Difference(`${unit} stays on a machine with more units`);
  }
  for (const host of hosts) {
    const machine = registry.machines.get(host.config.machineId);
    if (machine === undefined) throw new Difference("a live machine is not in the registry");
    checkMachine(host, machine, registry, ended);
  }
  for (const name of registry.withoutFile) throw new Difference(`the file of ${name} is missing`);
}

/** Checks that nothing has expired since then, although it was written again at once. */
export function checkRenewed(before: Registry, now: Registry): void {
  if (now.leaseIndex !== before.leaseIndex) throw new Difference("the engine's lease has expired");
  for (const { id, createdIndex } of before.machines.values()) {
    if (now.machines.get(id)?.createdIndex === createdIndex) continue;
    throw new Difference("the presence of a live machine has expired");
  }
}

function checkLead(hosts: readonly TrialHost[], { leader }: Registry): void {
  for (const { config, state } of hosts) {
    const leads = state.engine.lease?.machine === config.machineId;
    if (leads && leader !== config.machineId) {
      throw new Difference("an engine believes that it leads, but has no lease");
    }
  }
  if (!hosts.some(({ config }) => config.machineId === leader)) {
    throw new Difference("no engine leads");
  }
}

function checkSchedule(registry: Registry, unit: RegisteredUnit): void {
  const { name, needs, targetState } = unit;
  if (needs.global || isReplaced(registry, unit)) return;
  if (targetState === "inactive") {
    if (unit.machine !== null) throw new Difference(`${name} is inactive, but has a machine`);
  } else if (unit.machine === null) {
    const isAble = [...registry.machines.values()].some((one) => canRun(registry, unit, one));
    if (isAble) throw new Difference(`${name} has no machine, but one can run it`);
  } else {
    const machine = registry.machines.get(unit.machine);
    const reason = machine === undefined ? "that is gone" : broken(registry, unit, machine);
    if (reason !== null) throw new Difference(`${name} is on a machine ${reason}`);
  }
}

function checkMachine(
  host: TrialHost,
  machine: RegisteredMachine,
  registry: Registry,
  ended: ReadonlySet<string>,
): void {
  const { systemd, config } = host;
  const running = systemd.running();
  const wanted = new Set<string>();
  for (const unit of registry.units.values()) {
    const { name, targetState, text } = unit;
    const isWanted = targetState !== "inactive" && isFor(unit, machine);
    if (isWanted && isCrowded(registry, unit, machine)) wanted.add(name);
    if (!isWanted || wanted.has(name)) continue;
    wanted.add(name);
    if (systemd.files.get(name) !== text) throw new Difference(`${name} has an old file`);
    const definition = running.get(name);
    if (targetState === "launched" && definition === undefined && !ended.has(name)) {
      throw new Difference(`${name} is launched, but doesn't run`);
    }
    // After a crash, fleet 1.0 doesn't know what it has started, and doesn't stop that.
    const isForgotten = config.profile === "faithful" && host.hasCrashed;
    if (targetState === "loaded" && definition !== undefined && !isForgotten) {
      throw new Difference(`${name} is only loaded, but runs`);
    }
    if (definition !== undefined && definition !== text) {
      throw new Difference(`${name} runs with an old file`);
    }
    checkReport(host, unit, ended);
  }
  for (const name of [...running.keys(), ...systemd.files.keys()]) {
    if (!wanted.has(name)) throw new Difference(`${name} is on a machine where it should not be`);
  }
  for (const { name, reports, heartbeat } of registry.units.values()) {
    if (wanted.has(name)) continue;
    if (reports.has(config.machineId) || heartbeat === config.machineId) {
      throw new Difference(`${name} is shown on a machine that doesn't have it`);
    }
  }
}

function checkReport(
  { systemd, config }: TrialHost,
  unit: RegisteredUnit,
  ended: ReadonlySet<string>,
): void {
  const { name, reports, heartbeat, needs, targetState } = unit;
  const { activeState, subState } = systemd.status(name);
  const shown = reports.get(config.machineId);
  if (shown !== activeState) {
    throw new Difference(`${name} is ${activeState}, but shown as ${shown ?? "missing"}`);
  }
  const details = unit.details.get(config.machineId);
  if (details !== `${subState} ${unit.hash}`) {
    throw new Difference(
      `${name} is ${subState} with the file ${unit.hash}, but shown as ${details}`,
    );
  }
  if (needs.global || ended.has(name)) return;
  if ((heartbeat === config.machineId) !== (targetState === "launched")) {
    throw new Difference(`${name} is ${targetState}, but its heartbeat says something else`);
  }
}
