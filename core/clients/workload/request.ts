import type {
  CompactRequest,
  DeleteRangeRequest,
  KeyValue,
  LeaseId,
  PutRequest,
  RangeRequest,
  Revision,
  V3Result,
} from "../../models/etcd/index.js";

/** The part of etcd's v3 API that clients of a workload use, and that `perform` models completely. */
export type StoreRange = Pick<
  RangeRequest,
  "op" | "key" | "rangeEnd" | "limit" | "revision" | "serializable"
>;
export type StorePut = Pick<PutRequest, "op" | "key" | "value" | "lease" | "prevKv">;
export type StoreDelete = Pick<DeleteRangeRequest, "op" | "key" | "rangeEnd" | "prevKv">;

/** A condition of a transaction on one key. A missing key has version and revisions 0, and no value. */
export interface StoreCompare {
  readonly key: string;
  readonly result: "equal" | "not-equal" | "greater" | "less";
  readonly target:
    | { readonly field: "version" | "create" | "mod"; readonly operand: number }
    | { readonly field: "value"; readonly operand: string };
}

export type StoreOp = StoreRange | StorePut | StoreDelete;

/** A transaction without nested ones. */
export interface StoreTxn {
  readonly op: "kv-txn";
  readonly compare: readonly StoreCompare[];
  readonly success: readonly StoreOp[];
  readonly failure: readonly StoreOp[];
}

export type StoreRequest =
  | StoreOp
  | StoreTxn
  | CompactRequest
  /** The member chooses the id. */
  | { readonly op: "lease-grant"; readonly ttl: number }
  | { readonly op: "lease-revoke"; readonly id: LeaseId }
  | { readonly op: "lease-keep-alive"; readonly id: LeaseId };

/** One change of a key. `kv` is null for a deletion, `before` for a new key. */
export interface Change {
  readonly key: string;
  readonly kv: KeyValue | null;
  readonly before: KeyValue | null;
}

/** A v3 store between two requests. Immutable. */
export interface StoreState {
  /** Revision of the last change; 1 in a new store. */
  readonly revision: Revision;
  readonly keys: ReadonlyMap<string, KeyValue>;
  readonly leases: ReadonlySet<LeaseId>;
}

/** The effect and the result of a request. */
export interface Performed {
  readonly state: StoreState;
  /** Null for an error, whose text is in `message`. */
  readonly result: V3Result | null;
  readonly refusal: string | null;
  /** The changes of this request in order, all at the state's revision. */
  readonly changes: readonly Change[];
}

/** etcd's texts of the errors that depend on the content of the store. */
export const REFUSED = {
  leaseNotFound: "etcdserver: requested lease not found",
  futureRevision: "etcdserver: mvcc: required revision is a future revision",
  compacted: "etcdserver: mvcc: required revision has been compacted",
} as const;

export const EMPTY_STORE: StoreState = { revision: 1, keys: new Map(), leases: new Set() };

/** Whether a key is in a request's range: a single key, `[key, rangeEnd)`, or everything from the key on. */
export function inStoreRange(key: string, from: string, rangeEnd: string | undefined): boolean {
  if (rangeEnd === undefined || rangeEnd === "") return key === from;
  return key >= from && (rangeEnd === "\0" || key < rangeEnd);
}

/** Whether a request never changes a key. */
export function onlyReads(request: StoreRequest): boolean {
  if (request.op === "kv-range" || request.op === "lease-keep-alive") return true;
  if (request.op !== "kv-txn") return false;
  return [...request.success, ...request.failure].every((op) => op.op === "kv-range");
}

/** The keys that a request may put. */
export function keysPut(request: StoreRequest): string[] {
  if (request.op === "kv-put") return [request.key];
  if (request.op !== "kv-txn") return [];
  return [...request.success, ...request.failure].flatMap((op) => keysPut(op));
}

/** The values that a request may put. Any of them, once observed, proves that the request took effect. */
export function valuesOf(request: StoreRequest): string[] {
  if (request.op === "kv-put") return [request.value];
  if (request.op !== "kv-txn") return [];
  return [...request.success, ...request.failure].flatMap((op) => valuesOf(op));
}

/**
 * Whether the request may have deleted this key, which was attached to `lease` (null: unknown), although none
 * of its values was observed.
 */
export function mayDelete(request: StoreRequest, key: string, lease: LeaseId | null): boolean {
  switch (request.op) {
    case "kv-delete-range":
      return inStoreRange(key, request.key, request.rangeEnd);
    case "kv-txn":
      return [request.success, request.failure].some(
        (ops) =>
          ops.every((op) => op.op !== "kv-put") &&
          ops.some((op) => op.op === "kv-delete-range" && mayDelete(op, key, lease)),
      );
    case "lease-revoke":
      return lease === null || lease === request.id;
    default:
      return false;
  }
}
