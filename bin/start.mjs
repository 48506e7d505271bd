/** `npm start`: runs the first scenario with the current sources, and names the next command to try. */
import { makeProgram, node } from "./make.mjs";

const PROGRAM = "dist/bin/orrery.js";
const LOCK = "scenarios/programs/lock";

makeProgram();
// Skipping the heartbeats of quiet time halves the events.
const options = ["--quiet-time", "skip", "--brief", "--quiet"];
node(PROGRAM, "run", "first-light", ...options, "--out", "first-light.orlog", "--overwrite");
console.log(`
Next, let Orrery find the bug in a program that takes a lock in etcd:
node ${PROGRAM} check --program ${LOCK}/wrong.mjs --properties ${LOCK}/properties.mjs`);
