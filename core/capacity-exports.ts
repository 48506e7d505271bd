/**
 * The namespace `capacity` of `orrery/core`: what fits on the hosts of a cluster. It leaves out what only the commands need.
 *
 * @module
 */
export {
  type Amounts,
  type CapacityForecast,
  type CapacityQuestion,
  Cluster,
  capacityForecast,
  type DisruptionBudget,
  type Domain,
  type DomainLosses,
  type Doubt,
  type Fewest,
  type Fit,
  type FitLimit,
  type HostUse,
  type Inventory,
  type InventoryHost,
  type Lack,
  type Loss,
  lossesOf,
  type Manifest,
  type Move,
  PACKINGS,
  type Packing,
  type PlacementRules,
  type Pod,
  PUBLISHED_MODE,
  packAsPublished,
  type Resource,
  type Rolling,
  type Stranded,
  type Taint,
  type Toleration,
  type Unplaced,
} from "./operate/capacity/index.js";
