import { DAY, type Micros } from "../kernel/index.js";
import {
  compareNebraskaVersions,
  denialKey,
  type Instance,
  type InstanceStatus,
  nextPackage,
  type Package,
  peekVerdict,
  targetOf,
} from "../models/update/index.js";
import {
  type GroupScope,
  type HostRecord,
  historyOf,
  holdOf,
  type ReleaseProgress,
  rolloutOf,
} from "../operate/update-server/index.js";
import { type Wait, waitCause } from "../rules/waits/index.js";
import { exactDuration, updateErrorText } from "../view/index.js";
import {
  type Denial,
  groupWait,
  holdObstacles,
  longestOf,
  obstacleFrom,
  policyObstacles,
  UNLIMITED,
} from "./denial.js";
import type { Moment } from "./moment.js";
import { waveFinder, wavesOf } from "./waves.js";

/** A host with its group. */
export interface HostScope extends GroupScope {
  readonly instance: Instance;
  readonly host: HostRecord;
}

/** A text, and until when it holds on the service's clock, if that is known. */
type Said = readonly [text: string, until?: Micros | null];

/** What a host does or why it waits, by its standing. */
export const HOST_SENTENCES: Readonly<
  Record<ReleaseProgress, (moment: Moment, scope: HostScope) => Said>
> = {
  done(_, { app, group, instance: { version }, host }) {
    const offered = targetOf(app, group)?.version ?? version;
    const runs =
      compareNebraskaVersions(version, offered) === 0
        ? `Runs ${version}, the release of its group`
        : `Runs ${version}, which is newer than its group's ${offered}; no host is downgraded`;
    const boots = host.unexpectedBoots?.count ?? 0;
    if (boots > 1) return [`${runs}; it has rebooted ${boots} times without an update`];
    return [
      host.refusal === null ? runs : `${runs}; its reboot was refused, because ${host.refusal}`,
    ];
  },
  updating: (moment, scope) => [stageText(moment, scope) + delayText(moment, scope)],
  silent(moment, scope) {
    const { isLost, updateInProgress, version } = scope.instance;
    if (!isLost) return ["Has not checked for a day or more, so its state is unknown"];
    if (!updateInProgress)
      return [`Fell silent after its update to ${version}, so its state is unknown`];
    const isMissing = rolloutOf(moment.state, scope)?.missing?.hosts.includes(scope.instance.host);
    const place = isMissing
      ? "it keeps its place until it returns or is forgotten"
      : "its place is free";
    return [
      `${stageText(moment, scope)}; it has been silent for more than ${exactDuration(scope.group.policy.updateTimeout)}, so its result is unknown and ${place}`,
    ];
  },
  waiting: pending,
  failed: pending,
};

const STAGES: Readonly<Partial<Record<InstanceStatus, (version: string) => string>>> = {
  Downloading: (version) => `Is downloading ${version}`,
  // Nebraska ignores the report of the installation, so this may be the last one before the reboot.
  Downloaded: (version) => `Has downloaded ${version}, and is yet to report that it runs it`,
  Installed: (version) =>
    `Has installed ${version}, and waits for its reboot or its first check after that`,
};

function stageText({ state }: Moment, { instance, host }: HostScope): string {
  const version = instance.lastUpdateVersion ?? "";
  if (host.refusal !== null)
    return `Waits to reboot into ${version}; it was refused a slot, because ${host.refusal}`;
  for (const [name, { holders }] of instance.status === "Installed" ? state.rebootGroups : []) {
    if (holders.has(instance.host))
      return `Has installed ${version}, and has a slot of the reboot group ${name} to reboot`;
  }
  const stage = instance.status === null ? undefined : STAGES[instance.status];
  return stage?.(version) ?? `Was granted ${version}, and has reported no progress yet`;
}

function delayText({ state, now }: Moment, { group, instance, host }: HostScope): string {
  const { updateTimeout } = group.policy;
  if (now - instance.lastGranted <= updateTimeout) return "";
  const late =
    now - host.heardAt >= DAY
      ? "it has been silent for a day or more"
      : `it is past the update timeout of ${exactDuration(updateTimeout)}`;
  if (state.service.config.profile !== "fixed") return `; ${late}`;
  if (instance.awaitsReboot) return `; ${late}, so its place is free`;
  const until = group.policy.keepsPlaces ? "is forgotten" : "falls silent";
  return `; ${late}, and counts as updating until it reports its result or ${until}`;
}

