/** The drills of an upgrade: the client replaces the servers' version, and judges what still works. */
export { Deploy } from "./run.js";
