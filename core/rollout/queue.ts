import type { Micros } from "../kernel/index.js";
import { type DriverState, type Standing, standingOf, type Tracked } from "./state.js";
import { placesOf, type Turn, turns, wavesStart, windowOpensAt } from "./turn.js";

/** A host's place in a rollout. Shares count hosts, so a host that is unwell may lose its place to a later one. */
export interface Place {
  readonly host: Tracked;
  /** Index among the policy's waves; null if none has room for it. */
  readonly wave: number | null;
  /** It doesn't begin earlier. Null unless it has yet to begin. */
  readonly turn: Turn | null;
}

const RANKS: Readonly<Record<Standing, number>> = {
  done: 0,
  failed: 0,
  updating: 1,
  todo: 2,
  unknown: 4,
  left: 5,
};

/** The hosts in the order in which they began, and then in the order in which they are expected to. */
export function queueOf(state: DriverState, now: Micros): Place[] {
  const { policy, version } = state.config;
  const [turnOf, start] = [turns({ state, now }), wavesStart(state, now)];
  const waves = policy.waves
    .map((wave, index) => {
      const names = wave.machines && new Set(wave.machines);
      return { index, names, at: start + wave.at, room: placesOf(state, wave) };
    })
    .sort((left, right) => left.at - right.at);
  const ranked = state.hosts.map((host) => {
    const standing = standingOf(state, host);
    const isTodo = standing === "todo";
    const rank = RANKS[standing] + Number(isTodo && host.status?.etcd?.role === "leader");
    const turn = isTodo ? turnOf(host) : null;
    const began = host.note?.version === version ? host.note.hostAt : 0;
    return { host, rank, turn, at: turn?.at ?? began };
  });
  ranked.sort((left, right) =>
    left.turn !== null && right.turn !== null
      ? left.at - right.at || left.rank - right.rank
      : left.rank - right.rank || left.at - right.at,
  );
  return ranked.map(({ host, turn }): Place => {
    const own = waves.filter(({ names }) => names?.has(host.name) ?? true);
    const wave = own.find(({ room }) => room > 0);
    if (wave !== undefined || turn === null) for (const each of own) each.room--;
    const at = waves.length === 0 ? now : (wave?.at ?? Infinity);
    const isLater = turn !== null && at > turn.at;
    return {
      host,
      wave: wave?.index ?? null,
      turn: isLater ? { at: windowOpensAt(state, at), reason: "wave" } : turn,
    };
  });
}
