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
 * `INVARIANTS` describes each one. `SITUATIONS` lists the cases that a scenario can require of its runs.
 */
export { clusterIdOf } from "./cluster-id.js";
export {
  FACT_INVARIANTS,
  FactMonitor,
  SEVERAL_COPIES,
  SHARED_SUBNET,
  violationsIn,
} from "./invariants/index.js";
export { InvariantMonitor, type Violation } from "./monitor.js";
export {
  INVARIANTS,
  type InvariantName,
  MEANINGS,
} from "./names.js";
export {
  combinePlugins,
  definePlugin,
  type Plugin,
  PluginError,
  type PluginInvariant,
  problemOfPlugin,
} from "./plugin.js";
export { RETIRED_BUGS, RETIRED_CHECKS, RETIRED_SITUATIONS } from "./retired.js";
export { SITUATIONS, type SituationName } from "./situations/index.js";
