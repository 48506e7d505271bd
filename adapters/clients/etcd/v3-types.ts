/**
 * Messages of etcd's v3 API as `EtcdV3Client` takes and returns them. Names and meaning are those of etcd's
 * rpc.proto and kv.proto; fields that the client does not use are left out.
 */

/** A signed or unsigned 64-bit integer in decimal digits. */
export type Int64 = string;

/** State of the member that replied. */
export interface ResponseHeader {
  readonly cluster_id: Int64;
  readonly member_id: Int64;
  readonly revision: Int64;
  readonly raft_term: Int64;
}

/** A key with its value and revisions. */
export interface KeyValue {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly create_revision: Int64;
  readonly mod_revision: Int64;
  readonly version: Int64;
  readonly lease: Int64;
}

/** Selects keys. Missing fields count as zero. A `range_end` of one zero byte selects all keys from `key` on. */
export interface RangeRequest {
  readonly key: Buffer;
  readonly range_end?: Buffer;
  readonly limit?: Int64;
  readonly revision?: Int64;
}

/** The selected keys. */
export interface RangeResponse {
  readonly header: ResponseHeader;
  readonly kvs: readonly KeyValue[];
  readonly more: boolean;
  readonly count: Int64;
}

/** Watches one key, or a range as in `RangeRequest`. */
export interface WatchCreateRequest {
  readonly key: Buffer;
  readonly range_end?: Buffer;
  readonly start_revision?: Int64;
  readonly progress_notify?: boolean;
  readonly prev_kv?: boolean;
  readonly fragment?: boolean;
}

/** A change of a key. */
export interface WatchEvent {
  readonly type: "PUT" | "DELETE";
  readonly kv: KeyValue;
  readonly prev_kv: KeyValue | null;
}

/** Events of a watch, or its creation, cancellation or progress. */
export interface WatchResponse {
  readonly header: ResponseHeader;
  readonly watch_id: Int64;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly compact_revision: Int64;
  readonly cancel_reason: string;
  readonly fragment: boolean;
  readonly events: readonly WatchEvent[];
}

/** Status of the member; `dbSize` is in bytes. */
export interface StatusResponse {
  readonly header: ResponseHeader;
  readonly version: string;
  readonly dbSize: Int64;
  readonly leader: Int64;
}
