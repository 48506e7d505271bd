import { interned, stepInPlace } from "../../kernel/index.js";
import {
  type Advice,
  compareNebraskaVersions,
  EVENT_RESULT,
  isVersion,
  type OmahaManifest,
  type OmahaRequest,
  type OmahaResponse,
  offer,
  offerAll,
  pathTo,
  recallRequest,
  type ServiceFact,
  targetOf,
  updateService,
} from "../../models/update/index.js";
import type { Arch } from "./catalog.js";
import { noteReturn } from "./control-group/index.js";
import { soakOf } from "./defaults.js";
import { follow, hostRecord, introduce, noteBoot } from "./hosts.js";
import type { Contact } from "./messages.js";
import { holdOf, releaseHold } from "./promotion.js";
import { isBlocked } from "./rollouts.js";
import { seatNewcomer } from "./seats.js";
import { CHECK_ROUND } from "./silence.js";
import type { ServerState, Stray } from "./state.js";
import {
  type AppScope,
  appScope,
  appScopes,
  archOf,
  type GroupScope,
  groupScope,
  isFixed,
  releaseOf,
  type Step,
} from "./step.js";

const STRAYS_MAX = 50;
const STRAY_HOSTS_MAX = 20;

/** Answers one `<app>` of an Omaha request. */
export function answerOmaha(step: Step, request: OmahaRequest, contact: Contact): OmahaResponse {
  const scope = appOf(step.state, request.appId);
  const inGroup = scope && groupOf(scope, request.track, contact.arch);
  if (inGroup !== undefined) {
    // An earlier version may have taken it for a host.
    const isNoHost = isFixed(step.state) && isProbe(request) && !step.decided?.length;
    const response = isNoHost
      ? answerProbe(inGroup, request)
      : askService(step, inGroup, request, contact);
    return withFiles(inGroup, response);
  }
  const { track, machineId: host } = request;
  addStray(step, { appId: scope?.app.id ?? request.appId, track, arch: contact.arch, host });
  // No group has this track, so the service gives its answer for unknown ones.
  return deliver(step, { ...request, track: "" }).response;
}

/** Nebraska leaves ids of this form out of all counts, so that monitors can ask (pkg/api/instances.go). */
const PROBE_ID = /^\{.{8}-.{4}-.{4}-.{4}-.{12}\}$/;

const isProbe = ({ machineId, syncer }: OmahaRequest): boolean =>
  (syncer === undefined ? PROBE_ID : /^\{.+\}$/).test(machineId);

/** A monitor, or another server that copies releases, is no host. It takes no place and is no canary, but gets no stopped release. */
function answerProbe(
  { app, group, records }: GroupScope,
  { appId, syncer, version, updateCheck: isCheck }: OmahaRequest,
): OmahaResponse {
  const target = isBlocked(group) ? null : targetOf(app, group);
  const isBehind = target !== null && compareNebraskaVersions(version, target.version) < 0;
  const path = isBehind ? pathTo("fixed", app, group, target, version) : [];
  const hops = syncer === undefined ? path.slice(0, 1) : path;
  const [first] = hops;
  const isStopped = hops.some(
    ({ item }) =>
      records.stops?.has(item.version) || releaseHold({ app, records }, item.id) !== null,
  );
  const cannotRead = syncer === "one-release" && hops.some(({ isFloor }) => isFloor);
  const offered =
    first === undefined || isStopped || cannotRead
      ? ({ status: "noupdate" } as const)
      : syncer === undefined
        ? offer(first.item)
        : offerAll(hops);
  return {
    appId,
    appStatus: "ok",
    updateCheck: isCheck ? offered : null,
    pollIntervalSeconds: null,
  };
}

function appOf(state: ServerState, id: string): AppScope | undefined {
  return (
    appScope(state, id) ??
    appScopes(state).find(({ records }) => records.spec.productId?.toLowerCase() === id)
  );
}

/** Returns the group of hosts with this track and processor. One for exactly that processor has precedence. */
export function groupOf(scope: AppScope, track: string, arch: Arch): GroupScope | undefined {
  let forAll = "";
  for (const { spec } of scope.records.groups.values()) {
    if (spec.track !== track && spec.id !== track) continue;
    const own = archOf(scope, scope.app.groups.get(spec.id)?.channelId ?? null);
    if (own === arch) return groupScope(scope, spec.id);
    if (own === "all") forAll = spec.id;
  }
  return groupScope(scope, forAll);
}

export function addStray({ state, now }: Step, stray: Omit<Stray, "at" | "requests">): void {
  const { strays } = state;
  const { appId, track, arch, reason } = stray;
  const key = JSON.stringify(
    reason === undefined ? [appId, track, arch] : [appId, track, arch, reason],
  );
  const before = strays.get(key);
  const requests = (before?.requests ?? 0) + 1;
  const others = (before ? [{ host: before.host, at: before.at }, ...(before.others ?? [])] : [])
    .filter(({ host }) => host !== stray.host)
    .slice(0, STRAY_HOSTS_MAX - 1);
  strays.delete(key);
  strays.set(key, { ...stray, at: now, requests, ...(others.length > 0 && { others }) });
  if (strays.size > STRAYS_MAX) strays.delete(strays.keys().next().value ?? "");
}

export function hostCount({ apps }: ServerState): number {
  let hosts = 0;
  for (const app of apps.values()) hosts += app.hosts.size;
  return hosts;
}

/** Whether the service has as many hosts as it may. */
export function isFull(state: ServerState): boolean {
  return hostCount(state) >= state.settings.hostsMax;
}

