import type { Micros } from "../../../kernel/index.js";
import {
  checkHalt,
  completed,
  noticeArrival,
  noticeReturn,
  registerEvent,
  rolledBack,
} from "./events.js";
import { type Hop, isBlacklisted, nextPackage, pathTo, targetOf } from "./floors.js";
import {
  noteContact,
  type Registration,
  type RequestContext,
  register,
  type ServiceOut,
  setGranted,
  setStatus,
} from "./instances.js";
import { setUpdates } from "./operator.js";
import { deny, offer, offerAll, respond } from "./reply.js";
import type {
  Application,
  DenialReason,
  Group,
  Instance,
  Package,
  PendingGrant,
  ServiceState,
  ServiceStimulus,
} from "./state.js";
import { verdictOf } from "./verdict.js";
import { compareNebraskaVersions } from "./version.js";

/** Handles one `<app>`: first its events, then the ping, then the update check. */
export function requested(
  state: ServiceState,
  { id, request, advice }: Extract<ServiceStimulus, { kind: "omaha-request" }>,
  now: Micros,
  out: ServiceOut,
): void {
  const app = state.applications.get(request.appId);
  if (app === undefined) {
    deny(state, id, request, "unknown-application", null, out);
    return;
  }
  const group = groupOf(app, request.track);
  if (group === null) {
    deny(state, id, request, "unknown-group", null, out);
    return;
  }
  const context: RequestContext = { app, group, request, id, now, advice };
  if (advice?.isWatched === true && !advice.isShared) noticeReturn(state, context, out);
  for (const event of request.events) registerEvent(state, context, event, out);
  if (request.ping) register(state, context, out);
  noteContact(state, context);
  if (!request.updateCheck) respond(id, request.appId, "ok", null, out);
  else checkForUpdate(state, context, out);
}

/** A group without a channel is as unknown to hosts as none. */
function groupOf(app: Application, track: string): Group | null {
  for (const group of app.groups.values()) {
    if (group.track === track && app.channels.has(group.channelId ?? "")) return group;
  }
  return null;
}

/** Nebraska's GetUpdatePackage and GetUpdatePackagesForSyncer, with their checks in order. */
function checkForUpdate(state: ServiceState, context: RequestContext, out: ServiceOut): void {
  const { app, group, request, id } = context;
  const { profile } = state.config;
  const registration = register(state, context, out);
  if (registration === null) {
    deny(state, id, request, "registration-failed", null, out);
    return;
  }
  const { instance, isOverlooked } = registration;
  if (profile === "fixed") observe(state, context, instance, out);
  const status = isOverlooked ? null : instance.status;
  const isBusy = status === "Downloading" || status === "Downloaded" || status === "Installed";
  // A client that restarts forgets its download. With `fixed`, it may begin again after the timeout.
  if (isBusy && !(profile === "fixed" && isOverdue(context, instance))) {
    deny(state, id, request, "update-in-progress", null, out);
    return;
  }
  const target = targetOf(app, group);
  if (target === null) {
    freePlace(state, context, instance, out);
    deny(state, id, request, "no-package", null, out);
    return;
  }
  const isHost = request.syncer === undefined;
  if (status === "UpdateGranted" && isHost && profile === "faithful") {
    granted(state, context, instance, target, out);
    return;
  }
  const path = pathTo(profile, app, group, target, request.version);
  const hops = isHost ? path.slice(0, 1) : path;
  if (
    isCurrent(request.version, target.version) ||
    hops.some(({ item }) => isBlacklisted(group, item))
  ) {
    freePlace(state, context, instance, out);
    respond(id, request.appId, "ok", { status: "noupdate" }, out);
    return;
  }
  if (isAllowed(state, context, registration, hops, target, out)) {
    decide(state, context, isOverlooked, hops, out);
  }
}

const isOverdue = ({ group, now }: RequestContext, { lastGranted }: Instance): boolean =>
  now - lastGranted > group.policy.updateTimeout;

/** With `fixed`, a host that checks and has nothing to install is not updating. */
function freePlace(
  state: ServiceState,
  { app, now }: RequestContext,
  instance: Instance,
  out: ServiceOut,
): void {
  if (state.config.profile !== "fixed" || !instance.updateInProgress) return;
  setStatus(state, app, instance, "Undefined", now, out);
}

/** Whether a host on `version` needs no update to `target`. */
function isCurrent(version: string, target: string): boolean {
  return compareNebraskaVersions(version, target) >= 0;
}

/** With `fixed`, the running version proves an update, not an event that may be lost. */
function observe(
  state: ServiceState,
  context: RequestContext,
  instance: Instance,
  out: ServiceOut,
): void {
  const { advice, request } = context;
  if (!instance.updateInProgress) noticeArrival(state, context, instance, out);
  else if (request.version === instance.lastUpdateVersion) {
    completed(state, context, instance, true, out);
  } else if (hasRolledBack(instance, request.version, request.bootId)) {
    if (advice?.isShared !== true) rolledBack(state, context, instance, out);
  }
}

/**
 * With `fixed`: whether the host returned, in a later boot, with another version than the installed
 * one.
 */
export function hasRolledBack(instance: Instance, version: string, bootId: string): boolean {
  return (
    instance.updateInProgress &&
    instance.status === "Installed" &&
    instance.lastUpdateVersion !== null &&
    instance.grantBootId !== bootId &&
    instance.lastUpdateVersion !== version
  );
}

