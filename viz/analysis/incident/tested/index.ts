/**
 * Causes that were tested by running a scenario again. `adapters/explain/what-if` does the runs; this folder names the suspects in a log,
 * and makes a story agree with the result.
 */
export {
  type ChangedSetting,
  defectSuspect,
  type Suspect,
  settingSuspect,
  suspectOf,
} from "./suspects.js";
export { type CauseTest, type CauseTests, testLine, toldTest } from "./test.js";
export { blames, claimOf, reasonFor } from "./why-problem.js";
