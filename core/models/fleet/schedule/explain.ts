import { quote, toBytes } from "../../../text/go/index.js";
import type { FleetPicture, PicturedMachine, PicturedUnit, UnitDefect } from "../registry/index.js";
import { type Requirements, requirements, unitNameInfo } from "../unit/index.js";
import {
  ableToRun,
  conflict,
  hasMetadata,
  METADATA_REASON,
  replacesOneWay,
} from "./able-to-run.js";
import { type AgentUnit, desiredUnits } from "./agent-tasks.js";

/** Why a unit runs where it does, or doesn't run. */
export interface UnitExplanation {
  readonly unit: string;
  readonly global: boolean;
  /** The target state in the registry, or "". */
  readonly desired: string;
  /** The machine it is scheduled to. "" for none, and for global units. */
  readonly machine: string;
  /** The causes, most important first. */
  readonly reasons: readonly Reason[];
  /** All live machines, sorted by ID. */
  readonly machines: readonly MachineExplanation[];
}

/** One cause, with a code for programs and a text for people. */
export interface Reason {
  readonly code: ReasonCode;
  readonly text: string;
}

/** Codes of `Reason`. */
export type ReasonCode =
  | "unknown"
  | UnitDefect
  | "no-target-state"
  | "inactive"
  | "template"
  | "no-machines"
  | "machine-gone"
  | "unable"
  | "no-leader"
  | "unknown-leader"
  | "in-memory"
  | "waits"
  | "moves"
  | "agent-drops"
  | "unreported"
  | "stale-heartbeat"
  | "systemd"
  /** Why systemd did not start it, from the journal of a simulated machine. */
  | "cause"
  /** A required unit that isn't active. */
  | "dependency"
  | "runs"
  | "unordered-globals";

/** Whether one machine can run the unit, and why not. */
export interface MachineExplanation {
  readonly machine: string;
  readonly address: string;
  /** Number of units on the machine in the engine's view. */
  readonly units: number;
  readonly verdict: "able" | "unable" | "replaces";
  /** The first requirement that isn't met, in fleet's words, or "". */
  readonly reason: string;
  /** All units on the machine that conflict with it, not only the one in the reason. */
  readonly conflicts: readonly string[];
  /** Units on the machine that it would replace, or that would replace it. */
  readonly replaces: readonly string[];
  /**
   * Units on the machine because of which its agent drops this one. Of two conflicting units it
   * keeps the alphabetically first.
   */
  readonly droppedFor: readonly string[];
}

/** A unit with a valid record. */
type Unit = AgentUnit;

/** Explains one unit of a fleet. */
export function explainUnit(picture: FleetPicture, name: string): UnitExplanation {
  const pictured = picture.units.find((unit) => unit.name === name);
  const units = picture.units
    .flatMap(sound)
    .sort((left, right) => (left.name < right.name ? -1 : 1));
  const unit = units.find((one) => one.name === name);
  if (unit === undefined) {
    const reasons = [pictured === undefined ? unknownUnit(name) : defectReason(pictured)];
    const { targetState: desired = "", machine = "" } = pictured ?? {};
    return { unit: name, global: false, desired, machine, reasons, machines: [] };
  }
  const { global } = unit.requirements;
  const machines = picture.machines
    .toSorted((left, right) => (left.id < right.id ? -1 : 1))
    .map((machine) => explainMachine(units, unit, machine));
  const reports = pictured?.reports ?? [];
  const at = global ? "" : (unit.machine ?? "");
  const reasons = [
    ...recordReasons(unit),
    ...(isInMemory(picture.engine) ? [IN_MEMORY] : []),
    ...(global ? globalReasons(units, machines) : placeReasons(picture, unit, machines, pictured)),
    ...reports.map(
      ({ reporter, load, active, sub }): Reason => ({
        code: "systemd",
        text: `systemd on ${short(reporter)} reports ${load}, ${active} (${sub})`,
      }),
    ),
  ];
  return { unit: name, global, desired: unit.targetState, machine: at, reasons, machines };
}

const IN_MEMORY: Reason = {
  code: "in-memory",
  text: "the engine keeps the registry in memory (enable_grpc), so etcd may be out of date; ask fleet's API instead",
};

