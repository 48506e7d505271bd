import type { Micros } from "../../kernel/index.js";
import type { Turn } from "../../rules/policy/index.js";
import { type DriverState, type HostProgress, standingOf } from "./state.js";
import type { Tracked } from "./tracked.js";
import { beganAt, scheduleOf, windowOpensAt } from "./turn.js";

/** A host's place in a rollout. Shares count hosts, so a host that is unwell may lose its place to a later one. */
export interface Place {
  readonly host: Tracked;
  /** Index among the policy's waves; null if none has room for it. */
  readonly wave: number | null;
  /** It doesn't begin earlier. Null unless it has yet to begin. */
  readonly turn: Turn | null;
}

const RANKS: Readonly<Record<HostProgress, number>> = {
  done: 0,
  failed: 0,
  updating: 1,
  todo: 2,
  unknown: 4,
  left: 5,
};

/** The hosts in the order in which they began, and then in the order in which they are expected to. */
export function queueOf(state: DriverState, now: Micros): Place[] {
  const { schedule, seats } = scheduleOf({ state, now });
  const turnOf = schedule.turnsAt(now);
  const ranked = state.hosts.map((host) => {
    const standing = standingOf(state, host);
    const isTodo = standing === "todo";
    const rank = RANKS[standing] + Number(isTodo && host.status?.etcd?.role === "leader");
    const turn = isTodo ? turnOf(host.name) : null;
    return { host, rank, turn, at: turn?.at ?? beganAt(state, host) ?? Number.MIN_SAFE_INTEGER };
  });
  ranked.sort((left, right) =>
    left.turn !== null && right.turn !== null
      ? left.at - right.at || left.rank - right.rank
      : left.rank - right.rank || left.at - right.at,
  );
  return ranked.map(({ host, turn }): Place => {
    if (turn === null) return { host, wave: seats.get(host.name)?.index ?? null, turn };
    const seat = schedule.seatOf(host.name);
    if (seat === null)
      return { host, wave: null, turn: { at: Infinity, reason: "wave", wave: turn.wave } };
    schedule.begin(host.name);
    if (seat.ordinal === turn.wave) return { host, wave: seat.index, turn };
    // The hosts before it fill the wave that has room now.
    const at = windowOpensAt(state, Math.max(seat.at, turn.at));
    const reason = seat.at > turn.at ? "wave" : turn.reason;
    return { host, wave: seat.index, turn: { ...turn, at, reason, wave: seat.ordinal } };
  });
}
