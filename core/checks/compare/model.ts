import { MILLISECOND, type Micros, SECOND } from "../../kernel/index.js";
import { formatDuration } from "../../view/index.js";
import type { Duration } from "./durations.js";

/** Both ends are included. */
export interface Range {
  readonly low: number;
  readonly high: number;
}

/** The settings on which durations depend. Each is null if it is unknown, and a range if hosts differ. */
export interface Model {
  readonly heartbeat: Range | null;
  readonly election: Range | null;
  /** Number of etcd's voting members. */
  readonly voters: Range | null;
  /** How many hosts may hold the reboot lock. */
  readonly lockMax: Range | null;
  readonly fleet: { readonly agentTtl: Range; readonly reconcile: Micros } | null;
  boot(host: string): Range | null;
  restartDelay(host: string, unit: string): Range | null;
}

/** What the model allows for a duration. */
export interface Expected extends Range {
  /** The setting that decides it, and its value. */
  readonly setting: string;
  readonly value: Range;
  /** The values of the setting with which the model gives the duration that was seen. */
  readonly explains: Range;
}

/** For messages, disks and timers that are late. */
const SLACK: Micros = 250 * MILLISECOND;

/** A simulated host is off for this time in a reboot, before its `boot` begins. */
const RESET: Micros = SECOND;

/** fleet's engine holds its lease for this many of its intervals. */
const LEASE_INTERVALS = 5;

/** More split votes in a row than this have a cause. */
const ROUNDS_MAX = 5;

/** The model's range for a duration; null if it has none, or a setting is unknown. */
export function expectedOf(duration: Duration, model: Model): Expected | null {
  const { kind, host, unit = "", min, isAbrupt = false } = duration;
  const max = duration.max ?? Infinity;
  switch (kind) {
    case "election": {
      const { election: value, heartbeat } = model;
      if (value === null || heartbeat === null) return null;
      // A follower campaigns between one and two timeouts after the last heartbeat, counted in ticks. So does each further round.
      const timeouts = 2 * Math.min(duration.rounds ?? 1, ROUNDS_MAX);
      const early = 2 * heartbeat.high;
      return {
        setting: "etcd.election",
        value,
        high: timeouts * value.high + SLACK,
        low: isAbrupt ? Math.max(0, value.low - early) : 0,
        explains: { low: min / timeouts, high: isAbrupt ? max + early : Infinity },
      };
    }
    case "boot": {
      const value = model.boot(host);
      if (value === null) return null;
      const range = { low: value.low + RESET - SLACK, high: value.high + RESET + SLACK };
      const explains = { low: Math.max(0, min - RESET), high: Math.max(0, max - RESET) };
      return { setting: "boot", value, ...range, explains };
    }
    case "restart": {
      const value = model.restartDelay(host, unit);
      if (value === null) return null;
      // systemd's timers may be 250 ms late, and the unit's processes have to end first.
      const late = 2 * SLACK;
      const range = { low: Math.max(0, value.low - SLACK), high: value.high + late };
      const explains = { low: Math.max(0, min - late), high: max };
      return { setting: `RestartSec= of ${unit}`, value, ...range, explains };
    }
    case "failover": {
      if (model.fleet === null) return null;
      const { agentTtl: value, reconcile } = model.fleet;
      // A machine renews its presence after half its TTL. Then the engine has to look, perhaps after an election.
      const late = reconcile + 2 * (model.election?.high ?? SECOND) + SECOND;
      return {
        setting: "fleet.agent_ttl",
        value,
        high: Math.max(value.high, LEASE_INTERVALS * reconcile) + late,
        low: isAbrupt ? Math.max(0, value.low / 2 - SECOND) : 0,
        explains: { low: Math.max(0, min - late), high: isAbrupt ? 2 * (max + SECOND) : Infinity },
      };
    }
    case "install":
    case "rejoin":
      return null;
  }
}

/** `2.0 s`, `2.0 s to 4.0 s`, `at least 2.0 s` or `at most 4.0 s`. */
export function rangeText(
  { low, high }: Range,
  format: (value: number) => string = formatDuration,
): string {
  if (!Number.isFinite(high)) return `at least ${format(low)}`;
  if (format(low) === format(high)) return format(low);
  return low === 0 ? `at most ${format(high)}` : `${format(low)} to ${format(high)}`;
}

/** The smallest range with all these values; null if there are none. */
export function rangeOf(values: readonly number[]): Range | null {
  if (values.length === 0) return null;
  return {
    low: values.reduce((a, b) => Math.min(a, b)),
    high: values.reduce((a, b) => Math.max(a, b)),
  };
}
