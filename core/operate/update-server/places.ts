import { giveUp, type Instance, updateStats } from "../../models/update/index.js";
import type { PlaceFact } from "./messages.js";
import { hasPayloadWorked, hasWorkedIn, hasYielded, holdOf } from "./promotion.js";
import { silenceOf } from "./silence.js";
import { type AppScope, type GroupScope, groupScopes, type Step } from "./step.js";

/**
 * Ends the count of hosts as updating when they have been silent for the update timeout. `missing.ts` then decides whether their
 * places are free. Without safe mode, a host that only waits for its reboot frees its place one timeout after its grant, as in
 * Nebraska, if the payload has worked. Any other that still reports keeps it. Returns whether a host has newly fallen silent.
 */
export function watchPlaces({ state, now }: Step, inApp: AppScope): boolean {
  const { app, records } = inApp;
  let hasNewSilence = false;
  for (const host of records.yielded ?? [])
    if (!hasYielded(inApp, host)) records.yielded?.delete(host);
  if (records.yielded?.size === 0) delete records.yielded;
  const scopes = new Map(groupScopes(inApp).map((scope) => [scope.group.id, scope]));
  for (const instance of app.instances.values()) {
    if (!instance.updateInProgress || instance.isLost) continue;
    const scope = scopes.get(instance.groupId);
    if (scope === undefined || scope.group.policy.keepsPlaces === true) continue;
    const { safeMode, updateTimeout } = scope.group.policy;
    const { host, status, lastGranted, lastUpdateVersion, awaitsReboot } = instance;
    const waits = !safeMode && status === "Installed" && now - lastGranted > updateTimeout;
    if (silenceOf(state, records.hosts.get(host)?.heardAt ?? now, now) > updateTimeout) {
      giveUp(state.service, app, instance, "isLost", now);
      hasNewSilence = true;
    } else if (waits && !awaitsReboot && hasPayloadWorked(scope, lastUpdateVersion ?? ""))
      giveUp(state.service, app, instance, "awaitsReboot", now);
  }
  return hasNewSilence;
}

export interface KnownHost {
  readonly scope: GroupScope;
  readonly instance: Instance;
}

/** Places move only by facts, so that a version with other rules reads the same canaries from a log. */
export function movePlace(
  { state, now, facts }: Step,
  { scope, instance }: KnownHost,
  kind: PlaceFact["kind"],
): void {
  const { app, records } = scope;
  const { host } = instance;
  facts.push({ kind, host });
  if (kind === "server.place-regained") {
    delete instance.awaitsReboot;
    // The next request counts the hosts again.
    scope.group.counts = null;
  } else {
    records.yielded ??= new Set();
    records.yielded.add(host);
    giveUp(state.service, app, instance, "awaitsReboot", now);
  }
}

/** Lets another host go first. */
export function yieldPlace(step: Step, known: KnownHost | undefined): void {
  if (known?.instance.updateInProgress && !known.instance.awaitsReboot)
    movePlace(step, known, "server.place-yielded");
}

/** Whether a host that has yielded may try its release now. Its grant has already counted for a period. */
export function hasFreePlace({ state, now }: Step, { scope, instance }: KnownHost): boolean {
  const { app, group } = scope;
  const { safeMode, maxUpdatesPerPeriod } = group.policy;
  const isCanary = safeMode && !hasWorkedIn([group], instance.lastUpdateVersion ?? "");
  const { inProgress } = updateStats(state.service, app, group, now);
  return (
    inProgress < Math.min(isCanary ? 1 : Infinity, maxUpdatesPerPeriod) &&
    holdOf(state, scope, instance, now) === null
  );
}
