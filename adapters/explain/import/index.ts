/** Reads the logs of real hosts, such as journals and the logs of etcd, into facts of the simulator's kinds. */

export { journalEntry, looksLikeLog, readLogger } from "./containers/index.js";
export { FileReader } from "./file-reader.js";
export { type HostLog, hasTime, type Timed } from "./host-log.js";
export type { ReadOptions } from "./import.js";
export { importLogs } from "./import.js";
export { LINE_RECORDS_MAX, withLines } from "./line-records.js";
export { matchersOf } from "./matcher.js";
export { mergeLines, type SettledLogs } from "./merge.js";
export { readTables } from "./message-tables.js";
export { type Counted, countPatterns } from "./patterns.js";
export { withError } from "./programs/said.js";
export type { Imported, ImportOrigin, Skipped } from "./records.js";
export { redacted } from "./redact.js";
export { continuationMask, environmentMask } from "./secrets.js";
export { type Name, packingOf, scanLines, sourcesAt, TooLarge, Unpacker } from "./sources/index.js";
