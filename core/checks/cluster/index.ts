/**
 * What concerns a whole cluster: its invariants, the monitor that checks a run, and the plugins that add to both.
 *
 * ```ts
 * const monitor = new InvariantMonitor(hosts);
 * monitor.observe(node, fact, at, seq); // for every fact of a host
 * monitor.afterStep(node, at, seq);     // after every step of a host
 * for (const violation of monitor.news()) report(violation);
 * ```
 *
 * `INVARIANTS` describes each one. With mode `every-step` the monitor also checks the states of raft after each step.
 */

export type { CommittedLog } from "./committed-log.js";
export {
  FACT_INVARIANTS,
  SEVERAL_COPIES,
  SHARED_SUBNET,
  violationsIn,
} from "./invariants/index.js";
export {
  hasTrials,
  type InvariantMode,
  InvariantMonitor,
  type MonitorOptions,
  type Violation,
} from "./monitor.js";
export {
  CLUSTER_INVARIANTS,
  INVARIANTS,
  type InvariantName,
  isSelfCheck,
  MEANINGS,
  SELF_CHECK_ADVICE,
} from "./names.js";
export {
  type CombinedPlugins,
  combinePlugins,
  definePlugin,
  type Plugin,
  PluginError,
  type PluginInvariant,
  problemOfPlugin,
} from "./plugin.js";
export { clusterIdOf, raftClustersOf, raftStatesOf } from "./raft-states.js";
