import type { Micros } from "../../../core/kernel/index.js";
import { parseSpan } from "../../../core/models/systemd/index.js";
import type { UnitStatus } from "../../../core/operate/status/index.js";
import { type Look, settingsOf } from "./look.js";

/** The properties of a unit, by their names. */
export type Unit = ReadonlyMap<string, string>;

export const UNIT_PROPERTIES: string = [
  "Id",
  "LoadState",
  "UnitFileState",
  "WantedBy",
  "ConditionResult",
  "ConditionTimestampMonotonic",
  "ActiveState",
  "SubState",
  "Result",
  "StatusText",
  "NRestarts",
  "Restart",
  "RestartUSec",
  "LastTriggerUSecMonotonic",
  "ActiveExitTimestampMonotonic",
  "InactiveExitTimestampMonotonic",
  "ExecMainStartTimestampMonotonic",
  "ExecStartPre",
  "RestartSteps",
].join(",");

/** The unit of `guard/`, which stays active once it has run. */
export const GUARD_UNIT = "orrery-guard.service";

/** The units that exist on the host, by name. */
export function unitsOf(look: Look, part: string): ReadonlyMap<string, Unit> {
  const units = look.text(part).split(/\n\n+/).map(settingsOf);
  const found = units.filter((unit) => unit.has("Id") && unit.get("LoadState") !== "not-found");
  return new Map(found.map((unit) => [unit.get("Id") ?? "", unit]));
}

/** Whether a unit runs, has failed, or is meant to run. */
export const isInUse = (unit: Unit): boolean =>
  unit.get("ActiveState") !== "inactive" ||
  /^enabled/.test(unit.get("UnitFileState") ?? "") ||
  Number(unit.get("ActiveExitTimestampMonotonic")) > 0;

/** A time as `systemctl show` prints it; null for none. */
export function spanOf(unit: Unit, property: string): Micros | null {
  const span = parseSpan(unit.get(property) ?? "");
  return typeof span === "number" && Number.isSafeInteger(span) ? span : null;
}

/**
 * When the last start began; 0 if that is unknown. From systemd 254 on, which has `RestartSteps=`, a unit counts as starting
 * while it waits, so only the start of its main process tells.
 */
function restartedAt(unit: Unit): number {
  const steps = unit.get("RestartSteps");
  if (steps === undefined) return Number(unit.get("InactiveExitTimestampMonotonic"));
  const isPlain = steps === "0" && !unit.get("ExecStartPre");
  return isPlain ? Number(unit.get("ExecMainStartTimestampMonotonic")) : 0;
}

export function unitStatus(unit: Unit): UnitStatus {
  const text = (property: string) => unit.get(property) ?? "";
  const restarts = Number(text("NRestarts")) || 0;
  const restartDelay = ["", "no"].includes(text("Restart")) ? null : spanOf(unit, "RestartUSec");
  const ended = Number(text("ActiveExitTimestampMonotonic"));
  const restartTook = restartedAt(unit) - ended;
  const hasRestarted = restarts > 0 && ended > 0 && !text("SubState").startsWith("auto-restart");
  return {
    name: text("Id"),
    active: text("ActiveState"),
    sub: text("SubState"),
    result: text("Result"),
    restarts,
    ...(restartDelay !== null && { restartDelay }),
    ...(hasRestarted && restartTook > 0 && { restartTook }),
  };
}
