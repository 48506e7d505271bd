/**
 * The phases that only users' programs have: a first run, drills, the sweep, and the choice of an engine or a file system. Each is a
 * class or a function in `phases`, and leaves its mechanism to the other files. `check/subjects/table.ts` puts them in order.
 */
export { type Drill, whyNoDrills } from "./drills/drills.js";
export { hasSlowSeeds, untriedKills } from "./drills/operator-drills.js";
export { harmIn } from "./drills/warnings.js";
export { endingWhenKept, mayAuditEarly, withAuditAt } from "./early-audit.js";
export {
  findFitterEngine,
  loadWithFittingEngines,
  withNative,
  withNativeAddons,
} from "./engines.js";
export {
  changesFiles,
  comparedOnFileSystems,
  scenarioOfFailure,
  withFileSystems,
} from "./file-systems.js";
export {
  type CheckFinding,
  findingOfTrial,
  findingOfTrialRun,
  inReportOrder,
  toldFailures,
} from "./findings.js";
export { afterFirstRun, type Exploration, explore } from "./first-run.js";
export {
  isSearch,
  mayDrill,
  type NotRun,
  type ProgramLimits,
  type ProgramSearch,
} from "./limits.js";
export { DrillPhases, type DrillsRow } from "./phases/drill-phases.js";
export { type FirstRun, FirstRunPhase } from "./phases/first-run-phase.js";
export { RemedyPhase } from "./phases/remedy-phase.js";
export { seedHooksOf } from "./phases/seed-hooks.js";
export { SweepPhases } from "./phases/sweep-phases.js";
export type { Remedy } from "./remedies.js";
export { repetitionOf, WITH_CHOICES, withChoices } from "./repetition.js";
export {
  faultsFor,
  kindsFor,
  SWEPT_KINDS,
  type Sweep,
  type SweptKind,
  sweepsToEnd,
  whyNoSweep,
} from "./sweep/index.js";
