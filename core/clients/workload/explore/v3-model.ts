import type {
  AuthHeader,
  Compare,
  KeyValue,
  LeaseId,
  OpResponse,
  PutRequest,
  RangeRequest,
  RequestOp,
  Revision,
  TxnRequest,
  V3Result,
  V3Write,
} from "../../../models/etcd/index.js";
import { type Change, inStoreRange } from "../request.js";
import { type AuthState, changeAccess, NO_AUTH, readAccess, refusalFor } from "./auth-model.js";

/** A v3 store between two entries of the log. Immutable. */
export interface V3State {
  readonly revision: Revision;
  readonly compacted: Revision;
  readonly keys: ReadonlyMap<string, KeyValue>;
  /** Time to live of each lease in seconds. */
  readonly leases: ReadonlyMap<LeaseId, number>;
  readonly auth: AuthState;
  /** The shortest time to live, which shorter ones are raised to. */
  readonly ttlMin: number;
  /** Members that have raised the NOSPACE alarm. */
  readonly full: ReadonlySet<string>;
}

/** @param ttlMin - etcd raises shorter times to live to 1.5 election timeouts, in whole seconds */
export function emptyV3(ttlMin: number): V3State {
  const keys = new Map();
  return {
    revision: 1,
    compacted: 0,
    keys,
    leases: new Map(),
    auth: NO_AUTH,
    ttlMin,
    full: new Set(),
  };
}

/** The effect of a write, with the reply: its result, or the text of an error. */
export interface V3Effect {
  readonly state: V3State;
  readonly reply: V3Result | string;
  /** All at the revision of `state`. */
  readonly changes: readonly Change[];
}

const TEXT = {
  noLease: "etcdserver: requested lease not found",
  leaseExists: "etcdserver: lease already exists",
  noKey: "etcdserver: key not found",
  compacted: "etcdserver: mvcc: required revision has been compacted",
  future: "etcdserver: mvcc: required revision is a future revision",
  noSpace: "etcdserver: mvcc: database space exceeded",
} as const;

/**
 * The effect of a write on a store, or null for writes that this model leaves out. Written from etcd's rpc.proto and
 * api_guarantees.md, and independent of `core/models/etcd`, so that the two can be compared.
 */
export function performV3(
  state: V3State,
  write: V3Write,
  header: AuthHeader | null,
): V3Effect | null {
  if (write.op.startsWith("auth-")) return performAuth(state, write, header);
  if (state.full.size > 0 && takesSpace(write)) return refused(state, TEXT.noSpace);
  const refusal = refusalFor(state.auth, state.keys, write, header);
  if (refusal !== null) return refused(state, refusal);
  switch (write.op) {
    case "kv-put":
    case "kv-delete-range":
    case "kv-txn":
      return performKv(state, write);
    case "kv-compact": {
      const { revision } = write;
      if (revision > state.revision) return refused(state, TEXT.future);
      if (revision <= state.compacted) return refused(state, TEXT.compacted);
      return done({ ...state, compacted: revision }, { op: "kv-compact" });
    }
    case "lease-grant": {
      const { id } = write;
      const ttl = Math.max(write.ttl, state.ttlMin);
      if (state.leases.has(id)) return refused(state, TEXT.leaseExists);
      const leases = new Map(state.leases).set(id, ttl);
      return done({ ...state, leases }, { op: "lease-grant", id, ttl });
    }
    case "lease-revoke":
      return revoke(state, write.id);
    case "alarm": {
      if (write.action === "get" || write.alarm !== "nospace") return null;
      const full = new Set(state.full);
      if (write.action === "activate") full.add(write.member);
      else full.delete(write.member);
      return { state: { ...state, full }, reply: "", changes: [] };
    }
    default:
      return null;
  }
}