/** For a host that is not updating, and doesn't run its group's release. */
function pending(moment: Moment, scope: HostScope): Said {
  const { state } = moment;
  const { app, group, instance, host } = scope;
  const target = targetOf(app, group);
  if (target === null)
    return [`Is offered no release, because ${waitCause(noRelease(moment, scope))}`];
  const next = nextPackage(state.service.config.profile, app, group, target, instance.version);
  const wanted =
    next === target ? next.version : `${next.version} (a floor before ${target.version})`;
  const obstacle = obstacleOf(scope, next);
  if (obstacle !== null) return [`Is not offered ${wanted}, because ${waitCause(obstacle)}`];
  const isBarred =
    state.service.denied.has(denialKey(instance.host, next.version)) && remembers(moment, scope);
  const hasFailed = instance.status === "Error" && instance.lastUpdateVersion === next.version;
  const failure = isBarred || hasFailed ? failureText(host, next.version) : null;
  if (isBarred) return [`${failure}; it is not offered this release again`];
  const wait = longestWait(moment, scope, target);
  if (wait === null) {
    return [
      failure === null
        ? `Waits only for its next check; the policy allows it ${wanted} now`
        : `${failure}; it may try again at its next check`,
    ];
  }
  const waits = failure === null ? `Waits for ${wanted}` : `${failure}; it waits to try again`;
  return [`${waits}, because ${waitCause(wait)}`, wait.until ?? null];
}

/** Of all that the policy and the rollout have against a host, what lasts longest; null if it may update now. */
function longestWait(moment: Moment, scope: HostScope, target: Package): Wait | null {
  const { state, now } = moment;
  const { app, group, instance } = scope;
  const policy = { ...group.policy, ...UNLIMITED, officeHours: false };
  const own = peekVerdict(state.service, app, { ...group, policy }, instance, now);
  // In profile `fixed`, a host that asks again takes its own place.
  const isCounted =
    state.service.config.profile === "fixed" &&
    instance.lastUpdateVersion !== null &&
    now - instance.lastGranted < policy.periodInterval;
  const obstacles = [
    ...(own.allowed ? [] : [obstacleFrom(moment, scope, hostWait(moment, scope, target, own))]),
    ...policyObstacles(moment, scope, isCounted ? instance.host : null),
    ...holdObstacles(moment, scope, holdOf(state, scope, instance, now)),
  ];
  return longestOf(moment, scope, obstacles)?.wait ?? null;
}

function remembers({ state }: Moment, { group }: GroupScope): boolean {
  return state.service.config.profile === "fixed" || group.policy.remembersFailures === true;
}

function noRelease({ state }: Moment, scope: GroupScope): Wait {
  const rollout = rolloutOf(state, scope);
  if (rollout?.status === "aborted") return { rule: "release-aborted", version: rollout.version };
  const channel = scope.records.channels.get(scope.group.channelId ?? "");
  return channel === undefined
    ? { rule: "no-channel" }
    : { rule: "empty-channel", channel: channel.spec.name };
}

/** What keeps a release from a host before the policy is asked; null if nothing does. */
function obstacleOf({ app, group, records, host }: HostScope, next: Package): Wait | null {
  if (next.channelsBlacklist.includes(group.channelId ?? "")) return { rule: "barred" };
  const release = records.releases.get(next.id);
  if (app.dialect !== "zincati" || host.denial !== "no-package" || release === undefined)
    return null;
  // A check from before the release was published is denied for the same reason.
  const { commit, image } = release.spec;
  const since = app.channels.get(group.channelId ?? "")?.since ?? 0;
  if ((commit && image) || host.heardAt <= since) return null;
  return { rule: image ? "no-commit" : "no-image" };
}

/** Says why a version has failed on a host, if its history still has that. */
export function failureText(host: HostRecord, version: string): string {
  const error = historyOf(host).findLast((at) => at.status === "Error" && at.version === version);
  const failed = `The update to ${version} failed`;
  return error === undefined ? failed : `${failed}: ${updateErrorText(error.errorCode)}`;
}

function hostWait(moment: Moment, scope: HostScope, target: Package, denial: Denial): Wait {
  if (denial.rule !== "not-its-turn") {
    // A halt pauses the group, or in profile `faithful` switches its updates off.
    const isHalt =
      (denial.rule === "updates-disabled" || denial.rule === "rollout-paused") &&
      rolloutOf(moment.state, scope)?.status === "halted";
    return groupWait(moment, scope, isHalt ? { ...denial, rule: "rollout-halted" } : denial);
  }
  const until = denial.earliest;
  if (until === null) return { rule: "in-no-wave" };
  const waves = wavesOf(scope.group.policy);
  if (waves.length === 0) return { rule: "throttled", until };
  const index = waveFinder(scope.group, target.version)(scope.instance.host);
  return { rule: "later-wave", wave: index + 1, waves: waves.length, until };
}
