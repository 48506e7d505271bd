/**
 * Requests and responses of etcd's APIs as plain values, with etcd's error texts, and the differences between releases.
 *
 * ```ts
 * const put: V3Request = { op: "kv-put", key: "k", value: "v" };
 * const set: V2Request = { op: "put", key: "/k", value: "v", ttl: 30 };
 * profileOf("3.4.23").downgrade; // false: the call exists since 3.5
 * ```
 *
 * `V3Request` covers the services KV, Watch, Lease, Cluster, Maintenance and Auth, and `V2Request` the v2 keys. `V3Write`
 * is the part of them that goes through the log. Field names and defaults are those of etcd's rpc.proto; 64-bit ids are
 * 16 hex digits, keys and values are byte strings. `Caller` says where a reply goes.
 *
 * Next: `rpc` checks requests.
 */
export type {
  AuthenticateRequest,
  AuthHeader,
  AuthRead,
  AuthRequest,
  AuthResult,
  AuthWrite,
  Permission,
} from "./auth.js";
export type { Caller } from "./caller.js";
export type { ClusterRequest, ClusterResult, Member } from "./cluster.js";
export { type GrpcCode, type V3Failure, v3Failure } from "./failure.js";
export type { KeyValue } from "./key-value.js";
export type { LeaseRequest, LeaseResult, LeaseWrite } from "./lease.js";
export type {
  Alarm,
  AlarmRequest,
  AlarmType,
  HashKvResult,
  MaintenanceRequest,
  StatusResult,
} from "./maintenance.js";
export { type EtcdProfile, profileOf } from "./profile.js";
export type {
  EtcdCall,
  EtcdCancel,
  EtcdReplied,
  EtcdReply,
  LeaseId,
  Revision,
  V2Action,
  V2Node,
  V2Request,
  V2Response,
} from "./v2.js";
export { type V2Failure, v2Failure } from "./v2-error.js";
export type {
  CompactRequest,
  Compare,
  CompareResult,
  DeleteRangeRequest,
  OpResponse,
  PutRequest,
  RangeRequest,
  RequestOp,
  ResponseHeader,
  SortOrder,
  SortTarget,
  TxnRequest,
  V3Request,
  V3Write,
} from "./v3.js";
export type { Event, WatchMessage, WatchResponse } from "./watch.js";
