/**
 * Scenario files: a cluster, what happens to it, and what you expect to see. `loadScenario` reads a YAML
 * file and returns either a `Scenario`, in which all names and defaults are resolved, or diagnostics with
 * their positions.
 *
 * ```ts
 * const parsed = parseScenario(text, { file: "cluster.yaml" });
 * if (parsed.ok) console.log(parsed.value.hosts.length);
 * else for (const diagnostic of parsed.diagnostics) console.error(formatDiagnostic(diagnostic));
 * ```
 *
 * Log headers contain the resolved scenario; `scenarioFromJson` reads it from there.
 */

export type {
  Action,
  PolicyChange,
  RolloutPolicy,
  SystemctlVerb,
  TimelineEntry,
} from "./action.js";
export {
  BUGS,
  type BugName,
  electionDefaults,
  type FleetProfile,
  isAtLeast,
  NO_SAFEGUARDS,
  SAFEGUARDS,
  type SafeguardName,
  type Safeguards,
} from "./catalogue.js";
export type { ContainersSpec, ImageSpec, UsersSpec } from "./containers.js";
export { coreRules } from "./core-policy.js";
export { readDate, YEARS } from "./date.js";
export type { Expectation, ExpectationKind, MeasureKind, Moment } from "./expectation.js";
export type { FaultAllowance, FaultBudget } from "./fault-budget.js";
export {
  type Aim,
  type Fault,
  type FaultKind,
  type FaultPlan,
  faultPlan,
  isAimed,
  isUnitGlob,
  NO_FAULTS,
  type Span,
} from "./fault-plan.js";
export { faultPlanFromJson, scenarioFromJson } from "./from-json.js";
export type { ReadFile } from "./include.js";
export { nearest } from "./issues.js";
export { loadScenario, readBeside, readText, unreadable } from "./load.js";
export { lockGroups } from "./lock-groups.js";
export { mergeCloudConfig } from "./merge-cloud-config.js";
export { type ParseOptions, parseScenario } from "./parse.js";
export { parseFaultPlan } from "./parse-plan.js";
export { type PolicyFile, type PolicyTimes, parsePolicyFile } from "./policy-file.js";
export {
  DURATION_MAX,
  type QuantityReader,
  readCount,
  readCountSpan,
  readDrift,
  readDuration,
  readRate,
  readShare,
  readSize,
  readSpan,
  writeDuration,
} from "./quantity.js";
export { updateGroupOf } from "./resolve-update.js";
export {
  type ClientSpec,
  type ClockSpec,
  type Counterfactual,
  counterfactual,
  type Defect,
  type DiscoverySpec,
  type DiskSpec,
  defectsOf,
  type EtcdSpec,
  type FaultSource,
  type FleetSpec,
  type HostSpec,
  type LinkSpec,
  linkBetween,
  type NetworkSpec,
  nodeName,
  type ProbeSpec,
  type ProcessSpec,
  type Release,
  SCENARIO_VERSION,
  type Scenario,
  type Source,
  START,
  serviceNodes,
  type UnitSpec,
  variantOf,
} from "./scenario.js";
export type { Setting, SettingDraw } from "./setting-draw.js";
export { drawFrom, settle } from "./settle.js";
export { zoneTable } from "./time-zone.js";
export {
  type UpdateChecks,
  type UpdateSpec,
  updateGroups,
} from "./update-spec.js";
