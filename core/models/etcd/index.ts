/**
 * An etcd member as a pure machine: requests, messages of peers and timers go in, replies, messages, disk writes and
 * timers come out. `etcd` follows release 3.4.23 or 3.6.16 (`EtcdConfig.version`), including their bugs.
 *
 * ```ts
 * const state = etcd.create({ name: "a", seed: 1, clusterState: "new", initialCluster: [{ name: "a", peerUrls: ["http://a:2380"] }] });
 * const { facts, effects } = stepInPlace(etcd, state, { kind: "start" }, now); // perform the effects, then step their results
 * ```
 *
 * The folders are named after etcd's packages. A request passes through them in this order:
 * `api` (the request as a value), `rpc` (checks, then a proposal), `server` (pending requests, messages), raft and
 * `storage` (the disk), `apply` (permissions, quota), `mvcc` or `v2store` (the change), `watch` (its events).
 * `ready.ts` connects raft with the disk and `apply`; `due.ts` runs everything that has a deadline.
 */
export {
  type AlarmRequest,
  type AlarmType,
  type AuthRequest,
  type AuthResult,
  type AuthWrite,
  type ClusterRequest,
  type ClusterResult,
  type CompactRequest,
  type Compare,
  type CompareResult,
  type DeleteRangeRequest,
  type EtcdCall,
  type EtcdCancel,
  type EtcdReplied,
  type EtcdReply,
  type Event,
  type GrpcCode,
  type KeyValue,
  type LeaseId,
  type MaintenanceRequest,
  type Member,
  type OpResponse,
  type Permission,
  type PutRequest,
  profileOf,
  type RangeRequest,
  type RequestOp,
  type ResponseHeader,
  type Revision,
  type SortOrder,
  type SortTarget,
  type TxnRequest,
  type V2Action,
  type V2Node,
  type V2Request,
  type V2Response,
  type V3Failure,
  type V3Request,
  v2Failure,
  v3Failure,
  type WatchMessage,
  type WatchResponse,
} from "./api/index.js";
export {
  commitInStep,
  enterStep,
  isAtRest,
  isIdleExpiry,
  isLevelWith,
  isQuorumRead,
  leaveStep,
  nextEntry,
  proposeAgain,
  readInStep,
  tickInStep,
} from "./lockstep.js";
export { etcd } from "./member.js";
export {
  answerHashKv,
  beginTxn,
  compactMvcc,
  createMvcc,
  deleteKeys,
  endTxn,
  imageOfMvcc,
  type Mvcc,
  putKey,
  rangeAt,
  restoreMvcc,
  rowsSince,
} from "./mvcc/index.js";
export { receiveQuietly, tickQuietly } from "./quiet.js";
export {
  type AutoCompaction,
  type ClientReply,
  type ClientRequest,
  DEFAULT_CLUSTER_TOKEN,
  type EtcdBugs,
  type EtcdConfig,
  type EtcdEffect,
  type EtcdFact,
  type EtcdState,
  type EtcdStimulus,
  type InitialMember,
  membersOf,
  messageBytes,
  type PeerMessage,
  peerUrlsOf,
  type RaftMessage,
  type Running,
  reconfigureEtcd,
  timingRefusal,
  type V3Response,
  type V3Result,
} from "./server/index.js";
export { restoredMember } from "./start.js";
export type { LogData } from "./storage/index.js";
export {
  type BackendBucket,
  type BackendContent,
  type BackendRow,
  backupOf,
  bucketsOf,
  memberByRaftId,
  memberIdOf,
  pendingWrites,
  raftIdOf,
  type StoreImage,
} from "./storage/index.js";
export type { SparedKey, SparedKeys } from "./v2store/index.js";
export {
  applyV2Command,
  createV2Store,
  parseV2Request,
  removeWatcher,
  type V2Notice,
  type V2Store,
  v2Create,
  v2Digest,
  v2Expire,
  v2Get,
  v2Watch,
} from "./v2store/index.js";
