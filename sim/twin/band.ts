import type { ForecastBand } from "../../core/operate/update-server/index.js";
import type { Rehearsal } from "./rehearsal.js";

/**
 * The course of a good release, from the fastest run of a rehearsal to its slowest. With a sample, it is that of all hosts.
 * Returns the reason instead, as a clause, if the rehearsal doesn't show the course.
 */
export function bandOf({ cases: [good], sample }: Rehearsal): ForecastBand | string {
  if (good === undefined) return "the hosts could not be rehearsed";
  const { course, isBounded, runs } = good;
  if (runs > 0 && course.length === 0) return "no host was updated in the rehearsal";
  if (!isBounded)
    return "the rehearsal was too short for the whole rollout; --rehearse-for gives it more time";
  const all =
    sample !== null && good.endings.every(({ outcome }) => outcome !== "halted")
      ? sample.course
      : course;
  const running = Array.from(
    { length: 101 },
    (_, percent) =>
      all[Math.ceil((percent * all.length) / 100) - 1] ?? { low: 0, middle: 0, high: 0 },
  );
  return { hosts: all.length, running };
}
