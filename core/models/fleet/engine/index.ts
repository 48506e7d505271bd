/**
 * fleet's engine, of which one in the cluster leads. It holds a lease in etcd, reads units, schedule and
 * machines every two seconds, and writes the schedule that `reconcilePass` decides on.
 *
 * A pass consists of calls to etcd. `runEngine` starts one, and `engineReplied` continues it with each reply:
 *
 * ```ts
 * runEngine(step); // on a tick of the interval or an event of the watch
 * engineReplied(step, reply);
 * ```
 *
 * The functions to read units (`takeJobs`, `takeUnitFiles`, `takeSchedule`) also serve the agent.
 */

export { isLeading } from "./lease.js";
export {
  engineReplied,
  haltEngine,
  ordered,
  resumeEngine,
  runEngine,
  stolenLeaseExpired,
} from "./loop.js";
export {
  cachedUnit,
  requirementsOf,
  takeJobs,
  takeRpcSchedule,
  takeRpcUnits,
  takeSchedule,
  takeUnitFiles,
} from "./reading.js";
