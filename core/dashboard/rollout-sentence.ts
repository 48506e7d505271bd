import { MINUTE } from "../kernel/index.js";
import { type DenialReason, targetOf, updateStats, wavesSince } from "../models/update/index.js";
import {
  type AppScope,
  comparisonText,
  evidenceOf,
  type GroupScope,
  type HaltReason,
  holdOf,
  hostNames,
  lostNodes,
  lostNodesText,
  type Rollout,
  type RolloutStatus,
  silentHosts,
  soakOf,
  standingOf,
} from "../operate/update-server/index.js";
import { waitCause } from "../rules/waits/index.js";
import { counted, exactDuration, plural } from "../view/index.js";
import { holdObstacles, longestOf, policyObstacles } from "./denial.js";
import type { Moment } from "./moment.js";
import type { Counts } from "./overview.js";
import { wavesOf } from "./waves.js";

/** A rollout with its group, and where its hosts stand. */
export interface RolloutScope extends GroupScope {
  readonly rollout: Rollout;
  readonly counts: Counts;
}

/** All hosts, in ppm. */
const ALL = 1_000_000;

/** Says how far a rollout is, or why it has stopped and what to do. */
export function rolloutSentence(moment: Moment, scope: RolloutScope): string {
  const sentences = [...SENTENCES[scope.rollout.status](moment, scope), nodesText(scope)];
  return sentences.flatMap((sentence) => (sentence === null ? [] : `${sentence}.`)).join(" ");
}

/** Their hosts may still report, and then count as done. */
function nodesText(scope: RolloutScope): string | null {
  const { isCurrent, version } = scope.rollout;
  const lost = isCurrent ? lostNodesText(lostNodes(scope, version)) : null;
  return lost && `In Kubernetes, ${lost}`;
}

const SENTENCES: Readonly<
  Record<RolloutStatus, (moment: Moment, scope: RolloutScope) => readonly (string | null)[]>
> = {
  running: (moment, scope) =>
    scope.rollout.isStalled
      ? [
          `No host has got further for ${minutesText(moment.now - scope.rollout.progressAt)}`,
          tally(scope),
          missingText(scope) ?? stallAdvice(moment, scope),
          downloadsText(scope),
        ]
      : [tally(scope), waitText(moment, scope), missingText(scope), downloadsText(scope)],
  paused: (_, scope) => [
    scope.group.policy.updatesEnabled
      ? "Paused, so no further host gets the release"
      : "Paused, because the group's policy has updates switched off",
    tally(scope),
    "Resume or abort it",
  ],
  halted: (moment, scope) => [
    `Halted, because ${lossesText(scope.rollout) ?? HALTS[scope.rollout.haltReason ?? "failures"]}`,
    tally(scope),
    `Look at ${suspects(moment, scope)}; then abort the release, or resume it if it is not at fault`,
  ],
  done: (_, scope) => [scope.rollout.isCurrent ? tally(scope) : `Done ${pastTally(scope)}`],
  aborted(_, scope) {
    const aborted = `Aborted ${pastTally(scope)}`;
    if (!scope.rollout.isCurrent) return [aborted];
    const offered = targetOf(scope.app, scope.group)?.version ?? "no release";
    return [
      aborted,
      `The group is offered ${offered}, and no host is downgraded`,
      "Publish a release to begin a new rollout",
    ];
  },
  replaced: (_, scope) => [`Replaced ${pastTally(scope)}`],
};

/** Without the limits, because the policy may have changed since. */
const HALTS: Readonly<Record<HaltReason, string>> = {
  failures: "the number of failed hosts reached the policy's limit",
  rate: "the share of failed hosts reached the policy's limit",
  silent: "too many hosts fell silent after they got the release",
  downloads: "hosts cannot download the payload",
  nodes: "updated nodes were not ready in time",
  "other-group": "the release has halted in another group",
  "first-failure": "the first update failed",
  "timed-out": "too many hosts exceeded the update timeout in safe mode",
};

/** The losses for which a rollout is halted, as they are now; null if it is not. */
export function lossesText({ haltReason, comparison }: Rollout): string | null {
  return haltReason === "silent" && comparison?.updated.lost ? comparisonText(comparison) : null;
}

/** Null unless the latest downloads of the release have failed. */
function downloadsText({ counts, group, records, rollout }: RolloutScope): string | null {
  const series = records.releases.get(rollout.releaseId)?.failedDownloads;
  if (series === undefined || series.since < group.resumedAt || counts.waiting === 0) return null;
  const downloads = counted(series.attempts, "download has", "downloads in a row have");
  return `${downloads} gone wrong. Such a host tries again, and does not count as failed`;
}

/** Null unless the group has missing hosts. */
function missingText(scope: RolloutScope): string | null {
  const { hosts = [] } = scope.rollout.missing ?? {};
  if (hosts.length === 0) return null;
  const them = plural(hosts.length, "it", "them");
  return `The rollout cannot end without ${hostNames(scope, hosts)}, which took the release and fell silent. Abort the release if it is at fault, and otherwise bring ${them} back or forget ${them}`;
}

/** Such as "the silent hosts (a and b)". */
export function silentHostsText(moment: Moment, scope: AppScope, version: string): string {
  const silent = silentHosts(moment, scope, version);
  return `the silent hosts${silent.length > 0 ? ` (${hostNames(scope, silent)})` : ""}`;
}

