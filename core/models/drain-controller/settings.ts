import { HOUR, MILLISECOND, MINUTE, type Micros, SECOND } from "../../kernel/index.js";
import {
  type DrainOptions,
  KUBECTL_DRAIN,
  type Platform,
  type Selector,
} from "../kubernetes/index.js";
import type { WeeklyWindow } from "./window.js";

/** What follows a drain that has failed. */
export type AfterFailure =
  /** The node stays cordoned and keeps its place, and the drain is tried again. */
  | "retry"
  | "reboot"
  /** The node is uncordoned, gives up its place, and asks again. */
  | "release"
  /** The node stays cordoned and keeps its place for good. */
  | "fail"
  /** Like `release`, but it goes to the end of the order. After two failures in a row it waits until another node is done. */
  | "skip";

/** What happens to a node from getting a place until giving it up. Pools can differ in these. */
export interface Procedure {
  /** Nodes get a place only within it. */
  readonly window: WeeklyWindow | null;
  /** From getting the place until the cordon. */
  readonly drainDelay: Micros;
  readonly cordons: boolean;
  /** Null: pods aren't evicted. */
  readonly drain: DrainOptions | null;
  /** Between evictions that a budget refuses. */
  readonly evictionRetry: Micros;
  /** For one try; null for none. */
  readonly drainTimeout: Micros | null;
  /** After the timeout, or an eviction that fails with an error. */
  readonly afterTimeout: AfterFailure;
  /** If the drain cannot begin, because a pod needs a flag that is missing. */
  readonly afterRefusal: AfterFailure;
  /** Between two tries. */
  readonly retryDelay: Micros;
  /** The longer pause once the drain has failed for some time. */
  readonly backoff: { readonly after: Micros; readonly retryDelay: Micros } | null;
  /** From the end of the drain until the reboot. */
  readonly rebootDelay: Micros;
  /** From the node's return until the uncordon, drawn uniformly. */
  readonly returnDelay: { readonly min: Micros; readonly max: Micros };
  /** Whether `returnDelay` begins only when the node is Ready. */
  readonly waitsForReady: boolean;
  /** From the uncordon until the place is free. */
  readonly releaseDelay: Micros;
  /** The place is free this long after it was taken. A node that returns later stays cordoned. */
  readonly lockTtl: Micros | null;
  /** A node that isn't back this long after it got its place has failed, and keeps the place. */
  readonly deadline: Micros | null;
  /** A node that isn't drained this long after it got its place counts twice. */
  readonly degradedAfter: Micros | null;
}

/** Nodes that share a limit. */
export interface Pool {
  readonly name: string;
  /** A node belongs to the first pool that selects it, by labels or `NODE_NAME`. Nodes without a pool are never rebooted. */
  readonly selector: Selector;
  /** Nodes at once. A percentage of the pool is rounded down, but is at least 1. */
  readonly max: { readonly value: number; readonly isPercent: boolean };
  /** Pools that must have no node left to reboot before this one gets a place. */
  readonly after: readonly string[];
  readonly isPaused: boolean;
  /** Where it differs from the controller's. */
  readonly procedure?: Partial<Procedure>;
  /** Present if a platform upgrades the pool itself. */
  readonly platform?: Platform;
  /** The nodes that never get a place, each with a clause for people. */
  readonly skipped?: readonly { readonly node: string; readonly reason: string }[];
}

/** A node whose upgrade never succeeds. It keeps its place for good. */
export interface Stall {
  readonly node: string;
  /** `start`: before the cordon. `upgrade`: after the drain, so the node stays cordoned. */
  readonly step: "start" | "upgrade";
  /** A clause for people. */
  readonly reason: string;
}

export interface ControllerSettings extends Procedure {
  readonly name: ControllerName;
  /** `poll`: each node tries to take the lock once a period. `central`: the controller picks nodes in its order. */
  readonly choice: "poll" | "central";
  /** Of the polls, or of a central controller's loop. With 0 that reacts at once. */
  readonly period: Micros;
  /** For `central`. `zone` sorts by zone, and within one as listed. */
  readonly order: "listed" | "name" | "zone" | "random";
  /** Names of the nodes that are listed first, such as by age or by hash. The others follow in the order of the inventory. */
  readonly listed: readonly string[];
  readonly pools: readonly Pool[];
  /**
   * Nodes that aren't ready are `skipped`, or `picked` like others. With `counts` they are skipped and use a place of their pool.
   * With `counts-everywhere` they use a place of every pool, and so does each node in progress.
   */
  readonly unready: "skipped" | "picked" | "counts" | "counts-everywhere";
  /** A node that was cordoned before `stays` so after its reboot, is `uncordoned`, or `counts`: it is skipped and uses a place. */
  readonly cordoned: "stays" | "uncordoned" | "counts";
  /** Whether a pool ignores its window while one of its nodes is in progress. */
  readonly overrunsWindow: boolean;
  /** A pool gives all its places at once, and only when none of them is used and no node of any pool is in progress. */
  readonly inBatches?: true;
  /** Names of nodes that get no place. */
  readonly paused: readonly string[];
  /** Names of nodes that have a place at the beginning. Each keeps it until it has needed, and had, its reboot. */
  readonly holders: readonly string[];
  readonly stalls?: readonly Stall[];
  /** A node gets no place while such a pod is on it. */
  readonly blockingPods: readonly Selector[];
}

