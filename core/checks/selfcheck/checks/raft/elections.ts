import type { HostState } from "../../../../host/index.js";
import type { NodeIndex } from "../../../../kernel/index.js";
import { raftIdOf } from "../../../../models/etcd/index.js";
import {
  type ConfState,
  RAFT_DETAILS,
  type RaftId,
  type Term,
} from "../../../../models/raft/index.js";
import { defineCheck } from "../check.js";

/** What happened in one cluster, from the facts of its members. */
interface Elections {
  /** Terms in which a member campaigned. */
  readonly campaigns: Set<Term>;
  /** Who voted for a member in a term, by `TERM/CANDIDATE`. */
  readonly supporters: Map<string, Set<RaftId>>;
  /** The candidate that received a member's vote, by `TERM/VOTER`. */
  readonly received: Map<string, RaftId>;
  leaders: number;
}

/** Checks elections: the rules of the Raft paper (figure 2) that can be seen in the facts of members. */
export const raftCheck = defineCheck({
  invariants: {
    "raft-one-vote": "a member votes for at most one candidate in a term",
    "raft-vote-up-to-date":
      "a member votes only for logs that are at least as up to date as its own",
    "raft-elected-by-quorum": "a leader has the votes of a quorum of the voters",
    "raft-vote-on-disk": "a vote counts only once it is on the voter's disk",
    "raft-vote-of-term": "a candidate counts only votes that were cast for it in its term",
    "raft-campaign-knows-voters":
      "a member campaigns only after it has applied the membership changes that it knows to be committed",
    "raft-term-has-candidate": "a term begins only when a member campaigns in it",
  },
  early: true,
  situations: {
    "raft-leader-change": "another leader was elected",
    "raft-two-leaders": "a leader was elected while an earlier one still believed to lead",
    "raft-split-vote": "two members campaigned in the same term",
    "raft-conflicting-logs": "a follower replaced entries of its log by those of a new leader",
    "raft-snapshot-sent": "a follower that was too far behind restored a leader's snapshot",
    "raft-snapshot-lost": "a snapshot did not reach its follower",
    "raft-even-voters": "a leader was elected while the number of voters was even",
    "raft-change-at-election": "a leader was elected whose log had a pending membership change",
    "raft-overlapping-changes": "a membership change was requested while another one was pending",
    "raft-transfer": "a leader handed its lead over",
    "raft-read-without-leader": "a linearizable read reached a member that knew no leader",
  },
  create(hosts, { violate, reach }) {
    const clusters = new Map<string, Elections>();
    /** The votes that each candidate has received in its term. */
    const received = new Map<NodeIndex, Set<RaftId>>();
    const configs = new Map<NodeIndex, ConfState>();

    const electionsOf = (node: NodeIndex): Elections => {
      const id = hosts[node]?.member?.disk.durable.identity?.clusterId ?? "";
      let elections = clusters.get(id);
      if (elections === undefined) {
        elections = {
          campaigns: new Set(),
          supporters: new Map(),
          received: new Map(),
          leaders: 0,
        };
        clusters.set(id, elections);
      }
      return elections;
    };

    const vote = (node: NodeIndex, term: Term, candidate: RaftId): void => {
      const { supporters } = electionsOf(node);
      const key = `${term}/${candidate}`;
      const voters = supporters.get(key) ?? new Set();
      supporters.set(key, voters.add(idOf(hosts[node])));
    };

    return {
      on: {
        "raft.configuration-switched": ({ config }, { node }) => {
          configs.set(node, config);
        },
        "raft.started": ({ term }, { node }) => {
          electionsOf(node).campaigns.add(term);
        },
        "raft.election-started"({ term }, { node }) {
          if (!hasPendingChange(hosts[node], true)) return;
          const detail = `it began an election in term ${term} with a change that was not applied`;
          violate("raft-campaign-knows-voters", detail, [node]);
        },
        "raft.became-candidate"({ term }, { node }) {
          const { campaigns } = electionsOf(node);
          if (campaigns.has(term)) reach("raft-split-vote");
          campaigns.add(term);
          received.set(node, new Set());
          vote(node, term, idOf(hosts[node]));
        },
        "raft.became-follower"({ term }, { node }) {
          if (term <= 1 || electionsOf(node).campaigns.has(term)) return;
          const detail = `the member is in term ${term}, in which nobody has campaigned`;
          violate("raft-term-has-candidate", detail, [node]);
        },
        "raft.vote-cast"(fact, { node }) {
          const { request, term, from, candidateTerm, candidateIndex, lastTerm, lastIndex } = fact;
          const isUpToDate =
            candidateTerm > lastTerm || (candidateTerm === lastTerm && candidateIndex >= lastIndex);
          if (!isUpToDate) {
            const detail =
              `the candidate's log ends at ${candidateIndex} (term ${candidateTerm}), ` +
              `the voter's at ${lastIndex} (term ${lastTerm})`;
            violate("raft-vote-up-to-date", detail, [node]);
          }
          if (request === "MsgVote") vote(node, term, from);
        },
        "raft.vote-received"({ response, from, granted, term }, { node }) {
          if (response !== "MsgVoteResp" || !granted) return;
          received.get(node)?.add(from);
          const elections = electionsOf(node);
          const id = idOf(hosts[node]);
          // A crash may undo a vote that was not sent yet, so only votes that arrive count.
          if (from !== id && forgetsVote(hosts, from, term, id)) {
            const detail = `${from} would forget its vote for ${id} in term ${term} in a crash`;
            violate("raft-vote-on-disk", detail, [node]);
          }
          const other = elections.received.get(`${term}/${from}`) ?? id;
          elections.received.set(`${term}/${from}`, id);
          if (other !== id) {
            const detail = RAFT_DETAILS.twoVotes.write({
              voter: from,
              one: other,
              other: id,
              term,
            });
            violate("raft-one-vote", detail, [node]);
          }
          if (elections.supporters.get(`${term}/${id}`)?.has(from) === true) return;
          const detail = `${from} has not voted for the member in term ${term}`;
          violate("raft-vote-of-term", detail, [node]);
        },
        "raft.became-leader"({ term }, { node }) {
          const elections = electionsOf(node);
          if (elections.leaders++ > 0) reach("raft-leader-change");
          const config = configs.get(node);
          const supporters = received.get(node) ?? new Set();
          if (config !== undefined) {
            const { voters, votersOutgoing } = config;
            if (!isMajority(supporters, voters) || !isMajority(supporters, votersOutgoing)) {
              const detail = RAFT_DETAILS.fewVotes.write({
                votes: supporters.size,
                voters: voters.length,
                term,
              });
              violate("raft-elected-by-quorum", detail, [node]);
            }
            if (voters.length % 2 === 0) reach("raft-even-voters");
          }
          if (hasPendingChange(hosts[node])) reach("raft-change-at-election");
          for (const [other, host] of hosts.entries()) {
            if (other !== node && host.member?.run?.node.role === "leader")
              reach("raft-two-leaders");
          }
        },
        "raft.conflict-found": () => reach("raft-conflicting-logs"),
        "raft.snapshot-restored": () => reach("raft-snapshot-sent"),
        "raft.snapshot-reported"({ succeeded }) {
          if (!succeeded) reach("raft-snapshot-lost");
        },
        "raft.conf-change-refused"({ reason }) {
          if (reason.check === "pending") reach("raft-overlapping-changes");
        },
        "raft.timeout-now-received": () => reach("raft-transfer"),
        "raft.read-dropped-without-leader": () => reach("raft-read-without-leader"),
      },
    };
  },
});

