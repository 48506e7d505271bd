/**
 * What fits on the hosts of a cluster.
 *
 *     const question = { fit: { cpu: 2_000 }, lose: ["zone"], down: 2, packing: "best-fit", seed: 1 } as const;
 *     const { fit, losses, rolling } = capacityForecast(inventory, question);
 *
 * Pods are placed on a `Space`, which knows what is free and can undo. A `Ranking` keeps the scores of all hosts for one kind of
 * pods, and the packings (`fits.ts`, `fragmentation.ts`) say how well a host suits a pod.
 */
export { capacityForecast } from "./capacity-forecast.js";
export { Cluster } from "./cluster.js";
export { findNodes, unpricedTypes } from "./find/index.js";
export {
  type CapacityForecast,
  type CapacityLimit,
  type CapacityQuestion,
  type Domain,
  type DomainLosses,
  type Fit,
  type HostUse,
  type JudgedLimit,
  type Loss,
  PACKINGS,
  type Packing,
  type Rolling,
  type Unplaced,
} from "./forecast.js";
export type { FoundNodes, Price, PriceList } from "./found.js";
export { hostsMatching, poolName } from "./groups.js";
export {
  growthForecast,
  HISTORY_DAYS_MIN,
  poolNames,
  type Sample,
  trendOf,
} from "./growth/index.js";
export type {
  Amounts,
  Disruption,
  DisruptionBudget,
  Doubt,
  Inventory,
  InventoryHost,
  Manifest,
  PlacementRules,
  Pod,
  Resource,
  StartRisk,
} from "./inventory.js";
export { doubtAboutFit, judgeLimit, judgeRoom } from "./limits.js";
export { lossesOf } from "./losses.js";
export { withFixedPools } from "./resize.js";
export { unsizedPods } from "./sizes.js";
export {
  type GrowingPool,
  type Growth,
  type GrowthQuestion,
  type GrowthRate,
  PERIOD_MONTHS,
} from "./timeline.js";
