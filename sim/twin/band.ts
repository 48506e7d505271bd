import type { DriverPolicy } from "../../core/rollout/index.js";
import type { ForecastBand } from "../../core/update-server/index.js";
import type { Rehearsal } from "./rehearsal.js";

/**
 * The course of a good release, from the fastest run of a rehearsal to its slowest. That of a sample is scaled to all hosts.
 * Returns the reason instead, as a clause, if the rehearsal doesn't show the course.
 */
export function bandOf(
  { cases: [good], sample }: Rehearsal,
  { waves, soak, throttle, maxPerPeriod, window }: DriverPolicy,
): ForecastBand | string {
  if (good === undefined) return "the hosts could not be rehearsed";
  const { course, isBounded, runs } = good;
  if (runs > 0 && course.length === 0) return "no host was updated in the rehearsal";
  const hasWaits =
    waves.length > 0 || soak !== undefined || (throttle ?? maxPerPeriod ?? window) !== null;
  if (!isBounded || (sample !== null && hasWaits))
    return "the rehearsal was too short for the whole rollout; --rehearse-for gives it more time";
  const isScaled = sample !== null && good.endings.every(({ outcome }) => outcome === "done");
  const hosts = isScaled ? sample.waiting : course.length;
  const running = Array.from({ length: 101 }, (_, percent) => {
    const count = Math.ceil((percent * hosts) / 100);
    const known = course[Math.min(count, course.length) - 1];
    const at = (time = 0) => Math.round(time * Math.max(1, count / course.length));
    return { low: at(known?.low), middle: at(known?.middle), high: at(known?.high) };
  });
  return { hosts, running };
}
