import { type Disk, type Running, raftIdOf } from "../../../../models/etcd/index.js";
import { lastIndex, lastTerm } from "../../../../models/raft/index.js";

/**
 * Compares a member that has just started with its disk (section 5 of the Raft paper: term, vote and log survive).
 * Returns what differs, or null. It has not received any message yet.
 */
export function differenceAtStart({ durable, starts }: Disk, { node }: Running): string | null {
  const { electionTick } = node.config;
  const timeout = node.randomizedElectionTimeout;
  if (timeout < electionTick || timeout >= 2 * electionTick) {
    return `its election timeout is ${timeout} ticks, not ${electionTick} to ${2 * electionTick - 1}`;
  }
  const { term, vote, log, role, lead } = node;
  if (role !== "follower" || lead !== 0) return `it is ${role} with a leader from before`;
  // The first start writes the initial members into the log, which is not on disk yet.
  if (starts <= 1) return null;
  const { hardState, snapshot, entries } = durable;
  const first = snapshot?.index ?? 0;
  const last = first + entries.length;
  const expected = [
    ["term", term, hardState.term],
    ["vote", vote, hardState.vote],
    ["last entry", lastIndex(log), last],
    ["last term", lastTerm(log), entries.at(-1)?.term ?? snapshot?.term ?? 0],
    ["commit index", log.committed, Math.min(Math.max(hardState.commit, first), last)],
  ] as const;
  for (const [what, found, onDisk] of expected) {
    if (found !== onDisk) return `its ${what} is ${found}, but ${onDisk} on its disk`;
  }
  return null;
}

/**
 * Compares a disk with the entries that were applied and, once the whole log was written, with the log that raft believes
 * to be on it. Returns what differs, or null. A difference would otherwise show only after a crash.
 */
export function differenceOnDisk({ durable, pending }: Disk, run: Running): string | null {
  const { snapshot, entries } = durable;
  const onDisk = (snapshot?.index ?? 0) + entries.length;
  const { index } = run.stores.applied;
  if (index > onDisk) return `it has applied entry ${index}, but its disk ends at ${onDisk}`;
  if (run.saving !== null || pending.some(({ kind }) => kind !== "hard-state")) return null;
  const { storage } = run.node.log;
  const last = storage.compactedIndex + storage.entries.length;
  if (last !== onDisk) return `its log should end at ${last}, but ends at ${onDisk} on its disk`;
  const term = entries.at(-1)?.term ?? snapshot?.term ?? 0;
  const expected = storage.entries.at(-1)?.term ?? storage.compactedTerm;
  return term === expected ? null : `its last entry has term ${term} on its disk, not ${expected}`;
}

/**
 * Compares the members that raft knows with those in etcd's store, where they agree as soon as everything committed is
 * applied. Returns what differs, or null.
 */
export function differenceInMembers({ node, stores }: Running): string | null {
  const { log, tracker } = node;
  if (log.applied < log.committed || log.applied === 0) return null;
  const members = [...stores.membership.members.values()];
  const idsOf = (learner: boolean) =>
    members
      .filter((member) => member.learner === learner)
      .map(({ id }) => raftIdOf(id))
      .sort((a, b) => a - b)
      .join(", ");
  const { incoming, learners } = tracker.config;
  if (incoming.join(", ") === idsOf(false) && learners.join(", ") === idsOf(true)) return null;
  return `raft has ${incoming.length} voters and ${learners.length} learners, others than the store`;
}
