/** What `orrery plan` answers, as plain data for reports, pages and other programs. */
export type { Downtime } from "./downtime.js";
export {
  type Aftermath,
  type Assumption,
  type Curve,
  type Example,
  type ExampleHarm,
  type ImpliedDriver,
  isWithin,
  type Limit,
  type LimitResult,
  type PlannedWait,
  type PlanVerdict,
  type Quorum,
  type Range,
  type RolloutForecast,
  type Rule,
  rangeOf,
  type Trouble,
  type TroubledPod,
  type WithoutRule,
} from "./forecast.js";
