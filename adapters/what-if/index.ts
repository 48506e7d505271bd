/**
 * Finds out what would have prevented a problem, by running its scenario again with one thing changed at a time.
 *
 *     const tried = tryOthers(timeline, "run.orlog", problem, { time: 30 * SECOND });
 *     if (tried.ok) for (const { name, verdict } of tried.value.outcomes) console.log(name, verdict);
 */
export type { Certainty } from "./certainty.js";
export { sameProblems } from "./execute.js";
export { runOthers, type WhatIfOptions } from "./other-runs.js";
export { type Outcome, tryOthers, type WhatIf } from "./outcomes.js";
