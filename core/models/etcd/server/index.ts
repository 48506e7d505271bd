/**
 * The state of a member (`EtcdState`, and `Running` while its process is up), its settings, its inputs and effects, and
 * what `rpc`, `apply` and `watch` share: proposals, replies, permission checks, quota, messages to peers.
 *
 * A request continues here after `rpc` has checked it:
 *
 * ```ts
 * const origin = newOrigin(run);                                       // a number for the request
 * const data = { kind: "v3", origin, write } as const;                 // the entry for the log
 * proposeFor(state, run, caller, "v3", data, now, out);                // to raft; the caller waits in run.requests
 * // … raft commits the entry, `apply` applies it …
 * const pending = removePending(run, origin);                          // only on the member that proposed it
 * if (pending?.caller) reply(pending.caller, v3Answer(run, result), true, out);
 * ```
 *
 * Without a reply in time, `due.ts` fails the request with etcd's error for a timeout.
 */
export {
  type AuthCheck,
  adminRefusal,
  authCheck,
  callerHeader,
  kvRefusal,
  leaseReadRefusal,
  leaseRefusal,
  memberReadRefusal,
  waitsForToken,
  watchRefusal,
} from "./auth-check.js";
export {
  type AutoCompaction,
  DEFAULT_CLUSTER_TOKEN,
  type EtcdBugs,
  type EtcdConfig,
  type InitialMember,
  type ResolvedEtcdConfig,
  timingRefusal,
} from "./config.js";
export { replayCrashEffects, saveCrashEffects } from "./crash-effects.js";
export type {
  ClientReply,
  ClientRequest,
  EtcdEffect,
  EtcdFact,
  EtcdStimulus,
  PeerMessage,
  RaftMessage,
} from "./events.js";
export type { LeaseCall, LeaseCallRequest, LeaseCalls, Stage } from "./lease-call.js";
export { believesToLead, leaseSettings, mayExpireLeases, proposeLeaseWrite } from "./leases.js";
export {
  activeSince,
  connectedSince,
  isVoteResponse,
  keepConnected,
  messageBytes,
  recordContact,
  SILENCE_MAX,
  sendMessages,
} from "./messages.js";
export {
  newOrigin,
  proposeFor,
  REQUESTS_PER_START,
  removePending,
  requestTimeout,
  submit,
  submitUnsent,
} from "./propose.js";
export { APPLY_LAG_MAX, costOf, hasRoomFor, LIMIT_ERROR } from "./quota.js";
export {
  bareAnswer,
  type EtcdOut,
  failRequest,
  headerOf,
  reply,
  SERVER_ERROR,
  unknownMethod,
  v2Answer,
  v3Answer,
} from "./reply.js";
export type { V3Response, V3Result } from "./response.js";
export {
  type AfterApply,
  type Compactor,
  createEtcdState,
  type EtcdState,
  type HeldRequest,
  type HeldStimulus,
  type PendingRequest,
  type ReadRequest,
  type Running,
  reconfigureEtcd,
  type Stopping,
  type WaitingRead,
} from "./state.js";
export { membersOf, nameOf, peerUrlsOf, roleOf } from "./view.js";
export {
  type Batch,
  CHANNEL_SIZE,
  createGroup,
  createWatchHub,
  joinGroup,
  leaveGroup,
  place,
  type Watcher,
  type WatcherGroup,
  type WatchHub,
  type WatchNotice,
  type WatchReply,
  type WatchStream,
  watchersOf,
} from "./watchers.js";
