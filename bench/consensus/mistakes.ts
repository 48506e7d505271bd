/** The stores of this folder: raft.mjs and views.mjs. */
export type Store = "raft" | "views";

/** A line of a store that `BUG=name` switches on. A name begins with `read-` if only linearizable reads show the harm. */
export interface Mistake {
  readonly store: Store;
  readonly name: string;
  /** The search is tuned on one half. The other half is set aside, to show whether the tuning carries over. */
  readonly half: "tuned" | "aside";
  readonly about: string;
}

/**
 * The search was designed on the first six mistakes. The others come in pairs of one store, mostly of one area. In each pair, the name
 * with the lower SHA-256 is tuned, so that nobody's guess of the difficulty decides the halves.
 */
export const MISTAKES: readonly Mistake[] = [
  {
    store: "raft",
    name: "longest-log-wins",
    half: "tuned",
    about: "a voter also accepts a candidate whose log is longer, but ends in an older term",
  },
  {
    store: "raft",
    name: "ack-before-sync",
    half: "tuned",
    about: "a follower acknowledges entries before they are on disk",
  },
  {
    store: "raft",
    name: "vote-ignores-snapshot",
    half: "tuned",
    about: "a voter whose log is empty after a snapshot takes its last term to be 0",
  },
  {
    store: "raft",
    name: "vote-forgotten",
    half: "tuned",
    about: "a member forgets its vote when it restarts",
  },
  {
    store: "raft",
    name: "commit-of-old-term",
    half: "tuned",
    about:
      "a leader commits entries of earlier terms once a majority has them (figure 8 of the Raft paper)",
  },
  {
    store: "raft",
    name: "append-always-truncates",
    half: "tuned",
    about: "an append removes the entries after it, although they don't conflict",
  },
  {
    store: "raft",
    name: "vote-before-sync",
    half: "tuned",
    about: "a member sends its vote before the vote is on disk",
  },
  {
    store: "raft",
    name: "vote-ignores-length",
    half: "aside",
    about: "a voter compares only the terms of the last entries, not the lengths of the logs",
  },
  {
    store: "raft",
    name: "old-append-accepted",
    half: "tuned",
    about: "a member that does not lead accepts appends of an earlier term",
  },
  {
    store: "raft",
    name: "leader-keeps-leading",
    half: "aside",
    about: "a leader adopts the newer term of a reply, but does not step down",
  },
  {
    store: "raft",
    name: "late-vote-counted",
    half: "tuned",
    about: "a candidate counts votes of an earlier term",
  },
  {
    store: "raft",
    name: "match-from-next",
    half: "aside",
    about: "a leader applies an acknowledgement to all that it has sent since the request",
  },
  {
    store: "raft",
    name: "commit-past-match",
    half: "tuned",
    about:
      "a follower commits up to its own last entry, not up to the last one that the append has matched",
  },
  {
    store: "raft",
    name: "ack-of-own-end",
    half: "aside",
    about: "a follower acknowledges its whole log, not what the append has matched",
  },
  {
    store: "raft",
    name: "old-snapshot-installed",
    half: "tuned",
    about: "a follower installs a snapshot that it is already past, and drops its log",
  },
  {
    store: "raft",
    name: "snapshot-not-synced",
    half: "aside",
    about: "the file with a new snapshot replaces the log before it is synced",
  },
  {
    store: "raft",
    name: "read-before-own-commit",
    half: "tuned",
    about: "a new leader serves reads before it has committed an entry of its own term",
  },
  {
    store: "raft",
    name: "read-without-quorum",
    half: "aside",
    about: "a leader serves reads without asking whether it still leads",
  },
  {
    store: "views",
    name: "old-view-prepared",
    half: "tuned",
    about: "a backup still accepts operations of the old view during a view change",
  },
  {
    store: "views",
    name: "longest-log-chosen",
    half: "aside",
    about: "a new primary adopts the longest log, although another one is of a later view",
  },
  {
    store: "views",
    name: "view-forgotten",
    half: "tuned",
    about: "a replica that restarts during a view change returns to its last normal view",
  },
  {
    store: "views",
    name: "primary-resumes",
    half: "aside",
    about:
      "a primary that restarts resumes its view, although it may have lost operations that it had sent",
  },
  {
    store: "views",
    name: "read-lease-from-receipt",
    half: "tuned",
    about:
      "a primary serves reads under a lease that it counts from the arrival of a reply, not from its request",
  },
  {
    store: "views",
    name: "truncates-before-transfer",
    half: "aside",
    about:
      "a backup that has missed the start of a view cuts its log and joins the view before it has the new log",
  },
];
