import type { Micros } from "../../../core/kernel/index.js";
import type { ServerState } from "../../../core/operate/update-server/index.js";
import { DataFolder } from "../store/folder.js";
import { recover } from "../store/recover.js";

/** Reads the state of a service, which may be running, and the time of its last record. Null if there is none. @throws DataProblem */
export function readServiceState(
  path: string,
): { readonly state: ServerState; readonly at: Micros } | null {
  return recover(new DataFolder(path));
}
