import type { LogRecord } from "../../../core/kernel/index.js";
import type { V2Request } from "../../../core/models/etcd/index.js";
import { isChange, isWrite } from "./ports.js";

/** Keys that every fleetd writes again and again: presence, leadership, heartbeats and the states of units. */
const UPKEEP =
  /\/(machines\/[^/]+\/object|lease\/engine-leader|engine\/version|job-state|states?\/[^/]+(\/[^/]+)?)$/;

/** True if a request changes what runs where, and does not only keep fleet alive. */
export function changesSchedule(request: V2Request): boolean {
  return isWrite(request) && !UPKEEP.test(request.key);
}

/** True for the records of a cluster in which nothing happens: timers, reads, upkeep and their replies. */
export function isRoutine({ type, kind, data }: LogRecord): boolean {
  if (type === "fact" || !kind.startsWith("fleet.") || kind === "fleet.unit-changed") return false;
  if (kind === "fleet.etcd-call") return !changesSchedule(Object(data).request);
  return kind !== "fleet.systemd-call" || !isChange(Object(data).request);
}
