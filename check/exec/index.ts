/**
 * `orrery check --exec COMMAND`: copies of any program against a served cluster, in real time.
 *
 *     copy (a process group) ──▶ its own ports (line.ts) ──▶ the members' ports (serve/cluster)
 *       └─ lines on standard output ──▶ facts of the run ──▶ properties
 */
export { NothingChecked, RealTimeRunner } from "./runner.js";