function idOf(host: HostState | undefined): RaftId {
  return raftIdOf(host?.member?.disk.durable.identity?.memberId ?? "0");
}

/** Whether a member's disk lacks its vote. A member without any term has lost its disk, or is gone. */
function forgetsVote(
  hosts: readonly HostState[],
  voter: RaftId,
  term: Term,
  candidate: RaftId,
): boolean {
  const state = hosts.find((host) => idOf(host) === voter)?.member?.disk.durable.hardState;
  if (state === undefined || state.term === 0) return false;
  return state.term < term || (state.term === term && state.vote !== candidate);
}

function isMajority(members: ReadonlySet<RaftId>, voters: readonly RaftId[]): boolean {
  return voters.length === 0 || 2 * voters.filter((id) => members.has(id)).length > voters.length;
}

/** Whether a membership change is not applied yet, optionally only one that the member knows to be committed. */
function hasPendingChange(host: HostState | undefined, committed = false): boolean {
  const log = host?.member?.run?.node.log;
  if (log === undefined) return false;
  const { applied, storage, unstable } = log;
  const end = committed ? log.committed : Number.POSITIVE_INFINITY;
  return [...storage.entries, ...unstable.entries].some(
    ({ index, type }) => index > applied && index <= end && type !== "EntryNormal",
  );
}
