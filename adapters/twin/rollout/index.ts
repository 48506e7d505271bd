/**
 * Runs the rollout controller on the real hosts of `adapters/twin/steps`, and connects it to the web interface.
 *
 *     runRollout({ hosts, nodes: null, machine: rolloutDriver, config, recorder, clock, requests: NEVER }).subscribe(console.log);
 */
export { type RunningDriver, rolloutSource } from "./page-source.js";
export { ROLLOUT_PROGRAM, runRollout } from "./run.js";
export { Stalls } from "./stalls.js";
export { endNotice, errorNotice, type Notice, postNotice, stallNotice } from "./webhook.js";
