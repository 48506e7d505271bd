/** Trials of requests: each statement that a step causes is interrupted or delayed in turn. `docs/internals/trials.md` has the design. */
export { runTrials } from "./run.js";
