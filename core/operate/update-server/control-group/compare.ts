import { HOUR } from "../../../kernel/index.js";
import { compareNames } from "../../../text/words/index.js";
import type { Comparison, Losses, SilentHosts } from "../state.js";
import type { AppScope, RolloutScope, Step } from "../step.js";
import { type Cohort, cohortsOf, WINDOWS } from "./cohorts.js";
import { isExcess } from "./excess.js";
import type { Exposure } from "./exposure.js";

/** Some machines don't survive a reboot, whatever they boot. So one loss among more hosts than this halts nothing. */
export const HOSTS_PER_LOSS = 100;

/** Where one of so many hosts sleeps, the silence of a new host may be its first night. */
const HOSTS_PER_SLEEPER = 50;

/** Within so many hours, a host that sleeps is back. */
export const HOURS_ASLEEP_MAX = 20;

/** So many hosts without the release show what is usual at a time of day. */
const WITNESSES_MIN = 10;

/** A stratum, with the rate at which it would lose hosts in each hour without the release. */
interface Rated {
  readonly cohort: Cohort;
  readonly isFirstDay: boolean;
  /** So many of the latest hours are left out, because their losses may be hosts that sleep. */
  readonly unknownHours: number;
  readonly control: Losses;
  readonly rates: readonly number[];
  /** Whether the losses of an hour may be a first night, because the service has never seen that time of day without the release. */
  readonly mayBeNight: (hour: number) => boolean;
  readonly updated: readonly Exposure[];
}

interface Compared {
  readonly comparison: Comparison;
  /** The most losses that a test has found too many for chance; 0 if none has. */
  readonly excess: number;
  /** Lost hosts with the release, by the id of their group. */
  readonly lostIn: ReadonlyMap<string, number>;
}

/** Compares the hosts of the rollouts of one release with all other hosts of the application, overall and by platform. */
export function compareRelease(
  moment: Pick<Step, "state" | "now">,
  scope: AppScope,
  rollouts: readonly RolloutScope[],
): Compared {
  const cohorts = cohortsOf(moment, scope, rollouts);
  const strata = rated(cohorts);
  const hit = cohorts.filter(({ updated, overdue }) => updated.lost + overdue > 0);
  const platforms = [...new Set(hit.map(({ platform }) => platform))];
  const ofPlatforms = platforms.map((name) =>
    strata.filter(({ cohort }) => cohort.platform === name),
  );
  // The many losses of short-lived hosts must not hide those of the others.
  const sets = [strata, ...ofPlatforms].flatMap((set) => [
    set,
    set.filter((one) => !one.isFirstDay),
  ]);
  const lostIn = new Map<string, number>();
  for (const { groupId, updated } of hit)
    lostIn.set(groupId, (lostIn.get(groupId) ?? 0) + updated.lost);
  const rebooting = total(cohorts, (cohort) => cohort.rebooting);
  const usual = sum(strata.map(({ control }) => control));
  const comparison: Comparison = {
    ...countsOf(cohorts),
    ...(rebooting > 0 && { rebooting }),
    sleepers: total(cohorts, ({ sleepers }) => sleepers),
    byPlatform: platforms
      .map((platform) => ({
        platform,
        ...countsOf(cohorts.filter((one) => one.platform === platform)),
      }))
      .sort((a, b) => b.updated.lost - a.updated.lost || compareNames(a.platform, b.platform)),
    usual,
    updateMinutes: Math.round(total(strata, (stratum) => updateMinutesIn(stratum, rateOf(usual)))),
  };
  return { comparison, lostIn, excess: hit.length === 0 ? 0 : Math.max(...sets.map(excessIn)) };
}

/**
 * Expects the highest of several rates, because each explains losses that are no fault of a release: the stratum's own; that of
 * this time of day, when a fleet scales down; and that of this very hour, when a site or the network fails.
 */
function rated(cohorts: readonly Cohort[]): Rated[] {
  const strata = cohorts.flatMap((cohort) => {
    const { firstDay, later, sleepers, updated, others } = cohort;
    const maySleep = sleepers * HOSTS_PER_SLEEPER > updated.hosts + others.hosts;
    return [firstDay, later].map((stratum) => {
      const isFirstDay = stratum === firstDay;
      const unknownHours = isFirstDay && maySleep ? HOURS_ASLEEP_MAX : 0;
      const hours = stratum.control.byHour(unknownHours);
      return { cohort, isFirstDay, unknownHours, updated: stratum.updated, hours };
    });
  });
  const [ofFirstDays = [], ofLater = []] = [true, false].map((isFirstDay) =>
    joined(strata.filter((one) => one.isFirstDay === isFirstDay).map(({ hours }) => hours)),
  );
  const seen = joined([ofFirstDays, ofLater], 24);
  const [firstPeaks, laterPeaks] = [ofFirstDays, ofLater].map(peaksOf);
  return strata.map(({ hours, ...stratum }) => {
    const control = sum(hours);
    const daily = peaksOf(joined([hours], 24));
    const ofAll = stratum.isFirstDay ? firstPeaks : laterPeaks;
    const rates = peaksOf(hours).map((own, hour) =>
      Math.max(rateOf(control), daily[hour % 24] ?? 0, own, ofAll?.[hour] ?? 0),
    );
    const mayBeNight = (hour: number): boolean =>
      stratum.isFirstDay &&
      hours.length - hour <= HOURS_ASLEEP_MAX &&
      (seen[hour % 24]?.minutes ?? 0) < 60 * WITNESSES_MIN;
    return { ...stratum, control, rates, mayBeNight };
  });
}

