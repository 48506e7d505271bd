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
  readonly serializable?: boolean;
  readonly keys_only?: boolean;
  readonly count_only?: boolean;
}

/** The selected keys. */
export interface RangeResponse {
  readonly header: ResponseHeader;
  readonly kvs: readonly KeyValue[];
  readonly more: boolean;
  readonly count: Int64;
}

/** Stores a value. */
export interface PutRequest {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly lease?: Int64;
  readonly prev_kv?: boolean;
}

/** The previous value, if it was requested. */
export interface PutResponse {
  readonly header: ResponseHeader;
  readonly prev_kv: KeyValue | null;
}

/** Deletes one key, or a range as in `RangeRequest`. */
export interface DeleteRangeRequest {
  readonly key: Buffer;
  readonly range_end?: Buffer;
  readonly prev_kv?: boolean;
}

/** The number of deleted keys, and their values if requested. */
export interface DeleteRangeResponse {
  readonly header: ResponseHeader;
  readonly deleted: Int64;
  readonly prev_kvs: readonly KeyValue[];
}

/** One operation of a transaction. */
export type RequestOp =
  | { readonly request_range: RangeRequest }
  | { readonly request_put: PutRequest }
  | { readonly request_delete_range: DeleteRangeRequest };

/** Results of a comparison in a transaction. */
export const COMPARE = { EQUAL: 0, GREATER: 1, LESS: 2, NOT_EQUAL: 3 } as const;
/** Fields of a key that a transaction can compare. */
export const TARGET = { VERSION: 0, CREATE: 1, MOD: 2, VALUE: 3, LEASE: 4 } as const;

/** A condition of a transaction. Set only the operand named by `target`. */
export interface Compare {
  readonly key: Buffer;
  readonly result: (typeof COMPARE)[keyof typeof COMPARE];
  readonly target: (typeof TARGET)[keyof typeof TARGET];
  readonly version?: Int64;
  readonly create_revision?: Int64;
  readonly mod_revision?: Int64;
  readonly value?: Buffer;
  readonly lease?: Int64;
}

/** A transaction: runs `success` if all comparisons hold, else `failure`. */
export interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}

/** Whether the comparisons held. */
export interface TxnResponse {
  readonly header: ResponseHeader;
  readonly succeeded: boolean;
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

/** The new lease; `TTL` is in seconds. */
export interface LeaseGrantResponse {
  readonly header: ResponseHeader;
  readonly ID: Int64;
  readonly TTL: Int64;
  readonly error: string;
}

/** Status of the member; `dbSize` is in bytes. */
export interface StatusResponse {
  readonly header: ResponseHeader;
  readonly version: string;
  readonly dbSize: Int64;
  readonly leader: Int64;
}