function performAuth(state: V3State, write: V3Write, header: AuthHeader | null): V3Effect | null {
  const refusal = refusalFor(state.auth, state.keys, write, header);
  if (refusal !== null) return refused(state, refusal);
  const read = readAccess(state.auth, write);
  if (read !== null) return typeof read === "string" ? refused(state, read) : done(state, read);
  const auth = changeAccess(state.auth, write);
  if (auth === null) return null;
  if (typeof auth === "string") return refused(state, auth);
  // The result has no content besides its name.
  return done({ ...state, auth }, { op: write.op } as V3Result);
}

/** Whether a write needs space, so that members refuse it while the alarm is on. */
export function takesSpace(write: V3Write | RequestOp): boolean {
  if (write.op === "kv-put" || write.op === "lease-grant") return true;
  return write.op === "kv-txn" && [...write.success, ...write.failure].some(takesSpace);
}

function done(state: V3State, reply: V3Result): V3Effect {
  return { state, reply, changes: [] };
}

function refused(state: V3State, text: string): V3Effect {
  return { state, reply: text, changes: [] };
}

function revoke(state: V3State, id: LeaseId): V3Effect {
  if (!state.leases.has(id)) return refused(state, TEXT.noLease);
  const leases = new Map(state.leases);
  leases.delete(id);
  const draft = draftOf(state);
  for (const { key, lease } of state.keys.values()) if (lease === id) remove(draft, key);
  return conclude({ ...state, leases }, draft, { op: "lease-revoke" });
}

/** Keys while a write changes them. */
interface Draft {
  readonly revision: Revision;
  readonly keys: Map<string, KeyValue>;
  readonly changes: Change[];
}

function draftOf({ revision, keys }: V3State): Draft {
  return { revision: revision + 1, keys: new Map(keys), changes: [] };
}

function conclude(state: V3State, draft: Draft, reply: V3Result): V3Effect {
  const { revision, keys, changes } = draft;
  const after = changes.length === 0 ? state : { ...state, revision, keys };
  return { state: after, reply, changes };
}

function remove({ keys, changes }: Draft, key: string): void {
  const before = keys.get(key) ?? null;
  if (before === null) return;
  keys.delete(key);
  changes.push({ key, kv: null, before });
}

/** Performs a transaction or a single operation, completely or not at all. */
export function performKv(state: V3State, request: RequestOp): V3Effect {
  const branches = new Map<TxnRequest, boolean>();
  if (request.op === "kv-txn") decide(state, request, branches);
  for (const op of chosenOps(request, branches)) {
    if (op.op !== "kv-put") continue;
    const { lease = "", ignoreValue = false, ignoreLease = false } = op;
    const isUnknown = lease !== "" && !state.leases.has(lease);
    if (isUnknown) return refused(state, TEXT.noLease);
    if ((ignoreValue || ignoreLease) && !state.keys.has(op.key)) return refused(state, TEXT.noKey);
  }
  const draft = draftOf(state);
  return conclude(state, draft, perform(draft, request, branches));
}

/** Decides the branches of all transactions by the state before the first change. */
function decide(state: V3State, txn: TxnRequest, branches: Map<TxnRequest, boolean>): void {
  const succeeded = txn.compare.every((compare) => holds(state, compare));
  branches.set(txn, succeeded);
  for (const op of succeeded ? txn.success : txn.failure) {
    if (op.op === "kv-txn") decide(state, op, branches);
  }
}

function chosenOps(
  request: RequestOp,
  branches: ReadonlyMap<TxnRequest, boolean>,
): Exclude<RequestOp, TxnRequest>[] {
  if (request.op !== "kv-txn") return [request];
  const ops = branches.get(request) === true ? request.success : request.failure;
  return ops.flatMap((op) => chosenOps(op, branches));
}

