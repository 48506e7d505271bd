/**
 * The decisions of fleet's engine and agents, as pure functions without etcd or time.
 *
 * `reconcilePass` makes one pass of the engine over a cluster: it unschedules units whose machine cannot
 * run them and places units that have no machine.
 *
 * ```ts
 * const tasks = reconcilePass(cluster, listedOrder(cluster), FAITHFUL);
 * ```
 *
 * Go's map order decides some of fleet's choices. A `PassOrder` makes it explicit, so that it can be
 * chosen, seeded and recorded. `IncrementalEngine` makes the same decisions from changes alone.
 * `agentTasks` has an agent's steps from the units it runs to those it should run, and `explainUnit`
 * explains the placement of one unit.
 */

export { ableToRun, hasMetadata, type NamedUnit } from "./able-to-run.js";
export type { AgentTaskType } from "./agent-task-type.js";
export {
  type AgentTask,
  type AgentUnit,
  agentTasks,
  type CurrentUnit,
  desiredUnits,
  HASH_DIFFERS,
} from "./agent-tasks.js";
export {
  type Engine,
  type JobCounts,
  listedOrder,
  passOrder,
  reconcilePass,
  wholeEngine,
} from "./engine.js";
export { type EngineChange, IncrementalEngine } from "./engine-incremental.js";
export {
  BALANCE_REASON,
  type ClusterState,
  type EngineJob,
  type EngineTask,
  goneReason,
  INACTIVE_REASON,
} from "./engine-task.js";
export {
  explainUnit,
  type MachineExplanation,
  type Reason,
  type UnitExplanation,
} from "./explain.js";
