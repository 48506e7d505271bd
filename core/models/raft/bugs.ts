/** Deliberate bugs of a raft node, with descriptions. */
export const RAFT_BUGS = {
  // Elections
  "raft-vote-ignores-length":
    "a voter compares only the terms of the last entries, not the lengths of the logs",
  "raft-vote-kept-in-new-term": "a member keeps its vote when its term changes",
  "raft-vote-in-lease": "followers vote although they hear from their leader",
  "raft-late-vote": "a candidate counts votes of an earlier term",
  "raft-half-elects": "half of the voters elect a leader",
  "raft-pre-vote-raises-term": "a request for a pre-vote raises the term of its receiver",
  "raft-pre-vote-counts-as-vote": "a candidate counts late answers to its pre-vote as votes",
  "raft-leader-appends-nothing":
    "a new leader appends no entry of its own, so earlier entries may never commit",
  "raft-peers-stay-active":
    "a leader forgets to reset which peers were active, so it never notices that it lost its quorum",
  "raft-term-not-synced": "a member goes on before a new term is on disk",
  // Replication
  "raft-commit-earlier-term":
    "a leader commits entries of earlier terms once a quorum has them (figure 8 of the Raft paper)",
  "raft-append-truncates":
    "a late append removes the entries after it, although they don't conflict",
  "raft-acknowledges-own-end":
    "a follower acknowledges its whole log instead of what the leader has sent",
  "raft-late-acknowledgement": "a leader accepts acknowledgements of an earlier term",
  "raft-heartbeat-commits-all":
    "heartbeats contain the commit index even if the follower lacks the entries",
  "raft-leader-counts-unwritten": "a leader counts its own entries before they are on disk",
  "raft-lost-append": "a leader ignores that a follower lacks an append that was lost",
  // Snapshots
  "raft-lost-snapshot": "a leader waits forever for a snapshot that was lost",
  "raft-old-snapshot": "a follower restores a snapshot that is older than its own state",
  "raft-snapshot-keeps-voters": "a follower that restores a snapshot keeps its old configuration",
  // Reads
  "raft-read-before-own-commit":
    "a new leader serves reads before it has committed an entry of its own term",
  "raft-heartbeat-confirms-later-reads":
    "the answer to a heartbeat confirms reads that arrived after the heartbeat was sent",
  // Membership
  "raft-two-changes": "a leader accepts a membership change while another one is pending",
  "raft-new-leader-forgets-change":
    "a new leader forgets that its log may contain a pending membership change",
  "raft-campaign-before-change":
    "a member campaigns before it has applied a committed membership change",
  // Leadership transfer
  "raft-transfer-never-ends":
    "a leader refuses proposals forever if the new leader of a transfer does not answer",
  "raft-transfer-to-lagging": "a leader transfers its lead before the new one has all entries",
} as const;

export type RaftBug = keyof typeof RAFT_BUGS;
