/** Sorts the hosts of an application into cohorts, and the life of each into time with a release and time without it. */

import { DAY, HOUR, type Micros } from "../../../kernel/index.js";
import type { HostRecord } from "../state.js";
import type { AppScope, RolloutScope, Step } from "../step.js";
import { Exposure, type Period } from "./exposure.js";
import { isSleeper, type Lifetime, lifetimeOf, WATCHED_FOR } from "./lifetime.js";

/** How long after the first request with the release each test looks. A short one notices early losses among fewer hosts. */
export const WINDOWS: readonly Micros[] = [0, HOUR, 6 * HOUR, WATCHED_FOR];

const HISTORY: Micros = 7 * DAY;

/** Hosts choose their platforms. Further ones count as the platform "". */
const PLATFORMS_MAX = 30;

/** A part of the lives of a cohort's hosts. */
export interface Stratum {
  readonly control: Exposure;
  /** For each of the `WINDOWS`. */
  readonly updated: readonly Exposure[];
}

/** The hosts of one group and platform. */
export interface Cohort {
  readonly groupId: string;
  readonly platform: string;
  /** The first day of each host is kept apart, because many hosts that are made on demand don't outlive it. */
  readonly firstDay: Stratum;
  readonly later: Stratum;
  /** Of the hosts that have lived since the rollouts began. */
  readonly updated: { hosts: number; lost: number };
  readonly others: { hosts: number; lost: number };
  /** Updated hosts that are past their update timeout, but not lost yet. */
  overdue: number;
  /** Of the lost updated hosts. */
  rebooting: number;
  sleepers: number;
}

/** Walks over the hosts once. Those that were granted the release before its rollout was last resumed don't count as updated. */
export function cohortsOf(
  moment: Pick<Step, "state" | "now">,
  { app, records }: AppScope,
  rollouts: readonly RolloutScope[],
): Cohort[] {
  const period = periodOf(moment);
  const starts = new Map(
    rollouts.map(({ group, rollout }) => [group.id, Math.max(rollout.startedAt, group.resumedAt)]),
  );
  const firstStart = Math.min(...starts.values());
  const byPlatform = new Map<string, Map<string, Cohort>>();
  const cohortOf = (groupId: string, named = ""): Cohort => {
    const known = byPlatform.get(named)?.get(groupId);
    if (known !== undefined) return known;
    const platform = byPlatform.size < PLATFORMS_MAX || byPlatform.has(named) ? named : "";
    if (!byPlatform.has(platform)) byPlatform.set(platform, new Map());
    const byGroup = byPlatform.get(platform) as Map<string, Cohort>;
    if (!byGroup.has(groupId)) byGroup.set(groupId, newCohort(groupId, platform, period));
    return byGroup.get(groupId) as Cohort;
  };
  for (const instance of app.instances.values()) {
    const host = records.hosts.get(instance.host) as HostRecord;
    const policy = app.groups.get(instance.groupId)?.policy;
    if (policy === undefined || host.heardAt < period.since) continue;
    const cohort = cohortOf(instance.groupId, host.platform);
    if (isSleeper(host)) {
      cohort.sleepers += 1;
      continue;
    }
    const life = lifetimeOf(moment, policy, instance, host);
    const { end, isLost, update } = life;
    const hasRelease = update !== null && update.from >= (starts.get(cohort.groupId) ?? Infinity);
    expose(cohort.firstDay, life, hasRelease, host.createdAt, host.createdAt + DAY);
    expose(cohort.later, life, hasRelease, host.createdAt + DAY, Infinity);
    if (isLost && end < firstStart) continue;
    const counts = hasRelease ? cohort.updated : cohort.others;
    counts.hosts += 1;
    if (hasRelease && instance.isLost && !isLost) cohort.overdue += 1;
    if (!isLost || (hasRelease && end > update.to + WATCHED_FOR)) continue;
    counts.lost += 1;
    if (hasRelease && life.isRebooting) cohort.rebooting += 1;
  }
  return [...byPlatform.values()].flatMap((byGroup) => [...byGroup.values()]);
}

/** Hosts that have expired are forgotten with their losses, so the time before that would look too good. */
function periodOf({ state, now }: Pick<Step, "state" | "now">): Period {
  const from = Math.max(0, now - Math.min(HISTORY, state.settings.expireAfter));
  const since = Math.floor(from / HOUR) * HOUR;
  return { since, hours: Math.floor((now - since) / HOUR) + 1 };
}

function newCohort(groupId: string, platform: string, period: Period): Cohort {
  const stratum = (): Stratum => ({
    control: new Exposure(period),
    updated: WINDOWS.map(() => new Exposure(period)),
  });
  return {
    groupId,
    platform,
    firstDay: stratum(),
    later: stratum(),
    updated: { hosts: 0, lost: 0 },
    others: { hosts: 0, lost: 0 },
    overdue: 0,
    rebooting: 0,
    sleepers: 0,
  };
}

/** The day after an update to another release counts for neither side. Else one bad release would excuse the next. */
function expose(
  { control, updated }: Stratum,
  life: Lifetime,
  hasRelease: boolean,
  from: Micros,
  to: Micros,
): void {
  const { update } = life;
  control.add(life, from, Math.min(to, update?.from ?? to));
  if (update === null) return;
  control.add(life, Math.max(from, update.to + WATCHED_FOR), to);
  if (!hasRelease) return;
  for (const [i, window] of WINDOWS.entries())
    updated[i]?.add(life, Math.max(from, update.from), Math.min(to, update.to + window));
}
