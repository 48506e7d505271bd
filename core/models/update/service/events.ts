import { DAY, type Micros } from "../../../kernel/index.js";
import { updateStats } from "./counts.js";
import { targetOf } from "./floors.js";
import { haltCauseOf, heard } from "./halt.js";
import { type RequestContext, type ServiceOut, setStatus, trialOf } from "./instances.js";
import { ERROR_CODE, EVENT_RESULT, EVENT_TYPE, FAILED_CHECKS, type OmahaEvent } from "./omaha.js";
import { setUpdates } from "./operator.js";
import type { Group, Instance, InstanceStatus, ServiceState } from "./state.js";
import { compareNebraskaVersions, isVersion } from "./version.js";

/** Handles an event. It is dropped if the host is not known to update or was silent for a day. */
export function registerEvent(
  state: ServiceState,
  context: RequestContext,
  event: OmahaEvent,
  out: ServiceOut,
): void {
  const { app, request, now } = context;
  const instance = app.instances.get(request.machineId);
  if (instance === undefined || !instance.updateInProgress) return;
  const fixed = state.config.profile === "fixed";
  if (!fixed && now - instance.lastCheck >= DAY) return;
  const { type, result } = event;
  if (type === EVENT_TYPE.updateComplete) {
    if (result === EVENT_RESULT.successReboot) {
      if (app.dialect === "omaha") completed(state, context, instance, true, out);
      else bootReported(state, context, instance, event.previousVersion ?? "", out);
      return;
    }
    if (result === EVENT_RESULT.success && app.dialect === "omaha") {
      completed(state, context, instance, true, out);
      return;
    }
    if (result === EVENT_RESULT.error) {
      const code = errorCodeOf(event);
      const blame = blameFor(code);
      // update_engine reports a failed check in this way too. Other clients may complain about the version that they run.
      const hasUpdated =
        request.version === instance.lastUpdateVersion &&
        (app.dialect !== "omaha" || blame !== "version");
      if (fixed && hasUpdated) completed(state, context, instance, true, out);
      else if (fixed && code === ERROR_CODE.rolledBack) cameBack(state, context, instance, out);
      else failed(state, context, instance, blame, out);
      return;
    }
  }
  if (result !== EVENT_RESULT.success) return;
  const status = progressOf(type, fixed);
  if (status !== null) setStatus(state, app, instance, status, now, out);
}

/**
 * Handles event 3/2, which every check contains: the host has booted, and updated from this version
 * or from none.
 */
function bootReported(
  state: ServiceState,
  context: RequestContext,
  instance: Instance,
  previousVersion: string,
  out: ServiceOut,
): void {
  const { app, request, now } = context;
  const { profile } = state.config;
  const fixed = profile === "fixed";
  const isBack = previousVersion === request.version;
  const hasRebooted = instance.grantBootId !== request.bootId;
  if (fixed && isBack) cameBack(state, context, instance, out);
  else if (previousVersion === "" || previousVersion === "0.0.0.0") {
    // A host that checks without reporting an update is not updating. With `fixed` it keeps its place, because this request
    // may be older than the one that got the grant.
    if (!fixed) setStatus(state, app, instance, "Undefined", now, out);
    else if (instance.status !== "Installed") {
      setStatus(state, app, instance, "UpdateGranted", now, out);
    }
  } else if (isBack) {
    // For Nebraska, a rollback is a success.
    if (hasRebooted) remember(state, context.group, instance);
    completed(state, context, instance, hasRebooted ? false : null, out);
  } else completed(state, context, instance, true, out);
}

/** The host says that it runs the version it updated from. Without a reboot, it has only cancelled the installed update. */
function cameBack(
  state: ServiceState,
  context: RequestContext,
  instance: Instance,
  out: ServiceOut,
): void {
  const { app, request, now } = context;
  if (instance.grantBootId !== request.bootId) rolledBack(state, context, instance, out);
  else setStatus(state, app, instance, "UpdateGranted", now, out);
}

/** Takes back the success of a host that has completed its update, and now runs an older version. */
export function noticeReturn(state: ServiceState, context: RequestContext, out: ServiceOut): void {
  const { app, request, now } = context;
  const instance = app.instances.get(request.machineId);
  if (instance?.status !== "Complete" || !isVersion(app.dialect, request.version)) return;
  // A request from the boot of the grant is only late.
  if (instance.grantBootId === request.bootId) return;
  if (compareNebraskaVersions(request.version, instance.lastUpdateVersion ?? "") >= 0) return;
  const trial = trialOf(app, instance);
  if (trial !== undefined) heard(trial, instance.host, now);
  instance.version = request.version;
  rolledBack(state, context, instance, out);
}

/** Takes back the failure of a host that runs the granted version after all. */
export function noticeArrival(
  state: ServiceState,
  context: RequestContext,
  instance: Instance,
  out: ServiceOut,
): void {
  const { app, request, now } = context;
  if (instance.status === "Complete" || request.version !== instance.lastUpdateVersion) return;
  const trial = trialOf(app, instance);
  if (app.dialect === "omaha" || trial === undefined) return;
  if (instance.status !== "Error" && !trial.failed.has(instance.host)) return;
  heard(trial, instance.host, now);
  completed(state, context, instance, true, out);
}

