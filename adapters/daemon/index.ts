/**
 * Runs what `defineDaemon` describes as a real process: with UDP, timers, a synced file, the real etcd, and a log.
 *
 *     const daemon = await runDaemon(lease, { host: "a", peers: { a: "127.0.0.1:7101", b: "127.0.0.1:7102" }, folder: "data" });
 *     daemon.facts.subscribe(console.log);
 *
 * `machine.ts` is the pure part, which `orrery verify` runs again. `process.ts` carries out its effects.
 */
export { DaemonError } from "./error.js";
export type { DaemonCounts, DaemonEnding, RunningDaemon } from "./handle.js";
export { daemonMachine } from "./machine.js";
export type { RunDaemonOptions } from "./options.js";
export { interceptRuns, runDaemon } from "./run.js";
