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
 * @module orrery
 */

export {
  type DaemonCounts,
  type DaemonEnding,
  DaemonError,
  type RunDaemonOptions,
  type RunningDaemon,
  runDaemon,
} from "../adapters/daemon/index.js";
export {
  definePlugin,
  type Plugin,
  PluginError,
  type PluginInvariant,
} from "../core/checks/cluster/index.js";
export {
  type DaemonCopy,
  type DaemonDefinition,
  type DaemonEffect,
  type DaemonFact,
  type DaemonProcess,
  type DaemonStimulus,
  defineDaemon,
} from "../core/host/index.js";
export type {
  HostNow,
  Now,
  ProgramNow,
  PropertyInput,
  Said,
  StoredKey,
} from "../core/view/index.js";
export type {
  Predicate,
  PropertyOptions,
  Tested,
  TestedCrashLoop,
  TestedEnding,
  TestedFault,
  TestedHistories,
  TestedInput,
  TestedProgram,
  TestedProperty,
} from "../sim/runs/index.js";
export {
  type CheckOptions,
  Cluster,
  type ClusterOptions,
  cluster,
  type DaemonOptions,
  type DaemonRequest,
  etcdHistory,
  exclusive,
  isolated,
  linearizable,
  oneLeader,
  type ProgramOptions,
  type PropertyFailure,
  type PropertyReport,
  PropertyViolation,
  type Seeds,
  type Settings,
  type TimelineAction,
  unique,
  type World,
} from "./cluster/index.js";
