import { sum } from "../find/index.js";
import type { GrowthRate } from "../timeline.js";

/** The usage on a day since 1970, in any unit. */
export type Sample = readonly [day: number, amount: number];

/** Four weeks. In less time, the difference between weekdays and weekends looks like growth. */
export const HISTORY_DAYS_MIN = 28;

const MONTH_DAYS = 365.25 / 12;

/**
 * Fits steady growth to samples, by least squares on their logarithms. Falling usage counts as no growth, and an amount of 0 as a
 * gap. Null if they cover less than `HISTORY_DAYS_MIN`.
 */
export function trendOf(samples: readonly Sample[]): GrowthRate | null {
  const used = samples.filter(([, amount]) => amount > 0).sort(([a], [b]) => a - b);
  const days = used.map(([day]) => day);
  const historyDays = Math.round((days.at(-1) ?? 0) - (days[0] ?? 0));
  if (historyDays < HISTORY_DAYS_MIN) return null;
  const middle = sum(days) / days.length;
  const covariance = sum(used.map(([day, amount]) => (day - middle) * Math.log(amount)));
  const daily = covariance / sum(days.map((day) => (day - middle) ** 2));
  return { monthly: Math.max(1, Math.exp(daily * MONTH_DAYS)), historyDays };
}
