import { type Generator, type Micros, nextBelow, SECOND } from "../../kernel/index.js";

/** Constants of update_check_scheduler.cc, in seconds. */
export const FIRST_CHECK_SECONDS = 7 * 60;
const PERIODIC_SECONDS = 45 * 60;
const REGULAR_FUZZ_SECONDS = 10 * 60;
const BACKOFF_MAX_SECONDS = 4 * 60 * 60;

/** Closed ranges in µs. Checks happen at whole seconds within them. */
export interface CheckTimes {
  /** Time from the daemon's start to its first check. */
  readonly first: readonly [Micros, Micros];
  /** Time from one regular check to the next. */
  readonly every: readonly [Micros, Micros];
}

/** What the time of the next check depends on. */
export interface CheckSchedule {
  lastIntervalSeconds: number;
  /** Interval from the server's last reply, used once; 0 if none. */
  pollIntervalSeconds: number;
  /** HTTP status of the last check; 0 if none. */
  httpStatus: number;
  /** A timer is armed. A check that an operator requests does not change it. */
  scheduled: boolean;
}

/** Returns the delay to the first check after the daemon's start: 7 ± 5 minutes. */
export function firstCheckDelay(
  schedule: CheckSchedule,
  generator: Generator,
  times?: CheckTimes,
): Micros {
  if (times !== undefined) {
    schedule.lastIntervalSeconds = middleSeconds(times.first);
    return within(times.first, generator);
  }
  schedule.lastIntervalSeconds = FIRST_CHECK_SECONDS;
  return fuzzed(FIRST_CHECK_SECONDS, REGULAR_FUZZ_SECONDS, generator);
}

/**
 * Returns the delay to the next check: 45 ± 5 minutes. After HTTP 500 or 503 it is twice the last
 * interval, at most 4 hours, plus or minus half of it. A server may request another interval within
 * the same limits.
 */
export function nextCheckDelay(
  schedule: CheckSchedule,
  generator: Generator,
  times?: CheckTimes,
): Micros {
  let interval = 0;
  if (schedule.pollIntervalSeconds > 0) {
    interval = schedule.pollIntervalSeconds;
    schedule.pollIntervalSeconds = 0;
  } else if (schedule.httpStatus === 500 || schedule.httpStatus === 503) {
    interval = 2 * schedule.lastIntervalSeconds;
  }
  interval = Math.min(interval, BACKOFF_MAX_SECONDS);
  let fuzz = interval;
  if (times !== undefined && interval < middleSeconds(times.every)) {
    schedule.lastIntervalSeconds = middleSeconds(times.every);
    return within(times.every, generator);
  }
  if (times === undefined && interval < PERIODIC_SECONDS) {
    interval = PERIODIC_SECONDS;
    fuzz = REGULAR_FUZZ_SECONDS;
  }
  schedule.lastIntervalSeconds = interval;
  return fuzzed(interval, fuzz, generator);
}

/** Returns a whole number of seconds within a range, or its low end if the range contains none. */
function within([low, high]: readonly [Micros, Micros], generator: Generator): Micros {
  const first = Math.ceil(low / SECOND);
  const last = Math.floor(high / SECOND);
  return last < first ? low : (first + nextBelow(generator, last - first + 1)) * SECOND;
}

function middleSeconds([low, high]: readonly [Micros, Micros]): number {
  return Math.floor((low + high) / 2 / SECOND);
}

/** Returns a whole number of seconds in [interval − fuzz/2, interval + fuzz/2]. */
function fuzzed(intervalSeconds: number, fuzzSeconds: number, generator: Generator): Micros {
  const low = intervalSeconds - Math.floor(fuzzSeconds / 2);
  return (low + nextBelow(generator, fuzzSeconds + 1)) * SECOND;
}
