import type { ConfState, LogIndex, RaftId } from "../types.js";

/** Whether a majority of the voters fulfils a condition, and of both halves of a joint configuration. */
export function hasQuorum(
  { voters, votersOutgoing }: ConfState,
  fulfils: (id: RaftId) => boolean,
): boolean {
  const majority = (ids: readonly RaftId[]) =>
    ids.length === 0 || ids.filter(fulfils).length * 2 > ids.length;
  return majority(voters) && majority(votersOutgoing);
}

/** The highest of the numbers that a quorum has reached; 0 if there is none. */
export function reachedByQuorum(config: ConfState, reached: ReadonlyMap<RaftId, number>): LogIndex {
  let best = 0;
  for (const value of reached.values()) {
    if (value > best && hasQuorum(config, (id) => (reached.get(id) ?? 0) >= value)) best = value;
  }
  return best;
}

/** The voters of both halves, ascending. */
export function votersOf({ voters, votersOutgoing }: ConfState): RaftId[] {
  return [...new Set([...voters, ...votersOutgoing])].sort((a, b) => a - b);
}
