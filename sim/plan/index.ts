/**
 * Rollouts of a release to the hosts of an inventory, many times over, without whole hosts.
 *
 * - `planRollout`: a plan from an inventory and a policy
 * - `PlanRunner`: executes a plan with the random numbers of a seed
 * - `forecastRollout`: the answer of many futures
 * - `ServiceForecaster`: the same for a group of a running update service, from its hosts as they are now
 */

export { FINDABLE, type Findable, type Found, findFastest, withValues } from "./find-fastest.js";
export { digestsOf, HORIZON } from "./forecast.js";
export { forecastRollout, usualFutures } from "./forecast-rollout.js";
export type { MeasuredSpan, MeasuredTimes } from "./measured.js";
export { isInPool, settingsOf as controllerOfPolicy } from "./plan-drains.js";
export { groupedHosts, planRollout, TIME_MAX } from "./plan-rollout.js";
export { PlanRunner } from "./plan-runner.js";
export type { RolloutRequest } from "./request.js";
export type { RolloutPlan } from "./rollout-plan.js";
export { ServiceForecaster } from "./service-forecaster.js";
export { isSureHang } from "./verdict.js";
