/**
 * Runs what `defineDaemon` describes as a real process: with UDP, timers, a synced file, the real etcd, and a log.
 *
 *     const daemon = await runDaemon(lease, { host: "a", peers: { a: "127.0.0.1:7101", b: "127.0.0.1:7102" }, folder: "data" });
 *     daemon.facts.subscribe(console.log);
 *
 * `machine.ts` is the pure part, which `orrery verify` runs again. `process.ts` carries out its effects.
 *
 * A datagram is JSON: `{"orrery":1,"program":"lease","from":"a","message":…}`. One of another form is dropped and counted, and so
 * is one that is not from the address and port of its sender, so copies cannot talk through NAT. All copies use IPv4, or all use
 * IPv6. A receiver that is silent for 3 s while messages wait gets them without pacing.
 *
 * `now` moves in steps of 1 ms. Timers use the monotonic clock, which may stand still while the machine is suspended. SIGHUP ends
 * the process, unlike in the simulator. A step is logged before its effects happen, so the log survives SIGKILL, but a power loss
 * may take its end.
 */
export { DaemonError } from "./error.js";
export type { DaemonCounts, DaemonEnding, RunningDaemon } from "./handle.js";
export { daemonMachine } from "./machine.js";
export type { RunDaemonOptions } from "./options.js";
export { interceptRuns, runDaemon } from "./run.js";
