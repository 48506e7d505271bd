import type {
  Alarm,
  AuthResult,
  ClusterResult,
  HashKvResult,
  LeaseResult,
  OpResponse,
  ResponseHeader,
  StatusResult,
  V3Failure,
  WatchResponse,
} from "../api/index.js";
import type { StoreImage } from "../storage/index.js";

export type MaintenanceResult =
  | { readonly op: "alarm"; readonly alarms: readonly Alarm[] }
  | StatusResult
  | { readonly op: "defragment" }
  | { readonly op: "hash"; readonly hash: number }
  | HashKvResult
  /** The stores at one index. An adapter writes the database file from it. */
  | { readonly op: "snapshot"; readonly image: StoreImage }
  | { readonly op: "move-leader" }
  | { readonly op: "downgrade"; readonly version: string };

export type V3Result =
  | OpResponse
  | { readonly op: "kv-compact" }
  | LeaseResult
  | WatchResponse
  | AuthResult
  | MaintenanceResult
  | ClusterResult;

export type V3Response =
  { readonly ok: true; readonly header: ResponseHeader; readonly result: V3Result } | V3Failure;
