import { isButane } from "../../../core/models/butane/index.js";
import { isIgnition, isOldIgnition } from "../../../core/models/ignition/index.js";

export type Format = "butane" | "ignition";

/** Returns the format of user data that is for Ignition; null for all other. */
export function ignitionFormat(text: string): Format | null {
  if (isIgnition(text)) return isOldIgnition(text) ? null : "ignition";
  return isButane(text) ? "butane" : null;
}
