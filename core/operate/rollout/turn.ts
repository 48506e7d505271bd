import type { Micros } from "../../kernel/index.js";
import {
  windowOpensAt as opensAt,
  type Seat,
  type Turn,
  WaveSchedule,
} from "../../rules/policy/index.js";
import { isOfRollout } from "./progress.js";
import {
  type Context,
  type DriverState,
  isOpen,
  isSilent,
  needsNoPatch,
  standingOf,
} from "./state.js";
import type { Tracked } from "./tracked.js";

/** When the rollout began, in UTC. The hosts remember it for the next driver. */
export function rolloutStart({ config, hosts, startedAt, patchBeganAt }: DriverState): Micros {
  if (config.patch !== undefined) return patchBeganAt ?? startedAt;
  let start = startedAt;
  for (const { note } of hosts) {
    // Rollouts without a version can't be told apart once their hosts are done.
    if (note?.version !== config.version || (config.version === "" && !isOpen(note))) continue;
    // The time since an attempt has failed says nothing good about the release, so it opens no wave.
    if (config.retry && note.phase === "failed" && note.driver !== config.driver) continue;
    start = Math.min(start, note.rolloutAt);
  }
  return start;
}

/** The time from which the waves count, on the machine's clock. Pauses of this driver move it. */
export function wavesStart(state: DriverState, now: Micros): Micros {
  const { since = null, earlier = 0 } = state.pause ?? {};
  return rolloutStart(state) - state.config.epoch + earlier + (now - (since ?? now));
}

/** The first time from `at` on that is inside the reboot window. */
export function windowOpensAt({ config }: DriverState, at: Micros): Micros {
  return opensAt(config.policy, config.epoch, at);
}

/** When a host's update to this release began, on the machine's clock; null if its note doesn't say. */
export function beganAt(state: DriverState, { note }: Tracked): Micros | null {
  const { version, patch, epoch } = state.config;
  if (note?.version !== version) return null;
  return patch === undefined || isOfRollout(state, note) ? note.hostAt - epoch : null;
}

/**
 * Replays the hosts that have begun into a schedule, and returns their waves. It is derived from notes and uptimes, so
 * the next driver gets the same.
 */
export function scheduleOf(context: Omit<Context, "out">): {
  readonly schedule: WaveSchedule;
  readonly seats: ReadonlyMap<string, Seat | null>;
} {
  const { state, now } = context;
  const { policy, epoch, version, patch, driver } = state.config;
  const hosts = state.hosts
    .map((host) => ({ host, standing: standingOf(state, host), at: beganAt(state, host) }))
    .filter(({ standing }) => standing !== "left");
  // A host that never needed its reboot or its patch has tried nothing, so it is no canary.
  const installs = version !== "" || patch !== undefined;
  const counted = hosts.filter(
    ({ host, standing }) =>
      standing !== "done" || (installs ? !needsNoPatch(state, host) : host.note?.driver === driver),
  );
  const names = counted.map(({ host }) => host.name);
  const schedule = new WaveSchedule(policy, names, { start: wavesStart(state, now), epoch });
  const starts = hosts.flatMap(({ host, standing, at }) => {
    // Until the new note of a host is read, the driver knows none, or that of an earlier attempt.
    const isBeginning = host.isChanged && (at === null || host.note?.phase === "failed");
    return isBeginning ? now : standing === "todo" ? [] : (at ?? []);
  });
  for (const at of starts.sort((left, right) => left - right)) schedule.countStart(at);
  const begun = counted.filter(({ host, standing }) => {
    const isOut = isSilent(context, host) || host.node?.gaveUp != null;
    if (isOut) schedule.skip(host.name);
    // A host that has not answered yet may be the canary of an earlier driver.
    return standing === "unknown" ? !isOut : standing !== "todo";
  });
  // Without a note, a host that is done had the release before, and any other begins just now.
  const order = ({ standing, at }: (typeof begun)[number]): number =>
    at ?? (standing === "done" ? Number.MIN_SAFE_INTEGER : Number.MAX_SAFE_INTEGER);
  const seats = new Map<string, Seat | null>();
  for (const { host, standing } of begun.sort((left, right) => order(left) - order(right))) {
    seats.set(host.name, schedule.begin(host.name));
    if (standing === "done") schedule.end(host.name, host.soak.since);
    else if (standing === "failed" || isSilent(context, host)) schedule.end(host.name, null);
  }
  return { schedule, seats };
}

/** Returns the turn of hosts that have not begun, on the machine's clock. */
export function turns(context: Omit<Context, "out">): (host: Tracked) => Turn {
  const turnOf = scheduleOf(context).schedule.turnsAt(context.now);
  return ({ name }) => turnOf(name);
}