function suspects(moment: Moment, scope: RolloutScope): string {
  const { records } = scope;
  const { version, haltReason } = scope.rollout;
  if (haltReason === "other-group")
    return `the hosts of ${records.stops?.get(version)?.group || "that group"}`;
  if (haltReason === "downloads") return "the payload's URL and its server";
  if (haltReason === "nodes") return "those nodes";
  if (haltReason === "silent") return silentHostsText(moment, scope, version);
  return haltReason === "timed-out" ? "the updating hosts" : "the failed hosts";
}

const minutesText = (span: number): string => exactDuration(Math.ceil(span / MINUTE) * MINUTE);

const totalOf = (counts: Counts): number => Object.values(counts).reduce((a, b) => a + b);

function tally({ counts, rollout: { version } }: RolloutScope): string {
  const { done, updating, failed, waiting, silent } = counts;
  const total = totalOf(counts);
  if (total === 0) return "The group has no hosts yet";
  const others = [
    updating > 0 && counted(updating, "is updating", "are updating"),
    failed > 0 && counted(failed, "has failed", "have failed"),
    waiting > 0 && counted(waiting, "waits", "wait"),
    silent > 0 && counted(silent, "is silent", "are silent"),
  ].filter((part) => part !== false);
  const runs = `${done} of ${counted(total, "host")} ${plural(done, "runs", "run")} ${version} or newer`;
  return others.length === 0 ? runs : `${runs}; ${others.join(", ")}`;
}

function pastTally({ counts, rollout: { version } }: RolloutScope): string {
  const failed = counts.failed > 0 ? `; it had failed on ${counts.failed}` : "";
  return `with ${counts.done} of ${counted(totalOf(counts), "host")} on ${version} or newer${failed}`;
}

const RETRY = "It is not done until the failed hosts run it or are forgotten";

function soakText(moment: Moment, scope: RolloutScope): string | null {
  const soak = soakOf(scope.group.policy);
  return soak > 0 && scope.counts.updating === 0 && evidenceOf(moment, scope).pending > 0
    ? `It is done when all have run the release for ${exactDuration(soak)}`
    : null;
}

/** Null if `holdOf` lets a waiting host pass. */
function groupHold(moment: Moment, scope: RolloutScope): DenialReason | null {
  const { state, now } = moment;
  const { app, group } = scope;
  let hold: DenialReason | null = null;
  for (const instance of app.instances.values()) {
    if (instance.groupId !== group.id) continue;
    if (standingOf(state.service, app, instance, now) !== "waiting") continue;
    hold = holdOf(state, scope, instance, now);
    // Only a soak time between waves tells hosts apart.
    if (hold !== "soaking" || group.policy.waves === undefined) break;
  }
  return hold;
}

/** Says what in the policy keeps hosts waiting; null if nothing does. */
function waitText(moment: Moment, scope: RolloutScope): string | null {
  const { now } = moment;
  const { app, group, counts } = scope;
  const { policy } = group;
  if (counts.waiting === 0)
    return counts.failed > 0 && counts.updating === 0 ? RETRY : soakText(moment, scope);
  const obstacle = longestOf(moment, scope, [
    ...policyObstacles(moment, scope, null),
    ...holdObstacles(moment, scope, groupHold(moment, scope)),
  ]);
  if (obstacle !== null) return `No update can begin now, because ${waitCause(obstacle.wait)}`;
  const age = now - wavesSince(app, group, now);
  const waves = wavesOf(policy);
  const next = waves.find(({ at }) => at > age);
  if (next !== undefined)
    return `Wave ${waves.indexOf(next) + 1} of ${waves.length} opens in ${minutesText(next.at - age)}`;
  if (waves.length > 0) {
    const isForAll = waves.some(({ share, machines }) => share >= ALL && machines === undefined);
    return isForAll ? null : "No wave is for all hosts. Add one to the policy to reach the rest";
  }
  const { over = 0, from = ALL } = policy.throttle ?? {};
  return over > age && from < ALL
    ? `The throttle reaches all hosts in ${minutesText(over - age)}`
    : null;
}

function stallAdvice(moment: Moment, scope: RolloutScope): string {
  const { app, group, counts } = scope;
  const { timedOut } = updateStats(moment.state.service, app, group, moment.now);
  if (timedOut > 0) {
    const late = counted(timedOut, "update is", "updates are");
    return `${late} past the timeout. See whether the updating hosts can reboot, and forget those that are gone`;
  }
  if (counts.updating > 0 && counts.waiting === 0)
    return "See whether the updating hosts can reboot";
  const { lost, good } = evidenceOf(moment, scope);
  if (lost > 0 && lost >= good) {
    if (nodesText(scope) !== null)
      return "Abort the release if it is at fault, and otherwise repair or delete the lost nodes";
    const silent = counted(lost, "host has", "hosts have");
    return `${silent} fallen silent with the release. Abort it if it is at fault, and otherwise forget those that are gone`;
  }
  if (counts.failed > 0 && (counts.waiting === 0 || good === 0))
    return "Look at the failed hosts; then abort the release, let them try again, or forget them";
  return waitText(moment, scope) ?? "See why the other hosts wait, and whether they still check";
}