/** Nebraska treats 800 as installed and ignores 3/1, which is what update_engine sends. */
function progressOf(type: number, fixed: boolean): Exclude<InstanceStatus, "UpdateGranted"> | null {
  switch (type) {
    case EVENT_TYPE.downloadStarted:
      return "Downloading";
    case EVENT_TYPE.downloadFinished:
      return "Downloaded";
    case EVENT_TYPE.installed:
      return "Installed";
    case EVENT_TYPE.updateComplete:
      return fixed ? "Installed" : null;
    default:
      return null;
  }
}

/** An update has ended, as far as the service knows. `isGood`: see `setStatus`. */
export function completed(
  state: ServiceState,
  context: RequestContext,
  instance: Instance,
  isGood: boolean | null,
  out: ServiceOut,
): void {
  const { app, group, now } = context;
  const version = instance.lastUpdateVersion ?? "";
  setStatus(state, app, instance, "Complete", now, out, isGood);
  const stats = updateStats(state, app, group, now);
  if (stats.succeeded !== stats.total) return;
  group.rolloutInProgress = false;
  group.started.clear();
  out.facts.push({ kind: "service.rollout", group: group.id, rollout: "finished", version });
}

/** What an error speaks against: the version, the way to it, or nothing. */
type Blame = "version" | "download" | "nothing";

function failed(
  state: ServiceState,
  context: RequestContext,
  instance: Instance,
  blame: Blame,
  out: ServiceOut,
): void {
  const { advice, app, group, now } = context;
  const isExcused = blame === "nothing" || (blame === "download" && advice?.excusesDownloads);
  setStatus(state, app, instance, "Error", now, out, isExcused ? null : false);
  const version = instance.lastUpdateVersion ?? "";
  if (blame === "version" && state.config.profile !== "fixed") remember(state, group, instance);
  checkHalt(group, version, now, out);
  // Nebraska has this switch as well, but only its tests turn it on. Halt rules replace it.
  if (state.config.profile !== "fixed" || group.policy.halt !== undefined) return;
  const stats = updateStats(state, app, group, now);
  // A host whose last check is a day old has left the counts with the end of its update.
  const isUncounted = now - instance.lastCheck >= DAY && version === targetOf(app, group)?.version;
  if (stats.attempted + (isUncounted ? 1 : 0) !== 1) return;
  group.rolloutInProgress = false;
  group.started.clear();
  out.facts.push({ kind: "service.rollout", group: group.id, rollout: "failed", version });
  if (group.policy.updatesEnabled) setUpdates(app, group, false, now, out);
}

/** Records that a host returned from a version, which is not offered to it again. */
export function rolledBack(
  state: ServiceState,
  context: RequestContext,
  instance: Instance,
  out: ServiceOut,
): void {
  const version = instance.lastUpdateVersion;
  if (version !== null) state.denied.add(denialKey(instance.host, version));
  failed(state, context, instance, "version", out);
}

function remember(state: ServiceState, group: Group, { host, lastUpdateVersion }: Instance): void {
  if (group.policy.remembersFailures !== true || lastUpdateVersion === null) return;
  state.denied.add(denialKey(host, lastUpdateVersion));
}

/** Returns the key of a host and version in the deny list. */
export function denialKey(host: string, version: string): string {
  return `${host} ${version}`;
}

/** Stops the rollout of a version if a halt rule says so. Returns whether it is stopped. */
export function checkHalt(group: Group, version: string, now: Micros, out: ServiceOut): boolean {
  const trial = group.trials.get(version);
  const { halt, updateTimeout } = group.policy;
  if (trial === undefined || halt === undefined) return false;
  if (trial.halted !== null) return true;
  trial.halted = haltCauseOf(halt, trial, updateTimeout, now);
  if (trial.halted === null) return false;
  const cause = trial.halted;
  out.facts.push({ kind: "service.rollout", group: group.id, rollout: "halted", version, cause });
  return true;
}

/** Bits above the error code, such as `ERROR_FLAG_RESUMED`. */
const FLAG_BITS = 1 << 28;

/** Errors about the check, its reply or the host's own policy. */
const NOT_TRIED: ReadonlySet<number> = new Set([
  ...FAILED_CHECKS,
  ERROR_CODE.omahaResponseInvalid,
  ERROR_CODE.omahaUpdateIgnoredPerPolicy,
  ERROR_CODE.omahaUpdateDeferredPerPolicy,
  ERROR_CODE.omahaUpdateDeferredForBackoff,
]);

/** The code that an event reports, without its flags. */
export function errorCodeOf(event: Pick<OmahaEvent, "errorCode"> | undefined): number {
  return (event?.errorCode ?? ERROR_CODE.success) % FLAG_BITS;
}

export function blameFor(code: number): Blame {
  if (NOT_TRIED.has(code)) return "nothing";
  const isDownload = code === ERROR_CODE.downloadTransfer || code >= ERROR_CODE.httpBase;
  return isDownload ? "download" : "version";
}
