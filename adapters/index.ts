/**
 * `orrery/adapters` reads log files:
 *
 * ```ts
 * import { openLog } from "orrery/adapters";
 *
 * const log = openLog("run.orlog");
 * if (!log.ok) throw new Error(log.diagnostics[0]?.found);
 * for (const { host, at, kind } of log.value.records()) {
 *   if (kind === "raft.became-leader") console.log(`${host} leads from ${at} µs on`);
 * }
 * log.value.close();
 * ```
 *
 * @module orrery/adapters
 */

export { LogReader, type LogStatus, openLog } from "./files/orlog/index.js";
