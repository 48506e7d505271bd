/**
 * The update service with its log as its database. `log/N.orlog` has every stimulus with its facts and its answer, and
 * `snapshots/N.gz` the state before the first of them. The state is the newest snapshot, stepped through the log from there.
 * A `Storage` keeps these files: in a folder, or with the same bytes in PostgreSQL.
 */
export { SERVICE_PROGRAM } from "../../../core/view/index.js";
export { copyData } from "./copy.js";
export { DatabaseStorage } from "./database/storage.js";
export { FolderStorage } from "./folder-storage.js";
export { ServiceLogReader } from "./log-reader.js";
export { rederiverFor } from "./recover.js";
export { DataProblem, type Storage } from "./storage.js";
export { StoredService } from "./stored-service.js";
