import type { Micros } from "../kernel/index.js";
import { wavesSince } from "../models/update/index.js";
import {
  type Activity,
  actionsOf,
  appScope,
  type GroupScope,
  groupName,
  groupScope,
  type ReleaseProgress,
  type Rollout,
  type ServerState,
  standingOf,
} from "../operate/update-server/index.js";
import { failuresOf } from "./failures.js";
import { failureText } from "./host-sentence.js";
import { hostRow, hostScope } from "./hosts.js";
import { dated, type Moment } from "./moment.js";
import type { Counts, HostRow, RolloutSummary, RolloutView, WaveView } from "./overview.js";
import { rolloutSentence } from "./rollout-sentence.js";
import { waveFinder, wavesOf } from "./waves.js";

const FAILURES_MAX = 20;

/** Entries of the activity in one view. */
const ACTIVITY_MAX = 100;

const isFailure = ({ kind }: Activity): boolean => kind === "update-failed";

/** Returns the latest entries, the newest first. Few are failures, which would push out the halt that they have caused. */
export function briefly(activity: readonly Activity[]): Activity[] {
  const hidden = new Set(activity.filter(isFailure).slice(0, -FAILURES_MAX));
  return activity
    .filter((entry) => !hidden.has(entry))
    .slice(-ACTIVITY_MAX)
    .reverse();
}

export const noHosts = (): Record<ReleaseProgress, number> => ({
  done: 0,
  updating: 0,
  failed: 0,
  waiting: 0,
  silent: 0,
});

/** Whether the standings of its group's hosts are about this rollout's release. */
const isOffered = ({ isCurrent, status }: Rollout): boolean => isCurrent && status !== "aborted";

/** @param present - the counts of the group as it is now */
export function rolloutSummary(
  moment: Moment,
  scope: GroupScope,
  rollout: Rollout,
  present: Counts,
): RolloutSummary {
  const { id, appId, groupId, version, author, status, isStalled } = rollout;
  const { at: _, ...last } = rollout.progress.at(-1) ?? { at: 0, ...noHosts() };
  const counts = isOffered(rollout) ? present : last;
  return {
    id,
    appId,
    groupId,
    version,
    author,
    status,
    isStalled,
    counts,
    group: groupName(scope),
    startedAt: moment.epoch + rollout.startedAt,
    statusAt: moment.epoch + rollout.statusAt,
    sentence: rolloutSentence(moment, { ...scope, rollout, counts }),
    actions: actionsOf(rollout),
  };
}

/** Returns a rollout with its waves, progress and failures; null if it is unknown. */
export function rolloutView(
  state: ServerState,
  id: number,
  now: Micros,
  epoch: Micros = state.service.config.epoch,
): RolloutView | null {
  const rollout = state.rollouts.get(id);
  const inApp = rollout && appScope(state, rollout.appId);
  const scope = rollout && inApp && groupScope(inApp, rollout.groupId);
  if (rollout === undefined || scope === undefined) return null;
  const moment = { state, now, epoch };
  const { counts, waves, failed } = countHosts(moment, scope, rollout);
  const activity = state.activity.filter((entry) => entry.rollout === id);
  const isOpen = isOffered(rollout) && rollout.status !== "done";
  const hosts = new Set([
    ...activity.filter(isFailure).flatMap(({ host }) => host ?? []),
    ...failed,
  ]);
  return {
    ...rolloutSummary(moment, scope, rollout, counts),
    policy: rollout.isCurrent ? { ...scope.group.policy } : null,
    waves,
    progress: dated(
      moment,
      isOpen ? [...rollout.progress, { at: now, ...counts }] : rollout.progress,
    ),
    doneBefore: rollout.doneBefore,
    band: rollout.band,
    failures: [...hosts]
      .slice(0, FAILURES_MAX)
      .flatMap((host) => failureRow(moment, scope, rollout, host)),
    causes: failuresOf(moment, scope, rollout.version, rollout.groupId),
    ...(rollout.comparison && { comparison: rollout.comparison }),
    activity: dated(moment, briefly(activity)),
  };
}

/** Counts the hosts of a rollout by wave, in one walk. `failed` has the first of those on which its release has failed, or that fell silent with it. */
function countHosts(
  { state: { service }, now, epoch }: Moment,
  { app, group }: GroupScope,
  rollout: Rollout,
): { readonly counts: Counts; readonly waves: WaveView[]; readonly failed: string[] } {
  const counts = noHosts();
  const failed: string[] = [];
  if (!isOffered(rollout)) return { counts, waves: [], failed };
  const planned = wavesOf(group.policy);
  const waveOf = waveFinder(group, rollout.version);
  const since = wavesSince(app, group, now);
  const isStopped = rollout.status === "paused" || rollout.status === "halted";
  const waves = planned.map(({ at, share }) => ({
    share,
    opensAt:
      isStopped && since + at > rollout.statusAt
        ? null
        : epoch + since + at - delayAfter(rollout, at),
    counts: noHosts(),
  }));
  for (const instance of app.instances.values()) {
    if (instance.groupId !== group.id) continue;
    const standing = standingOf(service, app, instance, now);
    counts[standing] += 1;
    const isLost = instance.isLost === true && instance.lastGranted >= rollout.startedAt;
    if ((standing === "failed" || isLost) && failed.length < FAILURES_MAX)
      failed.push(instance.host);
    const wave = waves.length === 0 ? undefined : waves[waveOf(instance.host)];
    if (wave !== undefined) wave.counts[standing] += 1;
  }
  return { counts, waves, failed };
}

/** By how much the waves were moved after the one at `at` had opened. */
function delayAfter({ standstills = [] }: Rollout, at: Micros): Micros {
  return standstills.reduce((sum, { age, lasted }) => (age >= at ? sum + lasted : sum), 0);
}

/** The row of a host that has gone on since says what happened in this rollout. */
function failureRow(moment: Moment, inGroup: GroupScope, rollout: Rollout, id: string): HostRow[] {
  const scope = hostScope(inGroup, id);
  if (scope === undefined) return [];
  const row = hostRow(moment, scope);
  if (isOffered(rollout) && (row.standing === "failed" || scope.instance.isLost)) return [row];
  const entry = moment.state.activity.findLast(
    (each) => isFailure(each) && each.rollout === rollout.id && each.host === id,
  );
  const sentence = failureText(scope.host, entry?.version ?? rollout.version);
  return [
    { ...row, standing: isOffered(rollout) ? row.standing : "failed", sentence, until: null },
  ];
}
