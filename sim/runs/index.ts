/**
 * Complete runs: one with `judge` or `runToEnd`, or many through a `Runner`. `check/search` chooses which runs to ask for.
 *
 *     check/search ── asks for runs ──▶ runners ──▶ judges ── verdicts ──▶ counts
 *
 * A subject is a scenario, perhaps with properties. A `Runner` is a `Pool` of threads, `THIS_THREAD` or an `Overlap`;
 * `check` has those for a queue and for real time.
 */

export { addTested, addWorkloads } from "./counts/add-tested.js";
export { ProgramCounter } from "./counts/count-programs.js";
export { Excuses } from "./counts/excuses.js";
export { LastWords } from "./counts/last-words.js";
export type { PodFix, ProgramDoubts, TestedOperators } from "./counts/tested.js";
export {
  type AssertionOutcome,
  type AssertionType,
  howEnded,
  isAudited,
  NOTHING_TESTED,
  type Tested,
  type TestedAssertion,
  type TestedCrashLoop,
  type TestedEnding,
  type TestedFault,
  type TestedHistories,
  type TestedInput,
  type TestedProgram,
  type TestedProperty,
  type TestedRequests,
} from "./counts/tested.js";
export type { TestedTransactions } from "./counts/transactions.js";
export { auditOfFact, factOfAudit } from "./judges/audit-fact.js";
export {
  type AuditAfterFaults,
  type AuditResult,
  aftermathIn,
  hasComeThrough,
  type IdleServer,
  type Lack,
  lacksNodeLines,
  limitIn,
  type NoLoss,
  outageIn,
  type PodRemarks,
  type Room,
  roomIn,
  type Survey,
  surveyIn,
  trialsIn,
  type Unavailable,
  type Unfit,
  unfitIn,
  type WritesAudit,
} from "./judges/audit-result.js";
export {
  ANSWERS_AGAIN,
  isOfAudit,
  SERVES_AGAIN,
  WORKS_WITHOUT_FAULTS,
} from "./judges/audits.js";
export {
  ANONYMOUS_VOLUME,
  CONTAINER_FOLDERS,
  containerLayerOf,
} from "./judges/container-folders.js";
export type { Evidence, KeptDisk, NumberedPoint, Probe } from "./judges/evidence.js";
export { keptPath } from "./judges/evidence.js";
export { groupSentence, type Unserved } from "./judges/failed-requests.js";
export type { TestEvent } from "./judges/go-tests.js";
export {
  JudgedRun,
  type JudgeOptions,
  judge,
  lacksIn,
  type RunEnd,
  type RunVerdict,
  type Strike,
  sameFailure,
  verdictOf,
  verdictOfCrash,
  withRecovery,
} from "./judges/judge.js";
export type { WriteFact } from "./judges/operator-writes.js";
export { PropertyMonitor } from "./judges/property-monitor.js";
export { Recovery, type RecoveryResult } from "./judges/recovery.js";
export { GATES_PASS, ROLLOUT_IS_DONE, whenRebooted } from "./judges/rollouts.js";
export { NONE_STAYS_DOWN } from "./judges/stays-down.js";
export { StoredKeys } from "./judges/stored-keys.js";
export { beginOfTest, type TestProperty, type TestRun, testAmong } from "./judges/test-run.js";
export { CallLost, type CallOutcome, WaitTimeout } from "./judges/test-waits.js";
export { runWatched, WatchedRun } from "./judges/watched-run.js";
export type { Aftermath, OutageCause } from "./properties/aftermath.js";
export { type Broken, brokenIn, isProperty, labelOf } from "./properties/broken.js";
export { namedProperty, PROPERTY_NAMES } from "./properties/named-properties.js";
export {
  Breach,
  evaluate,
  ofHistory,
  PROPERTY_KINDS,
  type Predicate,
  type Property,
  type PropertyKind,
  PropertyMistake,
  type PropertyOptions,
  propertiesOf,
  property,
  wordOf,
} from "./properties/property.js";
export {
  importProperties,
  importPropertySet,
  joinProperties,
  type PropertyModule,
  type PropertySet,
} from "./properties/property-module.js";
export {
  DEPLOY_DRILLS,
  type DeployRow,
  gistOf,
  NO_TRIALS,
  type RouteProgress,
  type RouteResult,
  type TrialFinding,
  type TrialRow,
  type TrialsResult,
} from "./properties/trial-results.js";
export {
  createSimulation,
  type RunOrigin,
  runHeader,
  runToEnd,
  simulateHosts,
} from "./run.js";
export { inOrder, type Job } from "./runners/in-order.js";
export { Overlap } from "./runners/overlap.js";
export { Pool } from "./runners/pool.js";
export { type Runner, type RunTask, type Subject, THIS_THREAD } from "./runners/runner.js";
export { impurityText } from "./runners/try-daemons.js";
export { hashOfBeginning, hashOfFacts, hasOwnCode } from "./runners/try-programs.js";
export {
  evidenceFromThread,
  verdictFromThread,
  type WholeRun,
  type WholeRunResult,
} from "./runners/whole-run.js";
