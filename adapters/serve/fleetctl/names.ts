import { posix } from "node:path";
import {
  recognizedUnitType,
  requirements,
  type UnitFile,
  withServiceSuffix,
} from "../../../core/models/fleet/index.js";

/** The unit name in a user's argument: without directories, and with `.service` if it has no type. */
export function unitName(argument: string): string {
  return withType(posix.basename(argument));
}

/** Appends `.service` to an argument without a unit type. */
export function withType(argument: string): string {
  return recognizedUnitType(argument) ? argument : withServiceSuffix(argument);
}

/** Whether a unit file is global. Like fleetctl, this doesn't expand specifiers. */
export function isGlobalFile(file: UnitFile): boolean {
  return requirements("", file).global;
}
