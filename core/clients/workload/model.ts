import type { KeyValue, OpResponse, Revision, V3Result } from "../../models/etcd/index.js";
import { ILLEGAL, type Model, type Step } from "../linearizability/index.js";
import { describeRequest, describeResult } from "./describe.js";
import { perform, withLease } from "./perform.js";
import {
  type Change,
  EMPTY_STORE,
  onlyReads,
  REFUSED,
  type StoreRequest,
  type StoreState,
} from "./request.js";

/** The known outcome of a request that took effect or was refused. */
export interface StoreOutput {
  /** Revision of the header; null for an error, which has none. */
  readonly revision: Revision | null;
  /** Null if only the revision of the request's changes is known, from another client. */
  readonly result: V3Result | null;
  /** etcd's error text; null if there was no error. */
  readonly refusal: string | null;
}

/**
 * A new etcd store without other writers, all of whose revisions are known. It models the whole API exactly, while
 * `etcdModel` models less and accepts histories with unknown revisions. Every revision belongs to one state
 * of the store, so nearly every request has only one place in the order, and the search is fast.
 *
 * @param told - the known changes. A request with an unknown outcome either made these changes, or made its own at a
 *   revision whose changes are unknown
 */
export function storeModel(told: KnownChanges): Model<StoreState, StoreRequest, StoreOutput> {
  return {
    name: "etcd store",
    init: () => EMPTY_STORE,
    step(state, request, output): Step<StoreState> {
      if (output?.refusal != null) return stepRefused(state, request, output.refusal);
      if (output?.revision != null) {
        const ahead = output.revision - state.revision;
        if (ahead !== 0 && ahead !== 1) return ILLEGAL;
      }
      const { state: after, result, refusal, changes } = perform(state, request);
      if (output === null) {
        const fits = changes.length === 0 || isKnown(told, after.revision, changes);
        return fits ? { ok: true, state: after } : ILLEGAL;
      }
      if (refusal !== null || after.revision !== output.revision) return ILLEGAL;
      if (output.result === null) return changes.length > 0 ? { ok: true, state: after } : ILLEGAL;
      if (output.result.op === "lease-grant") {
        return { ok: true, state: withLease(after, output.result.id) };
      }
      // A range at an earlier revision is compared with that revision, not with the current state.
      if (request.op === "kv-range" && (request.revision ?? 0) > 0)
        return { ok: true, state: after };
      return result !== null && sameResult(result, output.result)
        ? { ok: true, state: after }
        : ILLEGAL;
    },
    stateKey(state) {
      const keys = [...state.keys.values()]
        .map(({ key, modRevision, version, value, lease }) =>
          [key, modRevision, version, value, lease].join("\u0001"),
        )
        .sort();
      return `${state.revision}\u0002${keys.join("\u0002")}\u0003${[...state.leases].sort().join()}`;
    },
    readOnly(request, output) {
      if (onlyReads(request) || request.op === "kv-compact") return true;
      if (output === null) return false;
      if (output.refusal !== null) return true;
      return output.result !== null && changedNothing(output.result);
    },
    describe(request, output) {
      const what =
        output === null
          ? "unknown"
          : output.refusal !== null
            ? output.refusal
            : `${describeResult(output.result)}@${output.revision}`;
      return `${describeRequest(request)} -> ${what}`;
    },
  };
}

/**
 * Returns all changes of a revision, as `changeName` names them; undefined if they are not completely known.
 */
export type KnownChanges = (revision: Revision) => ReadonlySet<string> | undefined;

/** `put /k1` or `delete /k1`. */
export function changeName(key: string, isPut: boolean): string {
  return `${isPut ? "put" : "delete"} ${key}`;
}

function isKnown(told: KnownChanges, revision: Revision, changes: readonly Change[]): boolean {
  const names = told(revision);
  if (names === undefined) return true;
  return (
    names.size === changes.length &&
    changes.every(({ key, kv }) => names.has(changeName(key, kv !== null)))
  );
}

/** Errors depend only on the store, except for `compacted`, which needs a compaction. */
function stepRefused(state: StoreState, request: StoreRequest, refusal: string): Step<StoreState> {
  if (refusal === REFUSED.compacted) return { ok: true, state };
  return perform(state, request).refusal === refusal ? { ok: true, state } : ILLEGAL;
}

/** Whether a result says that the request changed nothing. */
export function changedNothing(result: V3Result): boolean {
  switch (result.op) {
    case "kv-range":
    case "kv-compact":
      return true;
    case "kv-delete-range":
      return result.deleted === 0;
    case "kv-txn":
      return result.responses.every(changedNothing);
    default:
      return false;
  }
}

/** Whether two results of a request are equal. */
export function sameResult(left: V3Result, right: V3Result): boolean {
  if (left.op !== right.op) return false;
  switch (left.op) {
    case "kv-range":
      return (
        right.op === "kv-range" &&
        left.count === right.count &&
        left.more === right.more &&
        sameList(left.kvs, right.kvs, sameKeyValue)
      );
    case "kv-put":
      return right.op === "kv-put" && sameKeyValue(left.prevKv ?? null, right.prevKv ?? null);
    case "kv-delete-range":
      return (
        right.op === "kv-delete-range" &&
        left.deleted === right.deleted &&
        sameList(left.prevKvs, right.prevKvs, sameKeyValue)
      );
    case "kv-txn":
      return (
        right.op === "kv-txn" &&
        left.succeeded === right.succeeded &&
        sameList<OpResponse>(left.responses, right.responses, sameResult)
      );
    default:
      return true;
  }
}

export function sameKeyValue(left: KeyValue | null, right: KeyValue | null): boolean {
  if (left === null || right === null) return left === right;
  return (
    left.key === right.key &&
    left.value === right.value &&
    left.modRevision === right.modRevision &&
    left.createRevision === right.createRevision &&
    left.version === right.version &&
    left.lease === right.lease
  );
}

function sameList<T>(
  left: readonly T[],
  right: readonly T[],
  same: (left: T, right: T) => boolean,
): boolean {
  return (
    left.length === right.length &&
    left.every((item, i) => {
      const other = right[i];
      return other !== undefined && same(item, other);
    })
  );
}
