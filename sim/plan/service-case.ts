import { setImmediate as nextTurn } from "node:timers/promises";
import type { ForecastQuestion } from "../../core/dashboard/index.js";
import { DAY, HOUR, MINUTE, type Micros } from "../../core/kernel/index.js";
import {
  type Application,
  compareNebraskaVersions,
  type Dialect,
  denialKey,
  type Group,
  type Instance,
  isVersion,
  type NebraskaPolicy,
  nextPackage,
  type Package,
  type ServiceState,
  targetOf,
  wavesSince,
} from "../../core/models/update/index.js";
import {
  type AppScope,
  appScope,
  compareRelease,
  type Losses,
  type Refusal,
  type Rollout,
  type ServerState,
  SURVIVED_AFTER,
} from "../../core/operate/update-server/index.js";
import { zoneTable } from "../scenario/index.js";
import { HORIZON } from "./forecast.js";
import type { InitialHosts } from "./initial-hosts.js";
import type { RolloutPlan } from "./rollout-plan.js";
import { durationsOf, type HostHabits, type Source } from "./service-durations.js";

/** A question with a copy of all that its answer depends on. */
export interface ServiceCase extends Pick<RolloutPlan, "version" | "start" | "profile" | "zones"> {
  readonly initial: InitialHosts;
  readonly counts: Readonly<HostCounts>;
  readonly dialect: Dialect;
  readonly present: NebraskaPolicy;
  readonly proposed: NebraskaPolicy | null;
  /** The forecast is that of a rollout which is resumed now. */
  readonly stopped: "paused" | "halted" | null;
  /** The lowest stage of the other groups that are yet to pass the release, or will get it with this one. */
  readonly firstStage: number;
  /** How often the application's hosts fall silent without an update. */
  readonly usual: Losses;
  readonly foundAfter: Micros;
  readonly sources: { readonly install: Source; readonly reboot: Source };
}

interface HostCounts {
  /** Each host of the group is one of these four. The release is not offered again where it has `failed`. */
  needing: number;
  done: number;
  failed: number;
  silent: number;
  /** Silent hosts that keep a place among the updating hosts. */
  stuck: number;
  /** Hosts that need the release, and have missed several checks, or install another version first. */
  overdue: number;
  indirect: number;
}

/** Stands for a release that is newer than all others. */
const NEXT_VERSION = `${Number.MAX_SAFE_INTEGER}.0.0`;

/** As in `orrery plan rollout`. */
const FOUND_AFTER: Micros = 5 * HOUR;

/** From `SURVIVED_AFTER` to a host's next check, on average. For update_engine that is its third. */
const UNTIL_NEXT_CHECK: Readonly<Record<Dialect, Micros>> = {
  flatcar: 15 * MINUTE,
  omaha: 15 * MINUTE,
  zincati: 3 * MINUTE,
};

const OVERDUE_AFTER: Micros = 2 * HOUR;

/** Hosts that are copied before the service may answer requests again. A later change of a host counts as made at the start. */
const HOSTS_PER_TURN = 4_096;