/** Lets the service answer a host of a group, and keeps the books. */
export function askService(
  step: Step,
  scope: GroupScope,
  request: OmahaRequest,
  { alias, address, platform, firstVersion }: Omit<Contact, "arch">,
): OmahaResponse {
  const { app, group, record, records } = scope;
  const { machineId, events } = request;
  const { groupId: groupBefore, updateInProgress: wasUpdating } =
    app.instances.get(machineId) ?? {};
  const refusal =
    machineId === "" ? "no-id" : groupBefore === undefined && isFull(step.state) ? "full" : null;
  // The service doesn't register a host without a version.
  const version = refusal === null ? request.version : "";
  const known = records.hosts.get(machineId);
  if (known !== undefined) noteBoot(step, scope, known, request);
  if (isVersion(app.dialect, version)) seatNewcomer(step, scope, machineId);
  const own = { ...request, appId: app.id, track: group.track, version };
  const { facts, response } =
    step.decided === undefined
      ? deliver(step, own, adviceOf(step, scope, own))
      : recalled(step, scope, own);
  const instance = app.instances.get(machineId);
  if (request.updateCheck && !isVersion(app.dialect, version)) {
    const arch = archOf(scope, group.channelId) ?? "all";
    addStray(step, {
      appId: app.id,
      track: record.spec.track,
      arch,
      host: machineId || address,
      reason: refusal ?? "bad-version",
    });
  }
  if (instance === undefined) return response;
  const host = hostRecord(step, scope, instance.host);
  if (known === undefined) noteBoot(step, scope, host, request);
  if (platform && platform !== host.platform) host.platform = interned(platform);
  if (firstVersion && firstVersion !== host.firstVersion)
    host.firstVersion = interned(firstVersion);
  const hasNewAlias = !host.isRenamed && alias !== "" && alias !== host.alias;
  if (hasNewAlias) host.alias = alias;
  if (address !== host.address) host.address = address;
  // A host that somebody has repaired after its update has not slept.
  if (!wasUpdating) noteReturn(step, host);
  host.heardAt = step.now;
  if (hasNewAlias || groupBefore !== instance.groupId) introduce(step, scope, instance);
  if (request.updateCheck) {
    host.refusal = null;
    // A log has a denial only when its reason changes.
    if (step.decided === undefined && !facts.some(({ kind }) => kind === "service.denied"))
      host.denial = null;
  }
  follow(step, scope, facts, events.find(({ result }) => result === EVENT_RESULT.error)?.errorCode);
  return response;
}

/** What update_engine reports as its earlier version if it has never installed an update. */
const NEVER_UPDATED = "0.0.0.0";

function adviceOf({ state, now }: Step, scope: GroupScope, request: OmahaRequest): Advice {
  const { machineId: host, version, events, updateCheck } = request;
  const { isShared = false, updatedAt = -Infinity } = scope.records.hosts.get(host) ?? {};
  const { updateTimeout } = scope.group.policy;
  const soak = soakOf(scope.group.policy);
  return {
    hold: updateCheck ? holdOf(state, scope, { host, version }, now) : null,
    isShared: isShared || events.some(({ previousVersion }) => previousVersion === NEVER_UPDATED),
    excusesDownloads: isFixed(state),
    // Later, an old version more likely means that the host was installed anew.
    isWatched: isFixed(state) && now - updatedAt <= Math.max(soak, updateTimeout) + CHECK_ROUND,
  };
}

interface Delivered {
  readonly facts: readonly ServiceFact[];
  readonly response: OmahaResponse;
}

/** Nobody waits for the response to a request that is recalled. */
function recalled(
  { state, now, decided = [] }: Step,
  { app, group }: GroupScope,
  request: OmahaRequest,
): Delivered {
  const facts = decided.filter((fact): fact is ServiceFact => fact.kind.startsWith("service."));
  return {
    facts: recallRequest(state.service, { app, group, request, facts }, now),
    response: { appId: app.id, appStatus: "ok", updateCheck: null, pollIntervalSeconds: null },
  };
}

function deliver({ state, now }: Step, request: OmahaRequest, advice?: Advice): Delivered {
  const stimulus = { kind: "omaha-request", id: 0, request, ...(advice && { advice }) } as const;
  const { facts, effects } = stepInPlace(updateService, state.service, stimulus, now);
  const [reply] = effects;
  if (reply?.kind !== "omaha-response") throw new Error("the service has not answered at once");
  return { facts, response: reply.response };
}

/** Adds what only real hosts need to the offers of a response. */
function withFiles(scope: GroupScope, response: OmahaResponse): OmahaResponse {
  return mapOffers(response, (offer) => {
    const { sha1 = "", extraFiles = [] } = releaseOf(scope, offer.version)?.spec ?? {};
    return { sha1, extraFiles };
  });
}

/** Returns a response in which each offer has the fields that `fieldsOf` returns for it. */
export function mapOffers(
  response: OmahaResponse,
  fieldsOf: (offer: OmahaManifest) => Partial<OmahaManifest>,
): OmahaResponse {
  const { updateCheck } = response;
  if (updateCheck?.status === "ok") {
    const manifest = { ...updateCheck.manifest, ...fieldsOf(updateCheck.manifest) };
    return { ...response, updateCheck: { status: "ok", manifest } };
  }
  if (updateCheck?.status !== "releases") return response;
  const releases = updateCheck.releases.map((offer) => ({ ...offer, ...fieldsOf(offer) }));
  return { ...response, updateCheck: { status: "releases", releases } };
}
