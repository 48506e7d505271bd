/**
 * Runs a scenario again with changes, to test the cause of a problem and to find out what would have prevented it.
 *
 *     const tests = testCauses(timeline, [problem], { events: 3_000_000, isStored: true });
 *     console.log(storyOf(timeline, problem, tests).sentence);
 *
 *     const tried = tryOthers(timeline, "run.orlog", problem, { time: 30 * SECOND });
 *     if (tried.ok) for (const { name, verdict } of tried.value.outcomes) console.log(name, verdict);
 */
export { testCauses } from "./causes.js";
export type { Certainty } from "./certainty.js";
export { remainsOf } from "./execute.js";
export { runOthers, type WhatIfOptions } from "./other-runs.js";
export { type Outcome, tryOthers, type WhatIf } from "./outcomes.js";
