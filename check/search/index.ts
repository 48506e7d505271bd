/**
 * The search. `runSearch` goes through the phases that it is given, and knows no kind of subject. This folder also has the phases that
 * all kinds share: kept failures, seeds and shrinking. Begin with `run.ts`, and see `check/subjects/table.ts` for who uses which.
 */
export { Accepted, type Cover } from "./accepted.js";
export {
  entriesOf,
  eventOf,
  type Finding,
  findingOfRun,
  mainFailureOf,
  namesOfWarning,
  openFailures,
  plainNameOf,
  withoutLevel,
} from "./findings.js";
export { unlessAborted } from "./interruption.js";
export { type Repeater, repeatKept } from "./kept.js";
export { unlessLimited } from "./limited.js";
export {
  type Phase,
  type PhaseOutcome,
  runSearch,
  type SearchPlan,
  type SearchResult,
} from "./run.js";
export {
  type KeptFailure,
  type Repetition,
  type Runners,
  Search,
  type SearchLimits,
  type SearchRow,
} from "./search.js";
export { type SeedHooks, SeedPhases } from "./seed-phases.js";
export { runSeeds, type SeedResult } from "./seeds.js";
export { investigate } from "./shrink/investigate.js";
export type { ScenarioSource, ShrunkScenario } from "./shrink/scenario.js";
export { writeScenario } from "./shrink/scenario-text.js";
export {
  type ShortFailure,
  type ShrinkLimits,
  type ShrinkShortcuts,
  type ShrunkFailure,
  singleFaultFailure,
  withShortRun,
} from "./shrink/shrink.js";
export { SUITE_SHRINK_MS, type SuiteRow, situationsIn, suiteResultOf } from "./suite.js";
export { Tally } from "./tally.js";
