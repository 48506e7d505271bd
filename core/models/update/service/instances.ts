import { DAY, type Micros, type Out } from "../../../kernel/index.js";
import { RECENT, recount, uncount } from "./counts.js";
import { ended, heard, newTrial, type UpdateOutcomes } from "./halt.js";
import type { OmahaRequest } from "./omaha.js";
import type {
  Advice,
  Application,
  Group,
  Instance,
  InstanceStatus,
  ServiceEffect,
  ServiceFact,
  ServiceState,
} from "./state.js";
import { isVersion } from "./version.js";

export type ServiceOut = Out<ServiceFact, ServiceEffect>;

/** The context of one host's request. */
export interface RequestContext {
  readonly app: Application;
  readonly group: Group;
  readonly request: OmahaRequest;
  readonly id: number;
  readonly now: Micros;
  readonly advice?: Advice | undefined;
}

export interface Registration {
  readonly instance: Instance;
  /**
   * Nebraska reads a host before it writes the registration, and doesn't find one that was silent for a day, or that it
   * knows from another application only. Until the next request, it can't change anything about such a host.
   */
  readonly isOverlooked: boolean;
}

/** Registers a host. Returns null if the version that it reports is invalid. */
export function register(
  state: ServiceState,
  { app, group, request, now }: RequestContext,
  out: ServiceOut,
): Registration | null {
  const { machineId: host, version } = request;
  if (!isVersion(app.dialect, version)) return null;
  const faithful = state.config.profile === "faithful";
  const known = app.instances.get(host);
  if (known === undefined) {
    const isOverlooked =
      faithful && [...state.applications.values()].some(({ instances }) => instances.has(host));
    app.instances.set(host, newInstance(host, group.id, version, now));
    // Not the new object, because the map of a draft contains another one.
    const instance = app.instances.get(host) as Instance;
    recount(state, app, instance, now);
    out.facts.push(instanceFact(instance));
    return { instance, isOverlooked };
  }
  const isOverlooked = faithful && now - known.lastCheck >= DAY;
  const hasMoved = known.groupId !== group.id;
  const hasChanged = known.version !== version || hasMoved;
  if (hasChanged || now - known.lastCheck > RECENT) {
    if (hasMoved) {
      closeTrial(app, known, null);
      uncount(app, known);
    }
    known.lastCheck = now;
    known.version = version;
    known.groupId = group.id;
    recount(state, app, known, now);
  }
  if (hasChanged) out.facts.push(instanceFact(known));
  return { instance: known, isOverlooked };
}

/** Frees the place of a host that is updating. Its result still counts if it comes. */
export function giveUp(
  state: ServiceState,
  app: Application,
  instance: Instance,
  why: "isLost" | "awaitsReboot",
  now: Micros,
): void {
  instance[why] = true;
  recount(state, app, instance, now);
}

/** A host that is updating has not vanished. */
export function noteContact(state: ServiceState, { app, request, now }: RequestContext): void {
  const instance = app.instances.get(request.machineId);
  if (instance?.isLost) {
    delete instance.isLost;
    recount(state, app, instance, now);
  }
  if (instance === undefined || !instance.updateInProgress) return;
  const trial = trialOf(app, instance);
  if (trial?.open.has(instance.host) === true) heard(trial, instance.host, now);
}

/** What became of the version that a host was granted last, in its group. */
export function trialOf(
  app: Application,
  { groupId, lastUpdateVersion }: Instance,
): UpdateOutcomes | undefined {
  return app.groups.get(groupId)?.trials.get(lastUpdateVersion ?? "");
}

/** Removes a host. Its update, if it has one, says nothing about the version. */
export function unregister(app: Application, instance: Instance): void {
  closeTrial(app, instance, null);
  uncount(app, instance);
  app.instances.delete(instance.host);
}

function newInstance(host: string, groupId: string, version: string, lastCheck: Micros): Instance {
  return {
    host,
    groupId,
    status: null,
    version,
    lastCheck,
    lastUpdateVersion: null,
    lastGranted: 0,
    updateInProgress: false,
    grantBootId: "",
  };
}

/** Writes a grant. Nebraska writes nothing if the host already has one. */
export function setGranted(
  state: ServiceState,
  app: Application,
  instance: Instance,
  version: string,
  bootId: string,
  now: Micros,
  out: ServiceOut,
): void {
  if (state.config.profile === "faithful" && instance.status === "UpdateGranted") return;
  closeTrial(app, instance, null);
  delete instance.awaitsReboot;
  instance.lastGranted = now;
  instance.lastUpdateVersion = version;
  instance.updateInProgress = true;
  instance.grantBootId = bootId;
  instance.status = "UpdateGranted";
  recount(state, app, instance, now);
  const trials = app.groups.get(instance.groupId)?.trials;
  if (trials?.has(version) === false) trials.set(version, newTrial());
  const trial = trials?.get(version);
  if (trial !== undefined) heard(trial, instance.host, now);
  out.facts.push(instanceFact(instance));
}

/**
 * Writes another status. `isGood` tells whether the end of an update speaks for or against the version; null if neither.
 */
export function setStatus(
  state: ServiceState,
  app: Application,
  instance: Instance,
  status: InstanceStatus,
  now: Micros,
  out: ServiceOut,
  isGood: boolean | null = null,
): void {
  if (instance.status === status) return;
  instance.status = status;
  if (status === "Complete") instance.version = instance.lastUpdateVersion ?? instance.version;
  if (
    status === "Complete" ||
    status === "Error" ||
    status === "Undefined" ||
    status === "OnHold"
  ) {
    instance.updateInProgress = false;
    closeTrial(app, instance, isGood);
  }
  recount(state, app, instance, now);
  out.facts.push(instanceFact(instance));
}

function closeTrial(app: Application, instance: Instance, isGood: boolean | null): void {
  const trial = trialOf(app, instance);
  if (trial !== undefined) ended(trial, instance.host, isGood);
}

function instanceFact(instance: Instance): ServiceFact {
  const { host, status, version } = instance;
  return { kind: "service.instance", host, status: status ?? "none", version };
}
