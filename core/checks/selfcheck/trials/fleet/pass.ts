import {
  BALANCE_REASON,
  type ClusterState,
  desiredUnits,
  type EngineJob,
  type EngineTask,
} from "../../../../models/fleet/index.js";
import { listed } from "../../checks/index.js";
import { Difference } from "../difference.js";

/**
 * Checks that one pass of an engine finishes its work: when all tasks have succeeded, no unit is left on a machine that is
 * gone, and none without a machine that has room. A unit that needs a second pass is down for that long.
 */
export function checkPass(
  { jobs, globals, machines }: ClusterState,
  tasks: readonly EngineTask[],
): void {
  checkMoves(tasks);
  // fleet 1.0 moves replaced units without regard to their options.
  if (jobs.some(({ requirements }) => requirements.replaces.length > 0)) return;
  // A move for balance comes last, and may make room for another unit.
  if (tasks.some(({ reason }) => reason === BALANCE_REASON)) return;
  const places = new Map(jobs.map(({ name, machine }) => [name, machine]));
  for (const { type, unit, machine } of tasks)
    places.set(unit, type === "UnscheduleUnit" ? null : machine);
  for (const job of jobs) {
    const { name, targetState, requirements } = job;
    const place = places.get(name) ?? null;
    if (place !== null) {
      if (targetState === "inactive")
        throw new Difference(`the engine leaves ${name} scheduled, which is inactive`);
      if (machines.some(({ id }) => id === place)) continue;
      throw new Difference(`the engine leaves ${name} on a machine that is gone`);
    }
    // A peer may get its machine later in the pass.
    if (
      targetState === "inactive" ||
      requirements.peers.length > 0 ||
      requirements.requiredTarget !== null
    )
      continue;
    const free = machines.find(({ id, metadata }) => {
      const there = [...globals, ...jobs.filter((other) => places.get(other.name) === id)];
      const suits = requirements.metadata.every(({ key, values }) =>
        values.includes(metadata[key] ?? ""),
      );
      return suits && !there.some((other) => repels(job, other) || repels(other, job));
    });
    if (free !== undefined)
      throw new Difference(
        `the engine leaves ${name} without a machine, but ${free.id} can run it`,
      );
  }
}

/** A move is two tasks in a row with one reason, and must lead to another machine. */
function checkMoves(tasks: readonly EngineTask[]): void {
  for (const [i, { type, unit, machine, reason }] of tasks.entries()) {
    const next = tasks[i + 1];
    if (type !== "UnscheduleUnit" || next?.type !== "AttemptScheduleUnit") continue;
    if (next.unit !== unit || next.reason !== reason || next.machine !== machine) continue;
    throw new Difference(`the engine moves ${unit} to the machine that it is on`);
  }
}

/** Checks the choice of each agent: it takes no two units in conflict, and leaves one of its own out only for that reason. */
export function checkAgents(
  { jobs, globals, machines }: ClusterState,
  choose = desiredUnits,
): void {
  const units = [
    ...jobs,
    ...globals.map((unit) => ({ ...unit, targetState: "launched", machine: null })),
  ];
  const offered = units.map((unit) => ({ ...unit, hash: "" }));
  for (const machine of machines) {
    const taken = choose(machine, offered);
    for (const unit of offered) {
      if (!unit.requirements.global && unit.machine !== machine.id) continue;
      const rival = taken.find(
        (other) => other !== unit && (repels(unit, other) || repels(other, unit)),
      );
      if (taken.includes(unit) === (rival === undefined)) continue;
      throw new Difference(
        rival === undefined
          ? `an agent leaves ${unit.name} out without a reason`
          : `an agent takes ${unit.name} and ${rival.name}, which are in conflict`,
      );
    }
  }
}

function repels(
  { requirements }: Pick<EngineJob, "requirements">,
  { name }: Pick<EngineJob, "name">,
): boolean {
  return listed(requirements.conflicts, name);
}
