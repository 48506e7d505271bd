import type { JobMode } from "../config/index.js";
import type { Unit } from "../state/index.js";
import { activeState, type Dispatch } from "../state/index.js";
import { collapseType, type RequestedJobType } from "./job.js";
import { Refused, Transaction } from "./transaction.js";

/** The id of the queued job, or a D-Bus error name and message. */
export type TransactionResult =
  | { readonly ok: true; readonly job: number }
  | { readonly ok: false; readonly error: string; readonly message: string };

const ERROR = "org.freedesktop.systemd1";

/** Queues a job and all jobs that it requires (manager_add_job). */
export function addJob(
  dispatch: Dispatch,
  type: RequestedJobType,
  unit: Unit,
  mode: JobMode,
): TransactionResult {
  const refused = modeRefusal(type, unit, mode);
  if (refused !== null) return refused;
  const transaction = new Transaction(dispatch);
  const ignoreOrder = mode === "ignore-dependencies";
  const flags = { ignoreRequirements: ignoreOrder || mode === "ignore-requirements", ignoreOrder };
  try {
    const plain = collapseType(type, activeState(unit));
    transaction.add(plain, unit, null, { matters: true, conflicts: false }, flags);
    if (mode === "isolate") transaction.addIsolation();
    if (mode === "triggering") transaction.addTriggering(unit);
    return { ok: true, job: transaction.activate(mode, mode === "replace-irreversibly") };
  } catch (refusal) {
    if (!(refusal instanceof Refused)) throw refusal;
    return { ok: false, error: refusal.error, message: refusal.message };
  }
}

/**
 * Queues the reloads that ReloadPropagatedFrom= and PropagatesReloadTo= ask for
 * (manager_propagate_reload). Units with another queued job, and reloads that cannot be queued, are
 * skipped.
 */
export function addReloads(dispatch: Dispatch, unit: Unit): void {
  const transaction = new Transaction(dispatch);
  try {
    transaction.addReloads(unit);
  } catch (refusal) {
    if (!(refusal instanceof Refused)) throw refusal;
  }
}

function modeRefusal(type: RequestedJobType, unit: Unit, mode: JobMode): TransactionResult | null {
  const invalid = "org.freedesktop.DBus.Error.InvalidArgs";
  if (mode === "isolate" && type !== "start") {
    return { ok: false, error: invalid, message: "Isolate is only valid for start." };
  }
  if (mode === "isolate" && !unit.config.allowIsolate) {
    const message = "Operation refused, unit may not be isolated.";
    return { ok: false, error: `${ERROR}.NoIsolation`, message };
  }
  if (mode === "triggering" && type !== "stop") {
    const message = "--job-mode=triggering is only valid for stop.";
    return { ok: false, error: invalid, message };
  }
  return null;
}