function isInMemory(engine: FleetPicture["engine"]): boolean {
  return engine.known && engine.grpc;
}

function sound({ name, defect, file, targetState, machine }: PicturedUnit): Unit[] {
  if (defect !== null || file === null) return [];
  const demanded: Requirements = requirements(name, file);
  const at = machine === "" ? null : machine;
  return [{ name, hash: file.hash, targetState, machine: at, requirements: demanded }];
}

function unknownUnit(name: string): Reason {
  return { code: "unknown", text: `there is no unit ${name} in the registry` };
}

function defectReason({ name, defect, targetState }: PicturedUnit): Reason {
  switch (defect) {
    case "no-object":
      return {
        code: "no-object",
        text: `only a directory is left of ${name}, for example from a heartbeat after the unit was destroyed`,
      };
    case "no-file":
      return {
        code: "no-file",
        text: `the registry has no readable file for ${name}, so engine and agents ignore the unit`,
      };
    case "unknown-state":
      return {
        code: "unknown-state",
        text: `fleet doesn't know the target state ${quote(toBytes(targetState))}: the unit is missing from lists, and the API cannot change or destroy it; correct target-state in etcd`,
      };
    default:
      return {
        code: "unreadable",
        text: "the API returns an internal error for it: its target state is invalid, or its file is missing; use --etcd to see which",
      };
  }
}

function recordReasons({ name, targetState }: Unit): Reason[] {
  const reasons: Reason[] = [];
  if (targetState === "inactive") {
    reasons.push({ code: "inactive", text: "target state inactive: it is not supposed to run" });
  }
  if (targetState === "") {
    reasons.push({
      code: "no-target-state",
      text: "no target state, because its creation was interrupted: the engine schedules it, but agents don't start it",
    });
  }
  if (targetState !== "inactive" && unitNameInfo(name)?.isTemplate === true) {
    reasons.push({
      code: "template",
      text: "a template, which systemd cannot load: the agent stops there and skips later units",
    });
  }
  return reasons;
}

function placeReasons(
  { machines: live, engine }: FleetPicture,
  unit: Unit,
  machines: readonly MachineExplanation[],
  pictured: PicturedUnit | undefined,
): Reason[] {
  const reasons: Reason[] = [];
  const engineReasons = (): void => {
    if (!engine.known) {
      reasons.push({
        code: "unknown-leader",
        text: "the API doesn't show whether an engine leads; use --etcd",
      });
    } else if (engine.machine === null) {
      reasons.push({ code: "no-leader", text: "no engine leads: nothing is scheduled" });
    } else if (!live.some(({ id }) => id === engine.machine)) {
      reasons.push({
        code: "no-leader",
        text: `the engine's lease belongs to ${short(engine.machine)}, whose presence has expired${engine.grpc ? "; with gRPC it lasts for days, and no other engine leads until that machine is back" : ""}`,
      });
    }
  };
  if (unit.machine === null) {
    if (unit.targetState === "inactive") return [];
    if (machines.length === 0) {
      reasons.push({ code: "no-machines", text: "no machine is registered" });
      return reasons;
    }
    const able = machines.filter(({ verdict }) => verdict !== "unable");
    const [first] = able.toSorted((left, right) => left.units - right.units);
    engineReasons();
    reasons.push(
      first === undefined
        ? { code: "unable", text: `no machine of ${machines.length} can run it` }
        : {
            code: "waits",
            text: `it waits for the engine's next pass, which should choose ${short(first.machine)}`,
          },
    );
    return reasons;
  }
  const here = machines.find(({ machine }) => machine === unit.machine);
  if (here === undefined) {
    engineReasons();
    reasons.push({
      code: "machine-gone",
      text: `it is scheduled to ${short(unit.machine)}, whose presence has expired: the engine's next pass unschedules it`,
    });
    return reasons;
  }
  if (unit.targetState === "inactive" || here.verdict !== "able") {
    engineReasons();
    reasons.push({
      code: "moves",
      text: `the engine's next pass takes it off ${short(unit.machine)}: ${here.reason || "target state inactive"}`,
    });
  } else {
    reasons.push({
      code: "runs",
      text: `it is scheduled to ${short(unit.machine)}, which can run it`,
    });
  }
  if (here.droppedFor.length > 0) {
    reasons.push({
      code: "agent-drops",
      text: `the agent there drops it for ${here.droppedFor.join(", ")}, which conflicts and comes first by name`,
    });
  }
  // Only the engine then knows which machines load the unit and send heartbeats.
  if (isInMemory(engine)) return reasons;
  if (pictured?.reports.some(({ reporter }) => reporter === unit.machine) !== true) {
    reasons.push({
      code: "unreported",
      text: "its machine has not reported a state: the agent has not loaded it, or fails at an earlier unit in each pass",
    });
  }
  if (unit.targetState === "launched" && pictured?.launched !== true) {
    reasons.push({
      code: "stale-heartbeat",
      text: "its machine sends no heartbeat for it: the agent has not started it, or the last heartbeat has expired",
    });
  }
  return reasons;
}

