import type { ActionKey } from "../config/index.js";
import type { Dispatch, Unit } from "../state/index.js";

/** Requests the host action that the unit configures for an event (emergency_action). */
export function emergencyAction({ out }: Dispatch, unit: Unit, by: ActionKey): void {
  const action = unit.config.actions?.[by] ?? "none";
  if (action !== "none") out.effects.push({ kind: "host-action", action, unit: unit.name, by });
}
