import type { Micros } from "../../kernel/index.js";
import { quorumOf, type Seat } from "../../rules/policy/index.js";
import { type DriverState, standingOf } from "./state.js";
import { scheduleOf } from "./turn.js";

/** The course of a rollout in which nothing fails. */
export interface Timetable {
  /** In the order in which they begin. A host that the waves or a minimum hold back for good has none. */
  readonly updates: readonly { readonly host: string; readonly doneAt: Micros }[];
  /** The wave of each host that counts in shares; null if none has a place for it. */
  readonly seats: ReadonlyMap<string, Seat | null>;
}

/**
 * Plays the driver's schedule forward from time 0 without simulating any host, so it suits thousands of them.
 *
 * @param takes - the time from the first step of a host until it is done
 * @param survey - the time before each first step. The driver surveys for one host at a time.
 */
export function timetableOf(state: DriverState, takes: Micros, survey: Micros): Timetable {
  const { maxReboots, healthyFor } = state.config.policy;
  const { schedule, seats: taken } = scheduleOf({ state, now: 0 });
  const seats = new Map(taken);
  const leaderLast = [false, true].flatMap((isLeader) =>
    state.hosts.filter(({ status }) => (status?.etcd?.role === "leader") === isLeader),
  );
  const namesOf = (standing: string): string[] =>
    leaderLast.filter((host) => standingOf(state, host) === standing).map(({ name }) => name);
  for (const host of namesOf("unknown")) schedule.end(host, null);
  const waiting = namesOf("todo");
  const updates = namesOf("updating").map((host) => ({ host, doneAt: takes }));
  const limits = limitsOf(state);
  let busy = [...updates];
  let now = 0;
  while (waiting.length > 0 && now < Infinity) {
    for (const { host, doneAt } of busy) if (doneAt <= now) schedule.end(host, doneAt - healthyFor);
    busy = busy.filter(({ doneAt }) => doneAt > now);
    const full = limits.filter(
      ({ names, spare }) => busy.filter(({ host }) => names.has(host)).length >= spare,
    );
    const turnOf = schedule.turnsAt(now);
    const dueAt = (host: string): Micros => {
      const { at, holders } = turnOf(host);
      return holders !== undefined || full.some(({ names }) => names.has(host)) ? Infinity : at;
    };
    const candidates = busy.length < maxReboots ? waiting : [];
    const next = candidates.find((host) => dueAt(host) <= now);
    if (next === undefined) {
      now = candidates.reduce((at, host) => Math.min(at, dueAt(host)), busy[0]?.doneAt ?? Infinity);
      continue;
    }
    now += survey;
    waiting.splice(waiting.indexOf(next), 1);
    seats.set(next, schedule.begin(next));
    schedule.countStart(now);
    const update = { host: next, doneAt: now + takes };
    updates.push(update);
    busy.push(update);
  }
  for (const host of waiting) seats.set(host, schedule.begin(host));
  return { updates, seats };
}

/** The groups and etcd, each with the number of its hosts that may update at once. */
function limitsOf({ hosts, config: { policy } }: DriverState) {
  const up = hosts.filter(({ status }) => status !== null);
  const limits = (policy.groups ?? []).map(({ machines, min }) => {
    const names = new Set(machines);
    return { names, spare: up.filter(({ name }) => names.has(name)).length - min };
  });
  if (!policy.keepsQuorum) return limits;
  const names = new Set(up.filter(({ status }) => status?.etcd != null).map(({ name }) => name));
  // Whether etcd can spare a member at all is the controller's decision.
  return [...limits, { names, spare: Math.max(1, names.size - quorumOf(names.size)) }];
}