function perform(
  draft: Draft,
  request: RequestOp,
  branches: ReadonlyMap<TxnRequest, boolean>,
): OpResponse {
  switch (request.op) {
    case "kv-range":
      return rangeOf(draft.keys, request);
    case "kv-put":
      return put(draft, request);
    case "kv-delete-range": {
      const { key, rangeEnd, prevKv = false } = request;
      const gone = [...draft.keys.values()].filter((kv) => inStoreRange(kv.key, key, rangeEnd));
      gone.sort(byKey);
      for (const kv of gone) remove(draft, kv.key);
      return { op: "kv-delete-range", deleted: gone.length, prevKvs: prevKv ? gone : [] };
    }
    case "kv-txn": {
      const succeeded = branches.get(request) === true;
      const ops = succeeded ? request.success : request.failure;
      const responses = ops.map((op) => perform(draft, op, branches));
      return { op: "kv-txn", succeeded, responses };
    }
  }
}

function put({ keys, changes, revision }: Draft, request: PutRequest): OpResponse {
  const { key, prevKv = false, ignoreValue = false, ignoreLease = false } = request;
  const before = keys.get(key) ?? null;
  const kv: KeyValue = {
    key,
    createRevision: before?.createRevision ?? revision,
    modRevision: revision,
    version: (before?.version ?? 0) + 1,
    value: ignoreValue ? (before?.value ?? "") : request.value,
    lease: ignoreLease ? (before?.lease ?? "") : (request.lease ?? ""),
  };
  keys.set(key, kv);
  changes.push({ key, kv, before });
  return prevKv && before !== null ? { op: "kv-put", prevKv: before } : { op: "kv-put" };
}

/** Filters, then sorts, then cuts. `count` is the number of keys in the range, whatever the filters and the limit. */
export function rangeOf(
  keys: ReadonlyMap<string, KeyValue>,
  request: RangeRequest,
): OpResponse & { readonly op: "kv-range" } {
  const { sortOrder = "none", sortTarget = "key", limit = 0 } = request;
  const all = [...keys.values()]
    .filter((kv) => inStoreRange(kv.key, request.key, request.rangeEnd))
    .sort(byKey);
  const count = all.length;
  if (request.countOnly === true) return { op: "kv-range", kvs: [], more: false, count };
  const highest = Number.POSITIVE_INFINITY;
  const { minModRevision = 0, minCreateRevision = 0 } = request;
  const { maxModRevision = highest, maxCreateRevision = highest } = request;
  let kvs = all.filter(
    ({ modRevision: mod, createRevision: created }) =>
      mod >= minModRevision &&
      mod <= maxModRevision &&
      created >= minCreateRevision &&
      created <= maxCreateRevision,
  );
  const sign = sortOrder === "descend" ? -1 : 1;
  kvs.sort((left, right) => sign * signOf(fieldOf(left, sortTarget), fieldOf(right, sortTarget)));
  const more = limit > 0 && kvs.length > limit;
  if (more) kvs = kvs.slice(0, limit);
  if (request.keysOnly === true) kvs = kvs.map((kv) => ({ ...kv, value: "" }));
  return { op: "kv-range", kvs, more, count };
}

const byKey = (left: KeyValue, right: KeyValue): number => signOf(left.key, right.key);

function fieldOf(
  kv: KeyValue,
  field: "key" | "version" | "create" | "mod" | "value" | "lease",
): string | number {
  if (field === "create") return kv.createRevision;
  return field === "mod" ? kv.modRevision : kv[field];
}

function signOf<T extends string | number>(left: T, right: T): number {
  return left < right ? -1 : left > right ? 1 : 0;
}

const MISSING: KeyValue = {
  key: "",
  createRevision: 0,
  modRevision: 0,
  version: 0,
  value: "",
  lease: "",
};

/** A comparison must hold for every key in its range. One with the value of a missing key is false. */
function holds({ keys }: V3State, { key, rangeEnd, target, result }: Compare): boolean {
  const found = [...keys.values()].filter((kv) => inStoreRange(kv.key, key, rangeEnd));
  if (found.length === 0) {
    if (target.field === "value") return false;
    found.push(MISSING);
  }
  return found.every((kv) => {
    const sign = signOf(fieldOf(kv, target.field), target.operand);
    if (result === "equal") return sign === 0;
    if (result === "not-equal") return sign !== 0;
    return result === "greater" ? sign > 0 : sign < 0;
  });
}
