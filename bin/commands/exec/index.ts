/**
 * `orrery check --exec COMMAND`: copies of any program against a served cluster, in real time.
 *
 *     copy (a process group) ──▶ its own ports (line.ts) ──▶ the members' ports (../serve)
 *       └─ lines on standard output ──▶ facts of the run ──▶ properties
 */
export { checkCommandLine } from "./exec.js";
