/**
 * Applies committed log entries to the stores, on every member, and replies on the member that received the request.
 *
 * ```ts
 * applyEntry(state, run, entry, now, out); // called by `ready.ts` for every entry, in order
 * ```
 *
 * A write of the v3 API goes through `applyChecked` (root-only requests, alarms, permissions, quota), then to `mvcc`, `lease`
 * or `auth`. Its rows go to `watch`, its result to the caller. Writes to the v2 keys go to `v2store`.
 *
 * Linearizable reads are not in the log. `queueRead` collects them in rounds; once raft has confirmed the leader
 * (`confirmRound`) and the member has applied everything up to that index, `answerRound` reads the store. A new leader fails
 * the reads that still wait for an index (`failReadsOfOldLeader`).
 *
 * Requests about members and downgrades are here as well, because their checks depend on what is applied.
 */
export { answerMemberList, arePeerUrls, serveCluster } from "./cluster.js";
export { checkClusterVersion, decideDowngrade, serveDowngrade } from "./downgrade.js";
export { applyData, applyEntry } from "./entry.js";
export { isLeaseId } from "./lease.js";
export { checkLeases } from "./lease-expiry.js";
export {
  answerRead,
  answerRound,
  confirmRound,
  failReadsOfOldLeader,
  queueRead,
  retryReads,
} from "./reads.js";
