import { RAFT_BUGS, type RaftBug } from "../raft/index.js";

/** Deliberate bugs of an etcd member, with descriptions. */
const MEMBER_BUGS = {
  // Key space
  "etcd-txn-any-comparison": "a transaction succeeds if any of its comparisons holds",
  "etcd-txn-reads-old-state":
    "a read in a transaction misses what the transaction has written before it",
  "etcd-compaction-one-too-far":
    "a compaction also removes what reads at the compacted revision need",
  // Reads
  "etcd-read-joins-round":
    "a read uses an index that was requested before the read arrived, so it may be stale",
  "etcd-read-one-entry-early": "a read does not wait until the last entry before it is applied",
  // Watches
  "etcd-watch-skips-current-revision":
    "a watch that starts at the current revision misses its changes",
  "etcd-watch-progress-too-early":
    "a progress notification does not wait for changes that are still to be sent",
  "etcd-watch-wrong-previous-value": "the previous value in an event is one revision too old",
  // Leases
  "etcd-put-keeps-lease":
    "a key stays attached to its old lease when it is put without one, and is deleted with it",
  "etcd-lease-expires-at-first-deadline": "a lease expires although it was renewed",
  "etcd-lease-forgotten-by-new-leader": "leases of an earlier leader never expire",
  "etcd-lease-renewed-after-expiry":
    "a lease can still be renewed when its revocation is already under way",
  "etcd-forwarded-renewal-forgotten":
    "a renewal through a member that is not the leader succeeds but has no effect",
  // Snapshots
  "etcd-snapshot-too-new": "a snapshot claims entries that it does not contain",
  "etcd-snapshot-forgets-compaction":
    "a member that catches up from a snapshot doesn't know what was compacted",
  "etcd-snapshot-forgets-watches":
    "watches of a member that catches up from a snapshot miss what was in it",
  "etcd-snapshot-loses-lease-keys":
    "a member that catches up from a snapshot no longer knows the keys of leases",
  // Log
  "etcd-entry-applied-twice": "a member applies the last entry again if it was writing meanwhile",
  // Membership
  "etcd-refused-change-reaches-raft": "raft applies a membership change that etcd has refused",
  "etcd-removed-member-stays": "a removed member does not stop",
  // v2 store
  "etcd-v2-swap-ignores-index": "a compare-and-swap ignores prevIndex",
  "etcd-v2-watch-skips-first": "a watch from an index on misses the change at this index",
  "etcd-v2-expiry-is-silent": "watches don't receive the expiry of a key",
  "etcd-v2-expiry-by-own-clock":
    "each member expires keys by its own clock instead of the leader's",
  "etcd-v2-snapshot-loses-ttl": "keys lose their time to live on a member that restores a snapshot",
} as const;

/** Deliberate bugs of an etcd member and its raft node, with descriptions. */
export const ETCD_BUGS = {
  ...RAFT_BUGS,
  ...MEMBER_BUGS,
} as const;

export type EtcdBug = RaftBug | keyof typeof MEMBER_BUGS;