/** Copies what a question needs. This is the only part of a forecast that runs in the service's thread. */
export async function caseOf(
  state: ServerState,
  now: Micros,
  question: ForecastQuestion,
  habits: HostHabits,
): Promise<ServiceCase | Refusal> {
  const { appId, assume = {}, groupId, policy = null } = question;
  const { service } = state;
  const app = service.applications.get(appId);
  const group = app?.groups.get(groupId);
  const record = state.apps.get(appId)?.groups.get(groupId);
  if (app === undefined || group === undefined || record === undefined) {
    const message = `There is no group ${JSON.stringify(groupId)} in the application ${JSON.stringify(appId)}.`;
    return { ok: false, problem: "not-found", message };
  }
  const start = service.config.epoch + now;
  const zones = [...service.config.zones];
  if (policy?.officeHours && !zones.some(({ name }) => name === policy.timezone)) {
    const table = zoneTable(policy.timezone, start, HORIZON);
    if (table === null) return invalid("time zone", policy.timezone, "one such as Europe/Berlin");
    zones.push({ name: policy.timezone, table });
  }
  if (question.version !== undefined && !isVersion(app.dialect, question.version)) {
    return invalid("version", question.version, "one such as 4081.2.0");
  }
  const { usual } = compareRelease(
    { state, now },
    appScope(state, appId) as AppScope,
    [],
  ).comparison;
  const members: Instance[] = [];
  for (const each of app.instances.values()) if (each.groupId === groupId) members.push(each);
  const offered = targetOf(app, group)?.version;
  let version = question.version ?? offered ?? NEXT_VERSION;
  const rollout = state.rollouts.get(record.rollout ?? 0);
  const missing = new Set(rollout?.version === version ? rollout.missing?.hosts : []);
  let hosts = await hostsOf(service, app, group, members, missing, version, now);
  if (question.version === undefined && hosts.counts.needing === 0) {
    version = NEXT_VERSION;
    hosts = await hostsOf(service, app, group, members, new Set(), version, now);
  }
  const { present, stopped, ...progress } = progressOf(app, group, rollout, version, now);
  const { install, reboot, sources } = durationsOf(record.observed, assume, app.dialect, habits);
  const { counts, ...columns } = hosts;
  const others = [...app.groups.values()].filter(({ id, channelId }) => {
    const own = state.rollouts.get(state.apps.get(appId)?.groups.get(id)?.rollout ?? 0);
    if (id === groupId) return false;
    if (own?.version !== version) return channelId === group.channelId;
    return own.hasPassed !== true && own.status !== "aborted";
  });
  return {
    version,
    start,
    profile: service.config.profile,
    zones,
    initial: {
      ...columns,
      ...progress,
      ...(service.config.profile === "fixed" && {
        seated: members.filter(({ lastCheck }) => now - lastCheck < DAY).map(({ host }) => host),
      }),
      isPublished: version === offered,
      isVersionKnown: version !== NEXT_VERSION,
      install,
      reboot,
      checks: habits.checks,
      survival: SURVIVED_AFTER + UNTIL_NEXT_CHECK[app.dialect],
    },
    counts,
    dialect: app.dialect,
    present,
    proposed: policy,
    stopped,
    firstStage: Math.min(...others.map(({ policy }) => policy.stage ?? Infinity)),
    foundAfter: assume.foundAfter ?? FOUND_AFTER,
    sources,
    usual,
  };
}

/** Says how far the rollout of a version is. One that the group is not offered begins now. */
function progressOf(
  app: Application,
  group: Group,
  rollout: Rollout | undefined,
  version: string,
  now: Micros,
): Pick<ServiceCase, "present" | "stopped"> &
  Pick<InitialHosts, "wavesSince" | "openTurn" | "trial"> {
  const isOffered = version === targetOf(app, group)?.version;
  const status = isOffered ? rollout?.status : undefined;
  const isStill = status === "paused" || status === "halted";
  // A rollout that only its policy pauses is shown with that policy.
  const stopped = isStill && (status === "halted" || group.steering?.isPaused) ? status : null;
  const wavesUntil = isStill ? (rollout?.statusAt ?? now) : now;
  // Both resuming and another release undo the stop after a first failure.
  const isEnabled =
    stopped !== null || (rollout?.status === "halted" && rollout.haltReason === "first-failure");
  // Resuming a halted rollout clears the counts of the halt rules.
  const trial = isOffered && stopped !== "halted" ? group.trials.get(version) : undefined;
  const heard = [...(trial?.open.values() ?? [])];
  return {
    wavesSince: isOffered ? wavesSince(app, group, now) - wavesUntil : 0,
    ...(isOffered && rollout?.openTurn !== undefined && { openTurn: rollout.openTurn }),
    trial: {
      ended: trial?.ended.size ?? 0,
      failed: trial?.failed.size ?? 0,
      silent: heard.filter((at) => now - at > group.policy.updateTimeout).length,
    },
    present: { ...group.policy, ...(isEnabled && { updatesEnabled: true }) },
    stopped,
  };
}

