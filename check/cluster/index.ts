/**
 * `orrery` tests a cluster of your own: units, what operators do, and what must be true whatever fails.
 *
 * ```ts
 * import test from "node:test";
 * import { cluster } from "orrery";
 *
 * const web = cluster({ hosts: 3 })
 *   .unit("web.service", "[Service]\nExecStart=/bin/web")
 *   .at("10s", "start web.service");
 *
 * test("web runs once", () =>
 *   web
 *     .always("one copy", (now) => now.running("web.service").length <= 1)
 *     .sometimes("it runs", (now) => now.running("web.service").length === 1)
 *     .check({ seeds: 100 }));
 * ```
 *
 * docs/guides/properties.md explains how to write properties. The parts of Orrery are in `orrery/sim`, `orrery/core`,
 * `orrery/viz`, `orrery/adapters` and `orrery/property-tests`.
 *
 * docs/reference/library.md lists the stable exports. The build marks all others as internal.
 *
 * @module orrery
 */

export {
  type DaemonCounts,
  type DaemonEnding,
  DaemonError,
  type RunDaemonOptions,
  type RunningDaemon,
  runDaemon,
} from "../../adapters/daemon/index.js";
export {
  definePlugin,
  type Plugin,
  PluginError,
  type PluginInvariant,
} from "../../core/checks/cluster/index.js";
export {
  type DaemonCopy,
  type DaemonDefinition,
  type DaemonEffect,
  type DaemonFact,
  type DaemonProcess,
  type DaemonStimulus,
  defineDaemon,
} from "../../core/host/index.js";
export type {
  HostNow,
  Now,
  ProgramNow,
  PropertyInput,
  Said,
  StoredKey,
} from "../../core/view/index.js";
export {
  type Broken,
  PROPERTY_KINDS,
  type Predicate,
  type Property,
  type PropertyKind,
  PropertyMistake,
  PropertyMonitor,
  type PropertyOptions,
  propertiesOf,
  property,
  runWatched,
  StoredKeys,
  type Tested,
  type TestedCrashLoop,
  type TestedEnding,
  type TestedFault,
  type TestedHistories,
  type TestedInput,
  type TestedProgram,
  type TestedProperty,
  WatchedRun,
} from "../../sim/runs/index.js";
export { ownBudget } from "../../sim/scenario/index.js";
export { gapsOf, headerOf, sentenceOf } from "../report/index.js";
export {
  type Again,
  againOf,
  checkProperties,
  type PropertyFailure,
  type PropertyReport,
  type Seeds,
  storyOf,
} from "./check.js";
export { type CheckOptions, Cluster, cluster, PropertyViolation } from "./cluster.js";
export type { DaemonOptions, DaemonRequest } from "./daemons.js";
export { etcdHistory } from "./etcd-history.js";
export { isolated } from "./isolated.js";
export type { ClusterOptions, Settings } from "./options.js";
export type { ProgramOptions } from "./programs.js";
export { exclusive, linearizable, oneLeader, unique } from "./ready-made.js";
export { ClusterSeries } from "./series.js";
export type { TimelineAction } from "./words.js";
