import * as z from "zod";
import type { HostState } from "../../../core/host/index.js";
import { createGenerator, type NodeIndex, nameMatches, pick } from "../../../core/kernel/index.js";
import { viewUnit } from "../../../core/models/systemd/index.js";
import { fieldsOf } from "../../../core/view/index.js";
import { countSpan, oneOrMore, unitGlob } from "../schema/fields.js";
import * as json from "../schema/json-fields.js";
import type { Stage } from "../stage.js";
import { defineFault } from "./define.js";
import { amount, option, type Parameter, writeUnit } from "./parameters.js";
import { HOST } from "./targets.js";

/** The unit that a fault kills. */
export const unit: Parameter<string, readonly string[]> = {
  key: "unit",
  budgetKey: "units",
  plan: unitGlob.describe("Unit to kill, such as etcd2.service, or a glob for a running one"),
  budget: oneOrMore(unitGlob).describe(
    "Units from which each fault kills one, such as etcd2.service, or globs for running ones",
  ),
  json: json.text,
  rangeJson: json.texts,
  field: "units",
  draw: pick,
  write: writeUnit,
};

export const isGlob = (fault: { readonly unit: string }): boolean => /[*?[]/.test(fault.unit);

/** Chooses a unit that matches and runs on this host. */
export function find(
  fault: { readonly id: number; readonly unit: string },
  { power, systemd }: HostState,
): { readonly unit: string } | null {
  if (power !== "up") return null;
  const running = [...systemd.units.keys()]
    .filter((name) => nameMatches(fault.unit, name))
    .filter((name) => viewUnit(systemd, name)?.subState === "running")
    .sort();
  return running.length === 0 ? null : { unit: pick(createGenerator(fault.id, "unit"), running) };
}

/** Whether a host has a process of the unit or glob that a fault names. */
export function hasProcess(fault: { readonly unit: string }, { systemd }: HostState): boolean {
  return systemd.processes.values().some(({ unit }) => nameMatches(fault.unit, unit));
}

/** SIGKILL to the processes of a unit. They cannot start until the fault ends; then systemd restarts them. */
export const killProcess = defineFault({
  kind: "kill-process",
  about: "SIGKILL to the unit's processes, which cannot start until the fault ends",
  aboutBudget: "SIGKILL to the processes of a unit",
  on: HOST,
  parameters: {
    /** Unit name, such as `etcd2.service`; or a glob for one that runs when the fault begins, on any host. */
    unit,
  },
  aims: true,
  halts: true,
  mayLast: true,
  silences: true,
  searches: isGlob,
  find,
  hasTarget: hasProcess,
  beginWithoutOs(fault, world) {
    world.deliver(fault.host, { kind: "hold-unit", unit: fault.unit }, -1);
    return () => world.deliver(fault.host, { kind: "release-unit", unit: fault.unit }, -1);
  },
});

interface UnitOnHost {
  readonly host: NodeIndex;
  readonly unit: string;
}

/** Begins to stop a unit. Returns the function that kills what is left of it, or null if the unit does not run. */
export function stopWithGrace({ host, unit }: UnitOnHost, world: Stage): (() => void) | null {
  const state = world.hosts[host];
  if (state?.power !== "up" || isGlob({ unit }) || !hasProcess({ unit }, state)) return null;
  world.deliver(host, { kind: "systemctl", verb: "stop", unit }, -1);
  return () => {
    const systemd = world.hosts[host]?.systemd;
    if (!systemd || viewUnit(systemd, unit)?.activeState !== "deactivating") return;
    world.deliver(host, { kind: "hold-unit", unit }, -1);
    world.deliver(host, { kind: "release-unit", unit }, -1);
  };
}

/** Stops a unit, and returns the function that starts it again. */
export function stopForAWhile({ host, unit }: UnitOnHost, world: Stage): () => void {
  const finishStop = stopWithGrace({ host, unit }, world);
  // The end must not start a unit that did not run.
  if (finishStop === null) return () => {};
  return () => {
    finishStop();
    world.deliver(host, { kind: "systemctl", verb: "start", unit }, -1);
  };
}

/**
 * An orderly stop, as in a deployment. A process that outlasts the fault is killed, because systemd would wait for it
 * longer than most runs last.
 */
export const stopUnit = defineFault({
  kind: "stop-unit",
  about:
    "systemctl stop, which sends SIGTERM; when the fault ends, SIGKILL to what is left, and a start",
  aboutBudget: "SIGTERM to a unit, and a start when the fault ends",
  on: HOST,
  parameters: {
    unit: {
      ...unit,
      plan: unit.plan.describe("Unit to stop, such as app.service, or a glob for a running one"),
      budget: unit.budget.describe(
        "Units from which each fault stops one, or globs for running ones",
      ),
    },
  },
  aims: true,
  halts: true,
  silences: true,
  isGracePeriod: true,
  searches: isGlob,
  find,
  hasTarget: hasProcess,
  begin: stopForAWhile,
});

const WRITES = "Number of the write after which it is killed";

/** A program dies between two writes that belong together. A kill at a random time hardly ever falls there. */
export const killAfterWrite = defineFault({
  kind: "kill-after-write",
  about: "SIGKILL to a program as soon as etcd has applied one of its writes",
  on: HOST,
  parameters: {
    unit,
    writes: amount(
      "writes",
      z.int().min(1).default(1).describe(WRITES),
      countSpan.prefault(1).describe(WRITES),
      String,
    ),
    restart: option(
      "restart",
      "Whether it is restarted first, so that the writes are its first ones",
    ),
  },
  searches: () => true,
  find,
  // The kill at its very beginning is the restart.
  isEffect: ({ unit }, { kind, fields, after }) =>
    kind === "program.ended" && fields.reason === "killed" && fields.unit === unit && after > 0,
  begin({ host, unit, writes, restart }, world) {
    let [left, isHeld, isOver] = [Math.max(1, writes), false, false];
    const hold = (isOn: boolean): void => {
      if (isOn !== isHeld)
        world.deliver(host, { kind: isOn ? "hold-unit" : "release-unit", unit }, -1);
      isHeld = isOn;
    };
    hold(restart);
    hold(false);
    const stopListening = world.listen((who, kind, data) => {
      if (kind !== "program.wrote" || who !== world.name(host)) return;
      if ((fieldsOf(data).unit ?? unit) !== unit || --left !== 0) return;
      // Not at once, because a step of a host may be under way.
      world.schedule(world.at, () => hold(!isOver));
    });
    return () => {
      isOver = true;
      stopListening();
      hold(false);
    };
  },
});
