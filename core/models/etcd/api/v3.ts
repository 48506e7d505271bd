import type { AuthRead, AuthRequest, AuthWrite } from "./auth.js";
import type { ClusterRequest } from "./cluster.js";
import type { KeyValue } from "./key-value.js";
import type { LeaseRequest, LeaseWrite } from "./lease.js";
import type { AlarmRequest, MaintenanceRequest } from "./maintenance.js";
import type { LeaseId, Revision } from "./v2.js";
import type { WatchStreamRequest } from "./watch.js";

export type SortTarget = "key" | "version" | "create" | "mod" | "value";
export type SortOrder = "none" | "ascend" | "descend";

export interface RangeRequest {
  readonly op: "kv-range";
  readonly key: string;
  /** Absent or "" for the key alone, "\0" for everything from the key on. */
  readonly rangeEnd?: string;
  readonly limit?: number;
  readonly revision?: Revision;
  readonly sortTarget?: SortTarget;
  readonly sortOrder?: SortOrder;
  /** Answered from the member's own, possibly stale, store. */
  readonly serializable?: boolean;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
  readonly minModRevision?: Revision;
  readonly maxModRevision?: Revision;
  readonly minCreateRevision?: Revision;
  readonly maxCreateRevision?: Revision;
}

export interface PutRequest {
  readonly op: "kv-put";
  readonly key: string;
  readonly value: string;
  readonly lease?: LeaseId;
  readonly prevKv?: boolean;
  readonly ignoreValue?: boolean;
  readonly ignoreLease?: boolean;
}

export interface DeleteRangeRequest {
  readonly op: "kv-delete-range";
  readonly key: string;
  readonly rangeEnd?: string;
  readonly prevKv?: boolean;
}

export type CompareResult = "equal" | "not-equal" | "greater" | "less";

export interface Compare {
  readonly key: string;
  readonly rangeEnd?: string;
  readonly result: CompareResult;
  /** The field and the value to compare it with. Leases compare as signed numbers. */
  readonly target:
    | { readonly field: "version" | "create" | "mod"; readonly operand: number }
    | { readonly field: "lease"; readonly operand: LeaseId }
    | { readonly field: "value"; readonly operand: string };
}

export interface TxnRequest {
  readonly op: "kv-txn";
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}

export type RequestOp = RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest;

export interface CompactRequest {
  readonly op: "kv-compact";
  readonly revision: Revision;
}

export type V3Request =
  | RequestOp
  | CompactRequest
  | LeaseRequest
  | WatchStreamRequest
  | AuthRequest
  | MaintenanceRequest
  | ClusterRequest;

/** Requests of the v3 API that go through the log. */
export type V3Write =
  | PutRequest
  | DeleteRangeRequest
  | TxnRequest
  | CompactRequest
  | LeaseWrite
  | AlarmRequest
  | AuthWrite
  | AuthRead
  /** A login whose password was already checked, with the letters drawn for its token. */
  | { readonly op: "authenticate"; readonly name: string; readonly token: string };

/**
 * The member that answered, with its revision and term. Ids are 16 hex digits. Everything is empty where etcd
 * sends no header.
 */
export interface ResponseHeader {
  readonly clusterId: string;
  readonly memberId: string;
  readonly revision: Revision;
  readonly raftTerm: number;
}

export type OpResponse =
  | {
      readonly op: "kv-range";
      readonly kvs: readonly KeyValue[];
      readonly more: boolean;
      readonly count: number;
    }
  | { readonly op: "kv-put"; readonly prevKv?: KeyValue }
  | {
      readonly op: "kv-delete-range";
      readonly deleted: number;
      readonly prevKvs: readonly KeyValue[];
    }
  | {
      readonly op: "kv-txn";
      readonly succeeded: boolean;
      readonly responses: readonly OpResponse[];
    };
