/** The drills of an upgrade: the client replaces the servers' version, and judges what still works. `docs/reference/upgrades.md` has the rules. */
export { Deploy } from "./run.js";
