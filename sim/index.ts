/**
 * `orrery/sim` simulates clusters: it reads scenarios, injects faults and checks what happens. A run
 * depends only on its scenario, seed and fault plan, so every result can be reproduced.
 *
 * ```ts
 * import { judge, loadScenario } from "orrery/sim";
 *
 * const scenario = loadScenario("cluster.yaml");
 * if (!scenario.ok) throw new Error(scenario.diagnostics[0]?.found);
 * const verdict = judge({ scenario: scenario.value, seed: 42 });
 * if (verdict.failed) console.log(verdict.broken);
 * ```
 *
 * `createSimulation` returns a run that you can advance step by step.
 *
 * docs/reference/library.md lists the stable exports. The build marks all others as internal.
 *
 * @module orrery/sim
 */
import { TRIALS } from "../core/checks/selfcheck/trials/index.js";
import { provideTrials } from "./simulation/index.js";

provideTrials(TRIALS);

export { EventQueue } from "./agenda/index.js";
export {
  Atlas,
  drawFaultPlan,
  drawFrom,
  FaultLimiter,
  faultFlag,
  keepFaults,
  minorityOf,
  type Outage,
  outageOf,
  readFaultIds,
  type ShrinkOptions,
  type Shrunk,
  type StillFails,
  shrinkFaultPlan,
  writeFault,
  writeFaultIds,
  writeFaultPlan,
} from "./faults/index.js";
export {
  formatFinding,
  isLintCode,
  kindOf,
  LINT_CODES,
  LINT_KINDS,
  type LintCode,
  type LintFinding,
  type LintKind,
  type LintOptions,
  lintText,
} from "./lint/index.js";
export {
  type Digest,
  digestsOf,
  type Failures,
  FINDABLE,
  type Findable,
  type ForecastOptions,
  type Found,
  findFastest,
  forecastRollout,
  HORIZON,
  type HostWait,
  type PlannedFamily,
  type PlannedGroup,
  type PlannedHost,
  type PlannedRollout,
  type PlannedSpan,
  type PlannedTimes,
  PlanRunner,
  /** @deprecated Use `PlanRunner`. */
  PlanRunner as Futures,
  planRollout,
  type Questions,
  type RebootPolicy,
  type RolloutPlan,
  type RolloutRequest,
  type SampledRollout as Future,
  TIME_MAX,
  withValues,
} from "./plan/index.js";
export {
  allocateYoung,
  createSimulation,
  type JudgeOptions,
  judge,
  keepHeapSmall,
  type RunEnd,
  type RunOrigin,
  type RunVerdict,
  runHeader,
  runToEnd,
} from "./runs/index.js";
export {
  type Action,
  type Aim,
  BUGS,
  type BugName,
  type ClientSpec,
  type ClockSpec,
  type Counterfactual,
  counterfactual,
  type Defect,
  type DiscoverySpec,
  type DiskSpec,
  DURATION_MAX,
  type EtcdSpec,
  type Expectation,
  type ExpectationKind,
  electionDefaults,
  type Fault,
  type FaultAllowance,
  type FaultBudget,
  type FaultKind,
  type FaultPlan,
  type FaultSource,
  type FleetProfile,
  type FleetSpec,
  faultPlan,
  faultPlanFromJson,
  type GroupPolicySpec as RolloutPolicy,
  type HostSpec,
  isAtLeast,
  type LinkSpec,
  linkBetween,
  loadScenario,
  type MeasureKind,
  type Moment,
  type NetworkSpec,
  NO_FAULTS,
  NO_SAFEGUARDS,
  nearest,
  nodeName,
  type ParseOptions,
  type PlanSetting,
  type PolicyChange,
  type PolicyFile,
  type PolicyTimes,
  type ProbeSpec,
  type ProcessSpec,
  parseFaultPlan,
  parsePolicyFile,
  parseScenario,
  type QuantityReader,
  type ReadFile,
  type Release,
  readBeside,
  readCount,
  readCountSpan,
  readDrift,
  readDuration,
  readRate,
  readShare,
  readSize,
  readSpan,
  readText,
  SAFEGUARDS,
  type SafeguardName,
  type Safeguards,
  SCENARIO_VERSION,
  type Scenario,
  type Setting,
  type SettingDraw,
  type Source,
  type Span,
  type SystemctlVerb,
  scenarioFromJson,
  serviceNodes,
  settle,
  type TimelineEntry,
  type UnitSpec,
  type UpdateChecks,
  type UpdateSpec,
  unreadable,
  variantOf,
  writeDuration,
} from "./scenario/index.js";
export {
  CHECKPOINT_INTERVAL,
  type Intervention,
  interventionFromJson,
  loadPlugins,
  type RunObserver,
  type RunSummary,
  Simulation,
  type SimulationOptions,
  withPlugins,
} from "./simulation/index.js";
export { type Measurement, showValue } from "./verdict/index.js";
export { Clock, type LinkDisturbance, type LinkModel, LOST, Network } from "./world/index.js";