export const CONTROLLER_NAMES = [
  "rolling",
  "kured",
  "fluo",
  "mco",
  "system-upgrade-controller",
  "talos",
  "talos-legacy",
  "omni",
] as const;

export type ControllerName = (typeof CONTROLLER_NAMES)[number];

/** All nodes, one at a time. */
export const ONE_POOL: Pool = {
  name: "all",
  selector: [],
  max: { value: 1, isPercent: false },
  after: [],
  isPaused: false,
};

const having = (key: string): Selector => [{ key, operator: "Exists", values: [] }];

export const FORCED: DrainOptions = { ...KUBECTL_DRAIN, force: true, deleteEmptyDirData: true };

/** Without a pause, only the client's rate limit slows the retries. */
const RATE_LIMIT: Micros = 200 * MILLISECOND;

const ROLLING: ControllerSettings = {
  name: "rolling",
  choice: "central",
  period: 0,
  order: "listed",
  listed: [],
  pools: [ONE_POOL],
  unready: "skipped",
  cordoned: "stays",
  overrunsWindow: false,
  paused: [],
  holders: [],
  blockingPods: [],
  window: null,
  drainDelay: 0,
  cordons: true,
  drain: FORCED,
  evictionRetry: 5 * SECOND,
  drainTimeout: null,
  afterTimeout: "retry",
  afterRefusal: "retry",
  retryDelay: 5 * SECOND,
  backoff: null,
  rebootDelay: 0,
  returnDelay: { min: 0, max: 0 },
  waitsForReady: true,
  releaseDelay: 0,
  lockTtl: null,
  deadline: null,
  degradedAfter: null,
};

/** Each controller with its defaults, as in its source of mid 2026. */
export const CONTROLLERS: Readonly<Record<ControllerName, ControllerSettings>> = {
  rolling: ROLLING,
  // 1.23. `--force-reboot` is `afterTimeout: "reboot"`.
  kured: {
    ...ROLLING,
    name: "kured",
    choice: "poll",
    period: HOUR,
    evictionRetry: RATE_LIMIT,
    afterTimeout: "release",
    afterRefusal: "release",
    retryDelay: 400 * MILLISECOND,
    returnDelay: { min: 30 * SECOND, max: 90 * SECOND },
    waitsForReady: false,
  },
  // The Flatcar Linux Update Operator. Its `--grace-period` is `drainTimeout`. It takes one loop before a drain, and two after a reboot.
  fluo: {
    ...ROLLING,
    name: "fluo",
    period: 30 * SECOND,
    order: "name",
    unready: "picked",
    drainDelay: 30 * SECOND,
    drain: { ...FORCED, force: false, spares: ["kube-system"] },
    drainTimeout: 10 * MINUTE,
    afterTimeout: "reboot",
    afterRefusal: "release",
    returnDelay: { min: 30 * SECOND, max: 30 * SECOND },
    waitsForReady: false,
  },
  // OpenShift's Machine Config Operator.
  mco: {
    ...ROLLING,
    name: "mco",
    order: "zone",
    pools: [
      { ...ONE_POOL, name: "master", selector: having("node-role.kubernetes.io/master") },
      { ...ONE_POOL, name: "worker" },
    ],
    unready: "counts",
    cordoned: "counts",
    drainDelay: 5 * SECOND,
    drainTimeout: 90 * SECOND,
    retryDelay: MINUTE,
    backoff: { after: 10 * MINUTE, retryDelay: 5 * MINUTE },
    returnDelay: { min: 10 * SECOND, max: 10 * SECOND },
    degradedAfter: HOUR,
  },
  // A Plan with `concurrency: 1` and `drain`, under the shipped manifest. The order is that of a hash, which `listed` can give.
  "system-upgrade-controller": {
    ...ROLLING,
    name: "system-upgrade-controller",
    order: "random",
    unready: "picked",
    cordoned: "uncordoned",
    overrunsWindow: true,
    drain: { ...FORCED, force: false },
    retryDelay: 10 * SECOND,
    deadline: 15 * MINUTE,
  },
  // `talosctl upgrade` from 1.13, for one node after the other until it fails.
  talos: {
    ...ROLLING,
    name: "talos",
    unready: "picked",
    cordoned: "uncordoned",
    evictionRetry: RATE_LIMIT,
    drainTimeout: 5 * MINUTE,
    afterTimeout: "fail",
    afterRefusal: "fail",
    returnDelay: { min: 0, max: 5 * SECOND },
  },
  // Before 1.13 the node drains itself.
  "talos-legacy": {
    ...ROLLING,
    name: "talos-legacy",
    unready: "picked",
    drainTimeout: 5 * MINUTE,
    afterTimeout: "reboot",
    afterRefusal: "reboot",
  },
  omni: {
    ...ROLLING,
    name: "omni",
    order: "random",
    pools: [
      {
        ...ONE_POOL,
        name: "control-planes",
        selector: having("node-role.kubernetes.io/control-plane"),
      },
      { ...ONE_POOL, name: "workers", after: ["control-planes"] },
    ],
    unready: "counts-everywhere",
    cordoned: "uncordoned",
    evictionRetry: RATE_LIMIT,
    drainTimeout: 5 * MINUTE,
    retryDelay: 30 * SECOND,
  },
};
