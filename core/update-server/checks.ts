import { stepInPlace } from "../kernel/index.js";
import {
  compareVersions,
  EVENT_RESULT,
  type OmahaManifest,
  type OmahaRequest,
  type OmahaResponse,
  offerAll,
  pathTo,
  targetOf,
  updateService,
} from "../update/index.js";
import type { Arch } from "./catalog.js";
import { follow, hostRecord, introduce } from "./hosts.js";
import type { Contact } from "./messages.js";
import { isBlocked } from "./rollouts.js";
import type { ReleaseRecord, ServerState } from "./state.js";
import {
  type AppScope,
  appScope,
  appScopes,
  type GroupScope,
  groupScope,
  type Step,
} from "./step.js";

const STRAYS_MAX = 50;

/** Answers one `<app>` of an Omaha request. */
export function answerOmaha(step: Step, request: OmahaRequest, contact: Contact): OmahaResponse {
  const scope = appOf(step.state, request.appId);
  const inGroup = scope && groupOf(scope, request.track, contact.arch);
  if (inGroup !== undefined) {
    const isServer = request.syncer !== undefined && /^\{.+\}$/.test(request.machineId);
    const response =
      isServer && step.state.service.config.profile === "fixed"
        ? answerServer(inGroup, request)
        : askService(step, inGroup, request, contact);
    return withFiles(inGroup, response);
  }
  addStray(step, scope?.app.id ?? request.appId, request.track, contact.arch, request.machineId);
  // No group has this track, so the service gives its answer for unknown ones.
  return deliver(step, { ...request, track: "" }).response;
}

/** Another server that copies releases is no host. It takes no place and is no canary, but it gets no stopped release. */
function answerServer(
  { app, group }: GroupScope,
  { appId, syncer, version }: OmahaRequest,
): OmahaResponse {
  const target = isBlocked(group) ? null : targetOf(app, group);
  const isBehind = target !== null && compareVersions(version, target.version) < 0;
  const hops = isBehind ? pathTo("fixed", app, group, target, version) : [];
  const canRead = syncer === "all-releases" || !hops.some(({ isFloor }) => isFloor);
  const updateCheck = isBehind && canRead ? offerAll(hops) : ({ status: "noupdate" } as const);
  return { appId, appStatus: "ok", updateCheck, pollIntervalSeconds: null };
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

export function archOf({ records }: AppScope, channelId: string | null): Arch | undefined {
  return records.channels.get(channelId ?? "")?.spec.arch;
}

export function addStray(
  { state, now }: Step,
  appId: string,
  track: string,
  arch: Arch,
  host: string,
): void {
  const { strays } = state;
  const key = JSON.stringify([appId, track, arch]);
  const requests = (strays.get(key)?.requests ?? 0) + 1;
  strays.delete(key);
  strays.set(key, { appId, track, arch, host, at: now, requests });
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
  { alias, address }: Omit<Contact, "arch">,
): OmahaResponse {
  const { app, group } = scope;
  const { machineId, events } = request;
  const groupBefore = app.instances.get(machineId)?.groupId;
  // The service doesn't register a host without a version.
  const isRefused = machineId === "" || (groupBefore === undefined && isFull(step.state));
  const version = isRefused ? "" : request.version;
  const { facts, response } = deliver(step, {
    ...request,
    appId: app.id,
    track: group.track,
    version,
  });
  const instance = app.instances.get(machineId);
  if (instance === undefined) return response;
  const host = hostRecord(step, scope, instance.host);
  const hasNewAlias = !host.isRenamed && alias !== "" && alias !== host.alias;
  if (hasNewAlias) host.alias = alias;
  if (address !== host.address) host.address = address;
  host.heardAt = step.now;
  if (hasNewAlias || groupBefore !== instance.groupId) introduce(step, scope, instance);
  if (request.updateCheck) {
    host.refusal = null;
    if (!facts.some(({ kind }) => kind === "service.denied")) host.denial = null;
  }
  follow(step, scope, facts, events.find(({ result }) => result === EVENT_RESULT.error)?.errorCode);
  return response;
}

function deliver({ state, now }: Step, request: OmahaRequest) {
  const stimulus = { kind: "omaha-request", id: 0, request } as const;
  const { facts, effects } = stepInPlace(updateService, state.service, stimulus, now);
  const [reply] = effects;
  if (reply?.kind !== "omaha-response") throw new Error("the service has not answered at once");
  return { facts, response: reply.response };
}

/** Returns the release with a version on a group's way: a floor, or the one that it is offered. */
export function releaseOf(
  { app, group, records }: GroupScope,
  version: string,
): ReleaseRecord | undefined {
  const channel = app.channels.get(group.channelId ?? "");
  return [group.steering?.pinned, channel?.packageId, ...(channel?.floors ?? [])]
    .map((id) => records.releases.get(id ?? ""))
    .find((release) => release?.spec.version === version);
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