function globalReasons(units: readonly Unit[], machines: readonly MachineExplanation[]): Reason[] {
  const reasons: Reason[] = [];
  if (machines.length === 0)
    reasons.push({ code: "no-machines", text: "no machine is registered" });
  const runs = machines.filter(({ verdict }) => verdict === "able").length;
  if (machines.length > 0) {
    const code = runs === 0 ? "unable" : "runs";
    const text = `a global unit: the agents of ${runs} of ${machines.length} machines run it, without the engine`;
    reasons.push({ code, text });
  }
  const globals = units.filter(({ requirements: { global } }) => global);
  if (globals.some((left) => globals.some((right) => conflict(left, right)))) {
    reasons.push({
      code: "unordered-globals",
      text: "global units conflict with each other: agents keep the alphabetically first one, the engine assumes whichever its map returns first",
    });
  }
  return reasons;
}

function explainMachine(
  units: readonly Unit[],
  unit: Unit,
  machine: PicturedMachine,
): MachineExplanation {
  const placed = placedOn(units, machine);
  const here = unit.machine === machine.id;
  const { global, metadata } = unit.requirements;
  const others = placed.filter(({ name }) => name !== unit.name);
  const droppedFor = global || here ? agentConflicts(units, unit, machine) : [];
  const about = {
    machine: machine.id,
    address: machine.publicIp,
    units: placed.length,
    conflicts: others.filter((other) => conflict(unit, other)).map(({ name }) => name),
    replaces: others.filter((other) => replacesOneWay(unit, other)).map(({ name }) => name),
    droppedFor,
  };
  if (global) {
    // The engine doesn't schedule global units.
    if (!hasMetadata(machine, metadata)) {
      return { ...about, verdict: "unable", reason: METADATA_REASON };
    }
    if (droppedFor.length > 0) {
      return { ...about, verdict: "unable", reason: "dropped by the agent" };
    }
    return { ...about, verdict: "able", reason: "" };
  }
  const verdict = ableToRun(unit, machine, placed);
  if (verdict.action === "schedule") return { ...about, verdict: "able", reason: "" };
  const [reason = ""] = verdict.reasons;
  const how = verdict.action === "reschedule" ? "replaces" : "unable";
  return { ...about, verdict: how, reason };
}

/** The units on a machine in the engine's view: its active jobs, then the matching global units. */
function placedOn(units: readonly Unit[], machine: PicturedMachine): Unit[] {
  const placed = units.filter(
    ({ machine: at, targetState, requirements: { global } }) =>
      !global && at === machine.id && targetState !== "inactive",
  );
  for (const unit of units) {
    if (!unit.requirements.global || !hasMetadata(machine, unit.requirements.metadata)) continue;
    if (!placed.some((other) => conflict(unit, other))) placed.push(unit);
  }
  return placed;
}

/** The units because of which the machine's agent drops this one. */
function agentConflicts(units: readonly Unit[], unit: Unit, machine: PicturedMachine): string[] {
  const kept = desiredUnits(machine, units);
  if (kept.some(({ name }) => name === unit.name)) return [];
  return kept.filter((other) => conflict(unit, other)).map(({ name }) => name);
}

function short(machine: string): string {
  return `${machine.slice(0, 8)}...`;
}
