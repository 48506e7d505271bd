import { FLEET_FIXES, type FleetFixes } from "../profile.js";
import { areContested } from "./able-to-run.js";
import { Pass, type PassDraws } from "./engine-pass.js";
import type { ClusterState, EngineTask } from "./engine-task.js";
import { FreshPlacement } from "./placement.js";

/**
 * The order in which Go iterates over its maps during one pass. Each field is a permutation of 0 …
 * count-1; see `orderCounts` for the counts.
 */
export interface PassOrder {
  /** Order in which scheduled jobs are checked. */
  readonly unscheduling: readonly number[];
  /**
   * Order in which unscheduled jobs are placed. Both visits iterate over the same Go map. Up to
   * eight entries they are rotations of one order, so that only the first item matters.
   */
  readonly scheduling: readonly number[];
  readonly globals: readonly number[];
  /** Where each decision starts in `globals`. */
  readonly globalStarts: readonly number[];
  /** Random choices among several units that could be named or moved. */
  readonly picks: readonly number[];
}

const ONE_GROUP = 8;

/** The length of each permutation of a `PassOrder`, in the order of its fields. */
export function orderCounts(cluster: ClusterState): number[] {
  const jobs = cluster.jobs.length;
  const globals = cluster.globals.length;
  return [jobs, jobs, globals, globals, jobs + globals];
}

/** Creates a `PassOrder` from permutations with the lengths of `orderCounts`. */
export function passOrder(orders: readonly (readonly number[])[]): PassOrder {
  const [unscheduling = [], scheduling = [], globals = [], globalStarts = [], picks = []] = orders;
  return { unscheduling, scheduling, globals, globalStarts, picks };
}

/** The `PassOrder` in which everything keeps its listed order. */
export function listedOrder(cluster: ClusterState): PassOrder {
  return passOrder(orderCounts(cluster).map(upTo));
}

function upTo(count: number): number[] {
  const numbers: number[] = [];
  for (let i = 0; i < count; i++) numbers.push(i);
  return numbers;
}

/**
 * One pass of fleet's engine (engine/reconciler.go) under one order: unschedules jobs whose machine
 * cannot run them, then places unscheduled ones. Returns the tasks in the order in which the engine
 * creates them. It needs only the cluster, and its cost is nearly linear in jobs and machines.
 * outcomes.ts is a plain version for comparison; engine-incremental.ts processes only changes.
 */
export function reconcilePass(
  cluster: ClusterState,
  order: PassOrder,
  fixes: FleetFixes = FLEET_FIXES.faithful,
): EngineTask[] {
  const pass = new Pass(new FreshPlacement(cluster, order.globals), passDraws(order), fixes);
  for (const job of order.unscheduling) pass.check(job);
  for (const job of secondVisit(order)) pass.place(job);
  if (fixes.rebalances && pass.tasks.length === 0) pass.rebalance();
  return pass.tasks;
}

/** The choices that a `PassOrder` determines. */
export function passDraws({ globalStarts, picks }: PassOrder): PassDraws {
  return {
    globalStart: (nth) => globalStarts[nth % globalStarts.length] ?? 0,
    pick: (nth) => picks[nth % picks.length] ?? 0,
  };
}

/** The order in which unscheduled jobs are placed. */
export function secondVisit({ unscheduling, scheduling }: PassOrder): readonly number[] {
  if (unscheduling.length > ONE_GROUP) return scheduling;
  const start = scheduling[0] ?? 0;
  return [...unscheduling.slice(start), ...unscheduling.slice(0, start)];
}

/** Makes the decisions of one pass over one registry. */
export interface Engine {
  /** See the function `orderCounts`. */
  orderCounts(): number[];
  /** See the function `orderMatters`. */
  orderMatters(listed: readonly EngineTask[]): boolean;
  jobCounts(): JobCounts;
  /** See `reconcilePass`. Null keeps the listed order. */
  decide(order: PassOrder | null): EngineTask[];
}

/** The number of scheduled jobs, and of active jobs without a machine. */
export interface JobCounts {
  readonly scheduled: number;
  readonly waiting: number;
}

/** An engine that processes the whole cluster in each pass. */
export function wholeEngine(cluster: ClusterState, fixes: FleetFixes): Engine {
  return {
    orderCounts: () => orderCounts(cluster),
    orderMatters: (listed) => orderMatters(cluster, listed),
    jobCounts: () => countJobs(cluster),
    decide: (order) => reconcilePass(cluster, order ?? listedOrder(cluster), fixes),
  };
}

/** Counts the jobs of a cluster. */
export function countJobs({ jobs }: ClusterState): JobCounts {
  let [scheduled, waiting] = [0, 0];
  for (const { machine, targetState } of jobs) {
    if (machine !== null) scheduled++;
    else if (targetState !== "inactive") waiting++;
  }
  return { scheduled, waiting };
}

/**
 * Whether Go's map order can change the result of a pass. May return true unnecessarily, but
 * returns false for a cluster without work.
 *
 * @param listed - the tasks of the pass under `listedOrder`
 */
export function orderMatters(cluster: ClusterState, listed: readonly EngineTask[]): boolean {
  const { jobs, globals } = cluster;
  if (listed.length > 0) return jobs.length > 1 || globals.length > 1;
  // Without tasks, only the choice between two conflicting global units can differ.
  return jobs.length > 0 && areContested(globals);
}
