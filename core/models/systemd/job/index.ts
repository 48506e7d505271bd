/**
 * Jobs and transactions: how systemd decides what has to start and stop for a request, and in which
 * order. `addJob` plans a transaction with all dependencies, resolves conflicts and ordering cycles, and
 * installs the jobs. `settle` then runs every job that need not wait for another one:
 *
 * ```ts
 * const unit = loadUnit(dispatch, "web.service");
 * if (unit !== null) addJob(dispatch, "start", unit, "replace"); // { ok: true, job: 1 }
 * settle(dispatch);
 * ```
 *
 * `unitChanged` is called after each change of a unit's state. It ends the unit's job and starts or stops
 * the units that depend on it.
 */

export { queueChecks, unitChanged } from "./change.js";
export { addJob, addReloads } from "./enqueue.js";
export { collectGarbage, loadUnit, reloadUnits } from "./graph.js";
export { checkLater, collapseType, finishJob, type RequestedJobType } from "./job.js";
export { settle } from "./run-queue.js";
