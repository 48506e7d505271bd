import type { SystemdFact, SystemdReply } from "../models/systemd/index.js";
import { REBOOT_METHODS } from "../models/update/index.js";
import type { Program, SystemctlRun } from "./container-state.js";
import type { HostStep } from "./context.js";
import { REBOOT_REASONS } from "./reboot-reason.js";
import { HALTS } from "./systemctl-command.js";

/** The id of a call of systemctl is this minus its pid. fleetd counts up from 1, and operators down from -1. */
const CALLS_BELOW = -(2 ** 40);

/** Returns the pid of the systemctl that has made a call to systemd; null for other callers. */
export const systemctlOfCall = (id: number): number | null =>
  id < CALLS_BELOW ? CALLS_BELOW - id : null;

/** Makes the next call of a systemctl. Returns its exit status if it has nothing left to do or to wait for. */
export function continueSystemctl(
  { inbox }: HostStep,
  { pid, unit }: Program,
  run: SystemctlRun,
): number | null {
  const { verb, calls } = run.command;
  const halt = HALTS[verb];
  const reason = REBOOT_REASONS.systemctl.write({ verb, unit });
  const method = REBOOT_METHODS.find((one) => one === verb);
  if (halt === "reboot") inbox.push({ to: halt, reason, method });
  else if (halt !== undefined) inbox.push({ to: halt, reason });
  const request = calls[run.answered];
  if (request === undefined) return run.jobs.length === 0 ? run.status : null;
  inbox.push({ to: "systemd", stimulus: { kind: "systemd-call", id: CALLS_BELOW - pid, request } });
  return null;
}

/** Records what a systemctl asks for, before the facts of what follows from it. */
export function announceCall(
  { out }: HostStep,
  { unit: by }: Program,
  run: SystemctlRun,
  reply: SystemdReply,
): void {
  const request = run.command.calls[run.answered];
  if (request === undefined || !("unit" in request)) return;
  const verb = "mode" in request && request.mode === "isolate" ? "isolate" : request.call;
  const error = reply.ok ? "" : reply.message;
  out.facts.push({ kind: "host.systemctl", by, verb, unit: request.unit, error });
}

/** Notes systemd's reply. The exit statuses are those of LSB: 3 for "not running", 5 for "not installed". */
export function noteReply(run: SystemctlRun, reply: SystemdReply): void {
  const { verb, calls, blocks } = run.command;
  const request = calls[run.answered++];
  if (!reply.ok) run.status = reply.error.endsWith("NoSuchUnit") ? 5 : 1;
  else if (reply.call === "queued" && blocks && request !== undefined && "unit" in request) {
    run.jobs.push({ id: reply.job, unit: request.unit });
  } else if (reply.call === "units") {
    const [states, otherwise] =
      verb === "is-failed" ? [/^failed$/, 1] : [/^(?:active|reloading)$/, 3];
    run.status = reply.units.some(({ activeState }) => states.test(activeState)) ? 0 : otherwise;
  }
}

/** Drops the jobs that have ended in a step of systemd with these facts. Returns whether there was one. */
export function noteEndedJobs(
  { host }: HostStep,
  run: SystemctlRun,
  facts: readonly SystemdFact[],
): boolean {
  const ended = run.jobs.filter(({ id }) => !host.systemd.jobs.has(id));
  if (ended.length === 0) return false;
  run.jobs = run.jobs.filter((job) => !ended.includes(job));
  for (const { unit } of ended) {
    const last = facts.findLast((fact) => fact.kind === "systemd.job" && fact.unit === unit);
    if (last?.kind === "systemd.job" && !/^(?:done|skipped)$/.test(last.result)) run.status = 1;
  }
  return true;
}