/** The rates of the hours that stand out, and 0 for the others. Otherwise each chance loss would excuse several. */
function peaksOf(hours: readonly Losses[]): number[] {
  const mean = rateOf(sum(hours));
  return hours.map((hour) => {
    const isMany = hour.lost >= 2 + 2 * mean * hour.minutes;
    const isLargeShare = 60 * WITNESSES_MIN * hour.lost >= hour.minutes;
    return isMany || isLargeShare ? rateOf(hour) : 0;
  });
}

/** A minute counts as several where losses are more common. */
const weightOf = (rate: number, usual: number): number =>
  usual === 0 ? 1 : Math.max(1, rate / usual);

function updateMinutesIn({ updated: [updating], rates }: Rated, usual: number): number {
  if (!updating?.hosts) return 0;
  const hours = [...updating.byHour(0).entries()];
  return total(hours, ([hour, { minutes }]) => minutes * weightOf(rates[hour] ?? 0, usual));
}

function excessIn(strata: readonly Rated[]): number {
  const control = sum(strata.map((stratum) => stratum.control));
  const usual = rateOf(control);
  const found = WINDOWS.map((length, window) => {
    const updated = { hosts: 0, lost: 0, minutes: 0 };
    let doubtful = 0;
    const hoursOfLosses = new Set<number>();
    for (const { rates, mayBeNight, unknownHours, updated: exposures } of strata) {
      const exposure = exposures[window];
      if (!exposure?.hosts) continue;
      updated.hosts += exposure.hosts;
      exposure.byHour(unknownHours).forEach(({ lost, minutes }, hour) => {
        updated.lost += lost;
        if (lost > 0) hoursOfLosses.add(hour);
        if (window > 0 && mayBeNight(hour)) doubtful += lost;
        updated.minutes += minutes * weightOf(rates[hour] ?? 0, usual);
      });
    }
    // The loss of most hosts cannot wait for the morning.
    const isMost = 2 * updated.lost > updated.hosts;
    if (!isMost) updated.lost -= doubtful;
    const matters = updated.lost * HOSTS_PER_LOSS >= updated.hosts;
    // The test assumes independent losses, but hosts are often switched off together. A release can kill them together too,
    // so such losses need only one more, and none more right after the update.
    const mayShareCause = !isMost && length > HOUR && isOneRound(hoursOfLosses);
    const lost = updated.lost - (mayShareCause ? 1 : 0);
    return matters && isExcess({ ...updated, lost }, control) ? updated.lost : 0;
  });
  return Math.max(...found);
}

/** The last checks of hosts that stop at one moment fall into one hour, or into two in a row. */
const isOneRound = (hours: ReadonlySet<number>): boolean =>
  hours.size > 0 && Math.max(...hours) - Math.min(...hours) <= 1;

/** Adds up some series hour by hour, and also the hours that are a multiple of `cycle` apart. */
function joined(series: readonly (readonly Losses[])[], cycle = Number.MAX_SAFE_INTEGER): Losses[] {
  const length = Math.min(cycle, series[0]?.length ?? 0);
  const sums = Array.from({ length }, () => ({ lost: 0, minutes: 0 }));
  for (const hours of series) {
    hours.forEach(({ lost, minutes }, hour) => {
      const into = sums[hour % length] as (typeof sums)[number];
      into.lost += lost;
      into.minutes += minutes;
    });
  }
  return sums;
}

const rateOf = ({ lost, minutes }: Losses): number => lost / Math.max(1, minutes);

const total = <Item>(items: readonly Item[], count: (item: Item) => number): number =>
  items.reduce((before, item) => before + count(item), 0);

const sum = (all: readonly Losses[]): Losses => ({
  lost: total(all, ({ lost }) => lost),
  minutes: total(all, ({ minutes }) => minutes),
});

function countsOf(cohorts: readonly Cohort[]): Record<"updated" | "others", SilentHosts> {
  const count = (side: "updated" | "others"): SilentHosts => ({
    hosts: total(cohorts, (cohort) => cohort[side].hosts),
    lost: total(cohorts, (cohort) => cohort[side].lost),
  });
  const overdue = total(cohorts, (cohort) => cohort.overdue);
  return {
    updated: { ...count("updated"), ...(overdue > 0 && { overdue }) },
    others: count("others"),
  };
}
