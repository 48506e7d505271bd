/** The rules by which a member is judged, by subject. */
export const MODEL_RULES = {
  "raft-election-rules": "a member follows, votes, campaigns and leads exactly when it should",
  "raft-timing-rules": "members count ticks from the right moment, with random election timeouts",
  "raft-log-rules": "a log changes exactly as a leader's appends and snapshots say",
  "raft-commit-rules": "a member commits everything that it may commit, and nothing else",
  "raft-replication-rules": "a leader knows what each member has, and sends it what comes next",
  "raft-membership-rules": "a member applies each membership change, one at a time",
  "raft-transfer-rules":
    "a leader hands its lead over to a member that has all entries, or gives up",
  "raft-read-rules": "reads are confirmed by a quorum after they arrived",
  "raft-message-rules":
    "a member sends exactly what the rules demand, and only after what it promises is on disk",
  "raft-work-rules": "a member writes, applies and reports everything once",
} as const;

export type ModelRule = keyof typeof MODEL_RULES;

/** What a member did differently from the rules. */
export interface Difference {
  readonly rule: ModelRule;
  readonly detail: string;
}
