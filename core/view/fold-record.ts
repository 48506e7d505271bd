import type { LogRecord } from "../kernel/index.js";

/** The fields of a record on which views depend. */
export type FoldRecord = Pick<LogRecord, "seq" | "at" | "host" | "type" | "kind" | "data">;
