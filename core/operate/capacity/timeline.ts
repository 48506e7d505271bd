import type { NodeType, PriceList } from "./found.js";

/** How fast the requests of a pool grow. */
export interface GrowthRate {
  /** By what they are multiplied in a month. At least 1. */
  readonly monthly: number;
  /** The length of the history that it was taken from. Absent if it was typed. */
  readonly historyDays?: number;
}

/** What `--growth` is asked. */
export interface GrowthQuestion {
  /** The rate of a pool, by its name and those of its node groups. */
  readonly rateOf: (names: readonly string[]) => GrowthRate;
  /** The length of a period. */
  readonly period: "month" | "quarter";
  /** Today's date, then the date on which each period ends. */
  readonly dates: readonly string[];
  /** Whether any pool may get nodes, and not only those of an autoscaler. */
  readonly buys: boolean;
}

export const PERIOD_MONTHS = { month: 1, quarter: 3 } as const;

/** A property that stops holding as the cluster grows. */
export interface GrowthFinding {
  /** The number of the period, from 1. It is 0 for today. */
  readonly period: number;
  /** The name of the property. */
  readonly name: string;
  /** The harm or the doubt, as a clause. */
  readonly detail: string;
}

/** A pool at the end of a period. */
export interface PoolPeriod {
  /** The number of nodes in each of the pool's `zones`. */
  readonly nodes: readonly number[];
  /** How much of `resource` its pods ask for. */
  readonly requested: number;
  /** How much of `resource` its nodes offer. */
  readonly capacity: number;
}

/** What growth does to the nodes that differ only in their zone. */
export interface GrowingPool {
  /** The name of the pool, or what the names in its zones have in common; null if it has none. */
  readonly name: string | null;
  /** Its zones; null for hosts without one. */
  readonly zones: readonly (string | null)[];
  /** The number of nodes in each zone, before any is added. */
  readonly nodes: readonly number[];
  /** The type of its nodes, and of those that it gets. */
  readonly type: NodeType;
  /** Null if it runs no workload that can grow. */
  readonly rate: GrowthRate | null;
  /** The resource of which its pods request the largest share. */
  readonly resource: string;
  /** One item for each of `dates`. */
  readonly periods: readonly PoolPeriod[];
  /** The first limit that it breaks for lack of nodes; null if it breaks none. It is not simulated further. */
  readonly breaks: GrowthFinding | null;
}

/** The answer to `--growth`. */
export interface Growth {
  /** The length of a period. */
  readonly period: GrowthQuestion["period"];
  /** Today's date, then the date on which each period ends. */
  readonly dates: readonly string[];
  /** True with `--find nodes`. Otherwise only autoscalers add nodes. */
  readonly buys: boolean;
  /** Each pool, whether it grows or not. */
  readonly pools: readonly GrowingPool[];
  /** For each of `dates`, the sum of the prices, or of the cores without `--prices`. */
  readonly costs: readonly number[];
  /** The currency and the period of `costs`; null if they count cores. */
  readonly prices: Omit<PriceList, "prices"> | null;
  /** Growth that could not be simulated, and new harm that is in doubt or that more nodes don't mend. */
  readonly doubts: readonly GrowthFinding[];
}
