/**
 * The update service with its log as its database. `log/N.orlog` has every stimulus with its facts and its answer, and
 * `snapshots/N.gz` the state before the first of them. The state is the newest snapshot, stepped through the log from there.
 */
export { DataProblem, SERVICE_PROGRAM } from "./folder.js";
export { ServiceLogReader } from "./log-reader.js";
export { readServiceState, rederiverFor } from "./recover.js";
export { StoredService } from "./stored-service.js";
