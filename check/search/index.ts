/**
 * The search: `runCheck` goes through the phases of a check, which ask `sim/runs` for runs and shrink what fails. Begin with
 * `phases/table.ts`.
 */

export { type CheckResult, runCheck } from "./check.js";
export { acceptedDrillOf, isBlocked } from "./phases/deploy.js";
export { harmIn } from "./phases/drill-warnings.js";
export type { Drill } from "./phases/drills.js";
export type { EarlierFailure } from "./phases/earlier.js";
export { mayAuditEarly, withAuditAt } from "./phases/early-audit.js";
export { loadWithFittingEngines, withNative, withNativeAddons } from "./phases/engines.js";
export { changesFiles, scenarioOfFailure, withFileSystems } from "./phases/file-systems.js";
export {
  type CheckFinding,
  entriesOf,
  mainFailureOf,
  plainNameOf,
  toldFailures,
  withoutLevel,
} from "./phases/findings.js";
export type { Exploration } from "./phases/first-run.js";
export { afterFirstRun, explore } from "./phases/first-run.js";
export { investigate } from "./phases/investigate.js";
export { hasSlowSeeds } from "./phases/operator-drills.js";
export type { Remedy } from "./phases/remedies.js";
export { type Repetition, repetitionOf, withChoices } from "./phases/repetition.js";
export { writeScenario } from "./phases/scenario-text.js";
export type { ShrunkFailure } from "./phases/shrink.js";
export type { ScenarioSource, ShrunkScenario } from "./phases/shrink-scenario.js";
export type { CheckLimits, CheckRow, Runners, Trials } from "./phases/state.js";
export {
  faultsFor,
  kindsFor,
  SWEPT_KINDS,
  type Sweep,
  type SweptKind,
  sweepsToEnd,
} from "./phases/sweep/index.js";
export { withDoubts } from "./phases/trials.js";
export { runSeeds } from "./seeds.js";
export {
  SUITE_SHRINK_MS,
  type SuiteRow,
  situationsIn,
  suiteResultOf,
} from "./suite.js";
export { Tally } from "./tally.js";
