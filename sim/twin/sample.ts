import { MINUTE } from "../../core/kernel/index.js";
import {
  type DriverPolicy,
  type DriverState,
  type HostLook,
  type RolloutConfig,
  standingOf,
  type Timetable,
  timetableOf,
} from "../../core/operate/rollout/index.js";
import { ALL } from "../../core/rules/policy/index.js";
import type { Span } from "../scenario/index.js";
import type { Sampled } from "./rehearsal.js";
import type { RunResult } from "./rehearsal-run.js";

/** The part of many hosts that a rehearsal has time for. */
export interface Sample {
  readonly looks: readonly HostLook[];
  readonly config: RolloutConfig;
  readonly counts: Omit<Sampled, "course">;
}

/** Real time that a few runs take, by the square of the number of hosts: each step of the controller looks at all. */
const COST_MS = 4;

/** Without a budget of time, more hosts than this are sampled. */
const HOSTS_MAX = 35;

/** A sample has so many more hosts than begin at once, to show whether a failure keeps the release from them. */
const FOLLOWERS = 5;

/**
 * Returns a sample if there is no time for all hosts, else null. It has every host that may decide how the rollout goes: those
 * that begin first, one of the next wave, members of etcd, and hosts that are silent, have failed or are being updated.
 *
 * @param state - the controller after its first look at all hosts
 */
export function sampleOf(
  looks: readonly HostLook[],
  config: RolloutConfig,
  state: DriverState,
  budgetMs = HOSTS_MAX ** 2 * COST_MS,
): Sample | null {
  if (looks.length ** 2 * COST_MS <= budgetMs) return null;
  const namesOf = (...standings: string[]): string[] =>
    state.hosts
      .filter((host) => standings.includes(standingOf(state, host)))
      .map(({ name }) => name);
  // Only the order matters here, so any duration will do.
  const { updates, seats } = timetableOf(state, MINUTE, 0);
  const order = updates.map(({ host }) => host);
  const waveOf = (host = "") => seats.get(host)?.ordinal;
  const firstWave = order.filter((host) => waveOf(host) === waveOf(order[0]));
  const waiting = namesOf("todo", "updating");
  const reached = new Set(order);
  const unseated = waiting.filter((host) => seats.get(host) === null);
  const chosen = new Set([
    ...order.slice(0, Math.min(firstWave.length, config.policy.maxReboots) + FOLLOWERS),
    order.find((host) => waveOf(host) !== waveOf(order[0])),
    // One host that never gets its turn ends the rollout as all of them would.
    unseated[0],
    waiting.find((host) => !reached.has(host) && seats.get(host) !== null),
    // A release leaves its first wave only if it has worked somewhere.
    namesOf("done").find((host) => seats.has(host)),
    ...namesOf("unknown", "failed", "updating"),
  ]);
  const some = looks.filter(
    ({ reading }) => chosen.has(reading.name) || reading.status?.etcd != null,
  );
  const kept = new Set(some.map(({ reading }) => reading.name));
  if (waiting.every((host) => kept.has(host))) return null;
  const gap = order.findIndex((host) => !kept.has(host));
  const doneOutside = namesOf("done").filter((host) => seats.has(host) && !kept.has(host)).length;
  return {
    looks: some,
    config: { ...config, hosts: [...kept], policy: scaledPolicy(config, kept, seats, doneOutside) },
    counts: {
      hosts: some.length,
      of: looks.length,
      waiting: waiting.length,
      unseated: unseated.length,
      exactBelow: gap < 0 ? looks.length : gap,
      firstWave:
        firstWave.length === order.length
          ? null
          : { hosts: firstWave.filter((host) => kept.has(host)).length, of: firstWave.length },
    },
  };
}

/** Rewrites shares and minimums, so that the hosts of a sample get the turns that they have among all hosts. */
function scaledPolicy(
  { policy, hosts }: RolloutConfig,
  kept: ReadonlySet<string>,
  seats: Timetable["seats"],
  doneOutside: number,
): DriverPolicy {
  const counted = [...kept].filter((host) => seats.has(host));
  const byTime = policy.waves.toSorted((left, right) => left.at - right.at);
  const waves = policy.waves.map((wave) => {
    const own = counted.filter((host) => wave.machines?.includes(host) ?? true);
    const seated = own.filter((host) => {
      const home = policy.waves[seats.get(host)?.index ?? -1];
      return home !== undefined && byTime.indexOf(home) <= byTime.indexOf(wave);
    });
    const share = Math.floor((ALL * seated.length) / Math.max(1, own.length));
    return { ...wave, share, ...(wave.machines && { machines: own }) };
  });
  const outside = new Set(hosts.filter((host) => !kept.has(host)));
  const groups = policy.groups?.map(({ name, machines, min }) => ({
    name,
    machines: machines.filter((host) => kept.has(host)),
    min: Math.max(0, min - machines.filter((host) => outside.has(host)).length),
  }));
  let { throttle } = policy;
  if (throttle !== null && throttle.from < ALL) {
    // As many hosts begin at once, and the others at the same intervals.
    const from = Math.min(
      ALL,
      Math.ceil((throttle.from * seats.size - ALL * doneOutside) / counted.length),
    );
    const part = (counted.length * (ALL - from)) / (seats.size * (ALL - throttle.from));
    throttle = { from, over: Math.round(throttle.over * part) };
  }
  const canaries = policy.canaries?.map((group) => group.filter((host) => kept.has(host)));
  return { ...policy, waves, throttle, ...(groups && { groups }), ...(canaries && { canaries }) };
}

/** When each of all hosts is done, if they take as long as those of the sample did in its good runs. */
export function courseOfAll(
  state: DriverState,
  runs: readonly RunResult[],
  command: Span,
): Sampled["course"] {
  const times = runs.flatMap(({ hostTook }) => hostTook ?? []).sort((left, right) => left - right);
  if (times.length === 0) return [];
  // A survey takes about two commands.
  const updatesAt = (index: number, survey: number) =>
    timetableOf(state, times.at(index) ?? 0, survey).updates;
  const middle = updatesAt(times.length >> 1, command.low + command.high);
  const high = updatesAt(-1, 2 * command.high);
  return updatesAt(0, 2 * command.low).map(({ doneAt }, index) => ({
    low: doneAt,
    middle: middle[index]?.doneAt ?? doneAt,
    high: high[index]?.doneAt ?? doneAt,
  }));
}