function invalid(what: string, found: string, expected: string): Refusal {
  const message = `Found the ${what} ${JSON.stringify(found)}, but expected ${expected}.`;
  return { ok: false, problem: "invalid", message };
}

type Columns = Pick<
  InitialHosts,
  "ids" | "hops" | "checked" | "granted" | "updating" | "attempted"
>;

async function hostsOf(
  service: ServiceState,
  app: Application,
  group: Group,
  members: readonly Instance[],
  missing: ReadonlySet<string>,
  version: string,
  now: Micros,
): Promise<Columns & { readonly counts: HostCounts }> {
  const size = members.length;
  const hops = new Uint16Array(size);
  const checked = new Float64Array(size);
  const granted = new Float64Array(size).fill(Number.NEGATIVE_INFINITY);
  const updating = new Uint8Array(size);
  const counts = { needing: 0, done: 0, failed: 0, silent: 0, stuck: 0, overdue: 0, indirect: 0 };
  let attempted = 0;
  const pathFrom = pathsTo(service, app, group, version);
  const { config, denied } = service;
  const isFixed = config.profile === "fixed";
  const mayHaveFailed = new Set([...denied].map((key) => key.slice(0, key.lastIndexOf(" "))));
  const copy = (instance: Instance, i: number): void => {
    const { host, lastCheck, lastGranted, lastUpdateVersion, updateInProgress } = instance;
    const isSilent = now - lastCheck >= DAY || instance.isLost === true;
    if (isSilent) counts.silent++;
    const keepsPlace = isFixed && updateInProgress && (!instance.isLost || missing.has(host));
    if (isSilent && !keepsPlace) return;
    checked[i] = Math.min(0, lastCheck - now);
    if (lastUpdateVersion !== null) granted[i] = Math.min(0, lastGranted - now);
    const hasEnded = lastUpdateVersion === version && !updateInProgress;
    if (hasEnded && (!isFixed || instance.version === version)) attempted++;
    const path = pathFrom(instance.version);
    if (isSilent) {
      counts.stuck++;
      updating[i] = 1;
    } else if (path.length === 0) counts.done++;
    else if (mayHaveFailed.has(host) && path.some((hop) => denied.has(denialKey(host, hop)))) {
      counts.failed++;
    } else {
      counts.needing++;
      updating[i] = Number(updateInProgress);
      hops[i] = updateInProgress ? 1 + pathFrom(lastUpdateVersion ?? "").length : path.length;
      if (hops[i] !== 1) counts.indirect++;
      if (now - lastCheck > OVERDUE_AFTER) counts.overdue++;
    }
  };
  for (let from = 0; from < size; from += HOSTS_PER_TURN) {
    if (size > HOSTS_PER_TURN) await nextTurn();
    for (let i = from; i < Math.min(size, from + HOSTS_PER_TURN); i++)
      copy(members[i] as Instance, i);
  }
  const ids = members.map(({ host }) => host);
  return { ids, hops, checked, granted, updating, attempted, counts };
}

/** Returns a function for the versions that a host installs on its way. Groups have few versions, so it remembers them. */
function pathsTo(
  { config }: ServiceState,
  app: Application,
  group: Group,
  version: string,
): (from: string) => readonly string[] {
  // The release may not exist yet, and only its version matters.
  const target = { id: "", version } as Package;
  const known = new Map<string, string[]>();
  return (from) => {
    let path = known.get(from);
    if (path !== undefined) return path;
    path = [];
    for (let at = from; compareNebraskaVersions(at, version) < 0; path.push(at)) {
      at = nextPackage(config.profile, app, group, target, at).version;
    }
    known.set(from, path);
    return path;
  };
}
