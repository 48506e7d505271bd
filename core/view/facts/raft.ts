import { plain, type Rows } from "./row.js";

/** Facts of raft: one for each line that etcd's library logs. */
export const RAFT: Rows<"raft"> = {
  "raft.append-refused": plain(
    "A member refused entries because its log does not match the leader's",
  ),
  "raft.append-rejected": plain("The leader learned that a member refused its entries"),
  "raft.auto-leave-refused": plain("The leader could not propose to leave a joint configuration"),
  "raft.auto-leave-started": plain("The leader proposed to leave a joint configuration"),
  "raft.became-candidate": plain("A member became a candidate"),
  "raft.became-follower": plain("A member became a follower"),
  "raft.became-leader": plain("A member became leader"),
  "raft.became-pre-candidate": plain("A member became a pre-candidate"),
  "raft.campaign-while-unpromotable": plain("A member that cannot become leader began a campaign"),
  "raft.conf-change-refused": plain(
    "The leader replaced a configuration change with an empty entry",
  ),
  "raft.configuration-switched": plain("A member switched to a new configuration"),
  "raft.conflict-found": plain("A member found an entry that conflicts with the leader's"),
  "raft.election-blocked-by-conf-change": plain(
    "A member did not campaign because a configuration change is not applied yet",
  ),
  "raft.election-skipped-as-leader": plain("The leader ignored a request to campaign"),
  "raft.election-skipped-as-unpromotable": plain(
    "A member did not campaign because it cannot become leader",
  ),
  "raft.election-started": plain("A member started an election"),
  "raft.forget-leader-refused": plain(
    "A member kept its leader because reads rely on the leader's lease",
  ),
  "raft.higher-term-received": {
    about: "A member received a message of a higher term",
    sentence: ({ host, text }) =>
      `${host} learned of the higher term ${text("messageTerm")} from ${text("from")}`,
  },
  "raft.leader-forgotten": plain("A follower forgot its leader on request"),
  "raft.lower-term-ignored": plain("A member ignored a message of a lower term"),
  "raft.peer-unreachable": plain("The leader could not send to a member"),
  "raft.pending-reads-released-early": plain(
    "The leader was to release reads before it had committed an entry in its term",
  ),
  "raft.progress-decreased": plain("The leader went back in its log for a member"),
  "raft.progress-unknown": plain(
    "The leader received a message from a member that it does not track",
  ),
  "raft.proposal-dropped-in-transfer": plain(
    "The leader dropped a proposal during a leadership transfer",
  ),
  "raft.proposal-dropped-without-leader": plain(
    "A member dropped a proposal because it has no leader",
  ),
  "raft.proposal-not-forwarded": plain(
    "A follower dropped a proposal because forwarding is disabled",
  ),
  "raft.proposal-over-size-limit": plain(
    "The leader dropped a proposal because too much of its log is uncommitted",
  ),
  "raft.quorum-lost": plain("The leader stepped down because no quorum is active"),
  "raft.read-dropped-without-leader": plain("A member dropped a read because it has no leader"),
  "raft.read-response-malformed": plain("A follower received a malformed response to a read"),
  "raft.replication-paused": plain(
    "The leader paused replication to a member while it sends a snapshot",
  ),
  "raft.snapshot-answered": plain("A member accepted or ignored the leader's snapshot"),
  "raft.snapshot-as-leader-ignored": plain(
    "A member ignored a snapshot because it is not a follower",
  ),
  "raft.snapshot-fast-forwarded": plain(
    "A member advanced its commit index to a snapshot whose entries it has",
  ),
  "raft.snapshot-for-others-ignored": plain(
    "A member ignored a snapshot whose configuration does not contain it",
  ),
  "raft.snapshot-recovered": plain(
    "The leader resumed replication to a member that no longer needs a snapshot",
  ),
  "raft.snapshot-reported": plain("The leader learned whether a snapshot was delivered"),
  "raft.snapshot-restored": plain("A member restored a snapshot"),
  "raft.snapshot-restoring": plain("A member began to replace its log with a snapshot"),
  "raft.snapshot-sent": plain("The leader sent a snapshot"),
  "raft.snapshot-temporarily-unavailable": plain("The leader has no snapshot to send yet"),
  "raft.snapshot-withheld-from-inactive": plain(
    "The leader sent no snapshot because the member is not active",
  ),
  "raft.stable-entry-in-snapshot": plain(
    "An entry that reached the disk is already part of a snapshot",
  ),
  "raft.stable-entry-mismatched": plain("An entry that reached the disk has been replaced since"),
  "raft.stable-entry-missing": plain(
    "An entry that reached the disk is no longer in the unstable log",
  ),
  "raft.stale-append-ignored": plain(
    "A member ignored a write to its disk that began in an earlier term",
  ),
  "raft.started": plain("A member's raft started with the log from its disk"),
  "raft.timeout-now-ignored": plain("A candidate ignored the leader's request to campaign"),
  "raft.timeout-now-received": plain("A follower received the leader's request to campaign"),
  "raft.timeout-now-sent": plain("The leader asked its successor to campaign"),
  "raft.transfer-aborted": plain("The leader aborted a leadership transfer"),
  "raft.transfer-dropped-without-leader": plain(
    "A member dropped a leadership transfer because it has no leader",
  ),
  "raft.transfer-repeated": plain(
    "The leader ignored a leadership transfer that is already in progress",
  ),
  "raft.transfer-started": plain("The leader began a leadership transfer"),
  "raft.transfer-to-learner-ignored": plain(
    "The leader ignored a leadership transfer to a learner",
  ),
  "raft.transfer-to-self-ignored": plain("The leader ignored a leadership transfer to itself"),
  "raft.unstable-replaced": plain("A member replaced all entries that are not on disk yet"),
  "raft.unstable-truncated": plain("A member truncated the entries that are not on disk yet"),
  "raft.vote-cast": {
    about: "A member granted a vote or a pre-vote",
    sentence: ({ host, text }) => {
      const did = text("request") === "MsgPreVote" ? "gave a pre-vote to" : "voted for";
      return `${host} ${did} ${text("from")} in term ${text("term")}`;
    },
    isMinor: ({ text }) => text("request") !== "MsgVote",
  },
  "raft.vote-ignored-in-lease": {
    about: "A member ignored a vote request because it has heard from its leader recently",
    sentence: ({ host, text }) =>
      `${host} still had its leader, and ignored the campaign of ${text("from")}`,
  },
  "raft.vote-received": plain("A candidate received a vote or a rejection"),
  "raft.vote-rejected": plain("A member rejected a vote request"),
  "raft.vote-requested": plain("A candidate requested a vote"),
  "raft.votes-tallied": plain("A candidate counted its votes"),
};
