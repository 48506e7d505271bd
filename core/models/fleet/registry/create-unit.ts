import type { V2Request } from "../../etcd/index.js";
import { FLEET_FIXES, type FleetProfile } from "../profile.js";
import { type UnitFile, unitText } from "../unit/index.js";
import { createUnitFile, writeJob, writeTargetState } from "./registry.js";

/**
 * The three writes of CreateUnit. Between them, other readers see a unit without a target state. If
 * unused unit files are removed, an existing file is written again, so that it counts as used.
 */
export function createUnit(
  prefix: string,
  unit: string,
  file: UnitFile,
  state = "inactive",
  profile: FleetProfile = "faithful",
): V2Request[] {
  const created = createUnitFile(prefix, file.hash, unitText(file));
  const { key, value } = created;
  const again = FLEET_FIXES[profile].collectsGarbage;
  return [
    again ? { op: "put", key, value } : created,
    writeJob(prefix, unit, file.hash),
    writeTargetState(prefix, unit, state),
  ];
}