/** Nebraska serves a host that asks again after a grant without checking the policy. Only a halt rule stops it. */
function granted(
  state: ServiceState,
  { app, group, request, id, now }: RequestContext,
  instance: Instance,
  target: Package,
  out: ServiceOut,
): void {
  const { lastUpdateVersion } = instance;
  const hasArrived =
    lastUpdateVersion === null || compareNebraskaVersions(request.version, lastUpdateVersion) >= 0;
  if (isBlacklisted(group, target) || hasArrived) {
    setStatus(state, app, instance, "Complete", now, out);
    respond(id, request.appId, "ok", { status: "noupdate" }, out);
    return;
  }
  const next = nextPackage(state.config.profile, app, group, target, request.version);
  if (checkHalt(group, next.version, now, out)) {
    setStatus(state, app, instance, "OnHold", now, out);
    deny(state, id, request, "rollout-halted", null, out);
    return;
  }
  respond(id, request.appId, "ok", offer(next), out);
}

/** Denials after which a host is put on hold. */
const HOLDS: ReadonlySet<DenialReason> = new Set([
  "max-updates-per-period",
  "max-concurrent",
  "max-timed-out",
]);

/** Asks the policy. Denies the update if it is against it. */
function isAllowed(
  state: ServiceState,
  context: RequestContext,
  { instance, isOverlooked }: Registration,
  hops: readonly Hop[],
  target: Package,
  out: ServiceOut,
): boolean {
  const { app, group, request, id, now } = context;
  const fixed = state.config.profile === "fixed";
  const versions = hops.map(({ item }) => item.version);
  const isHalted = versions.some((version) => checkHalt(group, version, now, out));
  const verdict = verdictOf(state, context, instance.host, { versions, target, isHalted });
  if (verdict.allowed) {
    const hold = context.advice?.hold ?? null;
    if (hold !== null) deny(state, id, request, hold, null, out);
    return hold === null;
  }
  const { rule, earliest } = verdict;
  if (rule === "max-timed-out") setUpdates(app, group, false, now, out);
  // With `fixed`, a host keeps its place until it is served again, unless others may come first.
  // If more hosts have a place than the limit allows, they would otherwise wait for each other.
  const isInTheWay =
    rule === "max-concurrent" && instance.status !== "Installed" && isOverdue(context, instance);
  const keepsPlace = fixed && instance.updateInProgress && rule !== "not-its-turn" && !isInTheWay;
  if ((HOLDS.has(rule) || rule === "not-its-turn") && !keepsPlace && !isOverlooked)
    setStatus(state, app, instance, "OnHold", now, out);
  deny(state, id, request, rule, earliest, out);
  return false;
}

function decide(
  state: ServiceState,
  { app, group, request, id, now }: RequestContext,
  isOverlooked: boolean,
  hops: readonly Hop[],
  out: ServiceOut,
): void {
  if (isOverlooked) {
    respond(id, request.appId, "ok", { status: "noupdate" }, out);
    return;
  }
  const pending: PendingGrant = {
    id,
    appId: app.id,
    groupId: group.id,
    host: request.machineId,
    bootId: request.bootId,
    hops: hops.map(({ item, isFloor }) => ({ packageId: item.id, isFloor })),
    syncer: request.syncer ?? null,
  };
  const { grantLatency, profile } = state.config;
  if (grantLatency === 0 || profile === "fixed") {
    grant(state, pending, now, out);
    return;
  }
  state.pending.push(pending);
  out.effects.push({ kind: "arm-timer", timer: `grant/${id}`, delay: grantLatency });
}

/** Writes a grant whose timer has fired. */
export function grantDue(state: ServiceState, timer: string, now: Micros, out: ServiceOut): void {
  const at = state.pending.findIndex(({ id }) => `grant/${id}` === timer);
  const pending = state.pending[at];
  if (pending === undefined) return;
  const copy = { ...pending };
  state.pending.splice(at, 1);
  grant(state, copy, now, out);
}

function grant(state: ServiceState, pending: PendingGrant, now: Micros, out: ServiceOut): void {
  const { appId, bootId, groupId, host, id, syncer } = pending;
  const app = state.applications.get(appId);
  const group = app?.groups.get(groupId);
  const instance = app?.instances.get(host);
  const hops = pending.hops.flatMap(({ packageId, isFloor }): Hop[] => {
    const item = app?.packages.get(packageId);
    return item === undefined ? [] : [{ item, isFloor }];
  });
  const last = hops.at(-1)?.item;
  if (app === undefined || group === undefined || instance === undefined || last === undefined)
    return;
  const { version } = last;
  out.facts.push({ kind: "service.granted", host, version });
  setGranted(state, app, instance, version, bootId, now, out);
  if (!group.rolloutInProgress || !group.started.has(version)) {
    group.rolloutInProgress = true;
    group.started.add(version);
    out.facts.push({ kind: "service.rollout", group: group.id, rollout: "started", version });
  }
  if (syncer === null) respond(id, appId, "ok", offer(last), out);
  // Nebraska grants the update also to a server that must not have it, because it would skip the floors.
  else if (syncer === "one-release" && hops.some(({ isFloor }) => isFloor)) {
    respond(id, appId, "ok", { status: "noupdate" }, out);
  } else respond(id, appId, "ok", offerAll(hops), out);
}
