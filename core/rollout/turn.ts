import type { Micros } from "../kernel/index.js";
import { durationToStartNs, type Wave, zoneOf } from "../update/index.js";
import type { WaitReason } from "./events.js";
import { type Context, type DriverState, isOpen, standingOf, type Tracked } from "./state.js";

const ALL = 1_000_000;

/** When a host may begin, on the machine's clock, and the rule that says so. Infinite if no wave has a place for it. */
export interface Turn {
  readonly at: Micros;
  readonly reason: WaitReason;
}

/** When the rollout began, in UTC. The hosts remember it for the next driver. */
export function rolloutStart({ config, hosts, startedAt }: DriverState): Micros {
  let start = startedAt;
  for (const { note } of hosts) {
    // Rollouts without a version can't be told apart once their hosts are done.
    if (note?.version !== config.version || (config.version === "" && !isOpen(note))) continue;
    start = Math.min(start, note.rolloutAt);
  }
  return start;
}

/** The time from which the waves count, on the machine's clock. Pauses of this driver move it. */
export function wavesStart(state: DriverState, now: Micros): Micros {
  const { since = null, earlier = 0 } = state.pause ?? {};
  return rolloutStart(state) - state.config.epoch + earlier + (now - (since ?? now));
}

/** How many of its hosts a wave lets begin, with those of earlier waves. */
export function placesOf({ hosts }: DriverState, { share, machines }: Wave): number {
  return Math.ceil((share * (machines ?? hosts).length) / ALL);
}

/** The first time from `at` on that is inside the reboot window. */
export function windowOpensAt({ config }: DriverState, at: Micros): Micros {
  const { window, zone } = config.policy;
  if (window === null || !Number.isFinite(at)) return at;
  const delayNs = durationToStartNs(window, config.epoch + at, zoneOf(zone));
  return at + Math.max(0, Math.ceil(delayNs / 1_000));
}

/**
 * Returns the turn of hosts that have not begun. Shares count hosts instead of hashing their names as the update service
 * does, so that a small wave has a host, and the leader can be last.
 */
export function turns({ state, now }: Omit<Context, "out">): (host: Tracked) => Turn {
  const { policy, epoch, version } = state.config;
  const begun = state.hosts.filter(
    (host) => !["todo", "unknown"].includes(standingOf(state, host)),
  );
  const start = wavesStart(state, now);
  const open = policy.waves.filter((wave) => {
    const count = begun.filter(({ name }) => wave.machines?.includes(name) ?? true).length;
    return count < placesOf(state, wave);
  });
  const waveAge = ({ name }: Tracked): Micros => {
    if (policy.waves.length > 0) {
      return Math.min(
        ...open.filter((wave) => wave.machines?.includes(name) ?? true).map(({ at }) => at),
      );
    }
    if (policy.throttle === null || policy.throttle.from >= ALL) return 0;
    const { over, from } = policy.throttle;
    return Math.ceil((over * ((begun.length * ALL) / state.hosts.length - from)) / (ALL - from));
  };
  const starts = begun
    .flatMap(({ note }) => (note?.version === version ? [note.hostAt - epoch] : []))
    .sort((left, right) => right - left);
  const oldest = policy.maxPerPeriod === null ? undefined : starts[policy.maxPerPeriod - 1];
  const periodAt = oldest === undefined ? now : oldest + policy.period;
  return (host) => {
    const waveAt = start + waveAge(host);
    const at = Math.max(now, waveAt, periodAt);
    const opensAt = windowOpensAt(state, at);
    return {
      at: opensAt,
      reason: opensAt > at ? "window" : waveAt >= periodAt ? "wave" : "period",
    };
  };
}
