/** Reads the logs of real hosts, such as journals and the logs of etcd, into facts of the simulator's kinds. */
export type { Entry } from "./entry.js";
export type { Finding, Findings, Message, Pass, Program, Said } from "./program.js";
