import type { Assignment, Values } from "../unitfile/index.js";

/** Actions on the host that a unit can request (parse_emergency_action). */
export const EMERGENCY_ACTIONS = [
  "none",
  "reboot",
  "reboot-force",
  "reboot-immediate",
  "poweroff",
  "poweroff-force",
  "poweroff-immediate",
  "exit",
  "exit-force",
] as const;

/** One of `EMERGENCY_ACTIONS`, as written in the unit file. */
export type EmergencyAction = (typeof EMERGENCY_ACTIONS)[number];

/** The settings that request an action, each for a different event. */
export const ACTION_KEYS = [
  "FailureAction",
  "SuccessAction",
  "StartLimitAction",
  "JobTimeoutAction",
] as const;

/** One of `ACTION_KEYS`. */
export type ActionKey = (typeof ACTION_KEYS)[number];

/** The action for each event. An absent event has none. */
export type EmergencyActions = Readonly<Partial<Record<ActionKey, EmergencyAction>>>;

/**
 * A unit requests that its host goes down. `reboot` and `poweroff` stop all units first. `-force`
 * kills every process and syncs the disks; `-immediate` loses unsynced data. `exit` powers the host
 * off.
 */
export interface HostAction {
  readonly kind: "host-action";
  readonly action: Exclude<EmergencyAction, "none">;
  readonly unit: string;
  readonly by: ActionKey;
}

/** Reads one of the action settings. Returns false if the setting is something else. */
export function readAction(
  unit: { actions?: EmergencyActions },
  at: Assignment,
  values: Values,
): boolean {
  const key = ACTION_KEYS.find((candidate) => candidate === at.key);
  if (key === undefined) return false;
  const before = unit.actions?.[key] ?? "none";
  unit.actions = { ...unit.actions, [key]: values.oneOf(at, EMERGENCY_ACTIONS, before) };
  return true;
}
