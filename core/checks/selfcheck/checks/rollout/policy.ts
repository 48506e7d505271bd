import { HOUR, type Micros, SECOND } from "../../../../kernel/index.js";
import { type DenialReason, placeOf, zoneOf } from "../../../../models/update/index.js";
import type { RolloutRules } from "../check.js";

/** A group with a maximum of this many updates is not counted, unless it is in safe mode. */
const UNCOUNTED = 900_000;

/** All hosts, in ppm. */
const ALL = 1_000_000;

/** What a policy decides on. */
export interface RolloutCounts {
  /** Hosts whose last update was granted within the period. */
  readonly recent: number;
  /** Hosts that are updating, and were granted the update within the timeout. */
  readonly updating: number;
  /** Hosts that have been updating for longer. */
  readonly late: number;
  /** Hosts whose update to the current version has ended, with any result. With the profile `fixed`, only a success counts. */
  readonly tried: number;
}

/** What Nebraska's rules don't ask for. */
export interface HostCase {
  /** The version has failed on this host, and the service must remember that. */
  readonly hasFailed: boolean;
  /** A halt rule stops the rollout of the version. */
  readonly isHalted: boolean;
  /** An operator has paused the rollout. */
  readonly isPaused?: boolean;
  /** The waves or the throttle let the host pass. */
  readonly isItsTurn: boolean;
}

const ANY_HOST: HostCase = { hasFailed: false, isHalted: false, isItsTurn: true };

/**
 * Returns the first rule of a policy that refuses another update; null if all of them allow it. These are the rules
 * of Nebraska, in its order, with the others between them.
 */
export function refusalOf(
  rules: RolloutRules,
  isEnabled: boolean,
  isOffice: boolean,
  counts: RolloutCounts,
  host = ANY_HOST,
): DenialReason | null {
  if (!isEnabled) return "updates-disabled";
  if (host.hasFailed) return "failed-before";
  if (host.isHalted) return "rollout-halted";
  if (host.isPaused === true) return "rollout-paused";
  if (!host.isItsTurn) return "not-its-turn";
  if (rules.officeHours && !isOffice) return "outside-office-hours";
  if (rules.maxUpdatesPerPeriod >= UNCOUNTED && !rules.safeMode) return null;
  const limit = rules.safeMode && counts.tried === 0 ? 1 : rules.maxUpdatesPerPeriod;
  if (counts.recent >= limit) return "max-updates-per-period";
  if (counts.updating >= limit) return "max-concurrent";
  if (rules.safeMode && counts.late >= limit) return "max-timed-out";
  return null;
}

/** Whether it is Monday to Friday, 9:00 to 16:59, at `local`, in µs since 1970. */
export function isOfficeHour(local: Micros): boolean {
  const hours = Math.floor(local / HOUR);
  // 1970 began on a Thursday.
  const weekday = (Math.floor(hours / 24) + 3) % 7;
  return weekday < 5 && hours % 24 >= 9 && hours % 24 <= 16;
}

/** Whether a group has office hours at `utc`, in µs since 1970. In an unknown zone it never has. */
export function hasOfficeHour({ zone }: RolloutRules, utc: Micros): boolean {
  if (zone === null) return false;
  const offset = zone === undefined ? 0 : zoneOf(zone)(Math.floor(utc / SECOND));
  return isOfficeHour(utc + offset * SECOND);
}

/**
 * Whether a host may have a version that its channel has had for some time: its place among all hosts is below the share
 * that has been reached. Null if the throttle reaches the host at this very moment.
 */
export function isItsTurn(
  { waves, throttle }: RolloutRules,
  host: string,
  version: string,
  age: Micros,
): boolean | null {
  if (waves === undefined && throttle === undefined) return true;
  const place = placeOf(host, version);
  if (waves !== undefined) {
    const open = waves.filter(
      ({ at, machines }) => at <= age && machines?.includes(host) !== false,
    );
    return open.some(({ share }) => place < share);
  }
  if (throttle === undefined) return true;
  const { from, over } = throttle;
  const reached = from + ((ALL - from) * Math.min(age, over)) / over;
  const isClose = Math.abs(reached - (place + 1)) < 1e-3;
  return isClose ? null : reached >= place + 1;
}

/** Whether a version of the form 1010.1.0 is lower than another one. */
export function isOlder(version: string, than: string): boolean {
  const [left, right] = [version, than].map((text) => text.split(".").map(Number));
  for (const [i, number] of (left ?? []).entries()) {
    const other = right?.[i] ?? 0;
    if (number !== other) return number < other;
  }
  return false;
}
