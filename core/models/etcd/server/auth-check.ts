import type { Micros } from "../../../kernel/index.js";
import type {
  AuthHeader,
  Caller,
  DeleteRangeRequest,
  EtcdProfile,
  LeaseId,
  PutRequest,
  RangeRequest,
  RequestOp,
  TxnRequest,
  V3Failure,
} from "../api/index.js";
import {
  AUTH_ERROR,
  type AuthStore,
  hasRootRole,
  indexOfToken,
  permissionsOf,
  permitsRange,
  ROOT,
  userOfToken,
} from "../auth/index.js";
import type { Stores } from "../storage/index.js";
import type { Running } from "./state.js";

/** The header of a request without a login. Every check refuses it while auth is enabled. */
const NO_USER: AuthHeader = { user: "", revision: 0 };

/** What a permission check depends on: users, roles, keys attached to leases, and the release. */
export interface AuthCheck {
  readonly stores: Stores;
  readonly profile: EtcdProfile;
  readonly header: AuthHeader;
}

/** A check for the user in an entry's header. */
export function authCheck(
  stores: Stores,
  profile: EtcdProfile,
  header: AuthHeader | null | undefined,
): AuthCheck {
  return { stores, profile, header: header ?? NO_USER };
}

/** Whether a request must wait until the member has applied the login that its token comes from. */
export function waitsForToken(run: Running, profile: EtcdProfile, { token }: Caller): boolean {
  if (token === "" || !checksTokens(run, profile)) return false;
  return (indexOfToken(token) ?? 0) > run.stores.applied.index;
}

function checksTokens(run: Running, profile: EtcdProfile): boolean {
  return run.stores.auth.enabled || profile.judgesTokensWhileOff;
}

/** The user of a request, by its token; null without a login. Using a token extends its life. */
export function callerHeader(
  run: Running,
  profile: EtcdProfile,
  caller: Caller,
  now: Micros,
): AuthHeader | null | V3Failure {
  if (caller.token === "" || !checksTokens(run, profile)) return null;
  const token = profile.bearerTokens ? caller.token.replace(/^Bearer /, "") : caller.token;
  const user = userOfToken(run.tokens, token, now);
  if (user === null) return AUTH_ERROR.invalidToken;
  return { user, revision: run.stores.auth.revision };
}

/** The header of the member's own requests that need the root role. */
export function asRoot(run: Running): AuthHeader | null {
  const { enabled, revision } = run.stores.auth;
  return enabled ? { user: ROOT, revision } : null;
}

/** The error for a request that needs the root role; null if the user has it, or auth is disabled. */
export function adminRefusal(auth: AuthStore, header: AuthHeader | null): V3Failure | null {
  if (!auth.enabled) return null;
  if (header === null || header.user === "") return AUTH_ERROR.userEmpty;
  const user = auth.users.get(header.user);
  if (user === undefined) return AUTH_ERROR.userNotFound;
  return hasRootRole(user) ? null : AUTH_ERROR.permissionDenied;
}

/** The error for reading or writing a range of keys; null if it is permitted. */
function rangeRefusal(
  { stores, header }: AuthCheck,
  type: "read" | "write",
  key: string,
  rangeEnd: string,
): V3Failure | null {
  const { auth } = stores;
  if (!auth.enabled) return null;
  if (header.revision === 0) return AUTH_ERROR.userEmpty;
  if (header.revision < auth.revision) return AUTH_ERROR.oldRevision;
  const user = auth.users.get(header.user);
  if (user === undefined) return AUTH_ERROR.permissionDenied;
  if (hasRootRole(user)) return null;
  const permitted = permitsRange(permissionsOf(auth, user), type, key, rangeEnd);
  return permitted ? null : AUTH_ERROR.permissionDenied;
}

/** The error for a put, delete, range or transaction; null if it is permitted. */
export function kvRefusal(check: AuthCheck, request: RequestOp): V3Failure | null {
  switch (request.op) {
    case "kv-range":
      return readRefusal(check, request);
    case "kv-put":
      return putRefusal(check, request);
    case "kv-delete-range":
      return deleteRefusal(check, request);
    case "kv-txn":
      return txnRefusal(check, request);
  }
}

function readRefusal(
  check: AuthCheck,
  { key, rangeEnd = "" }: Pick<RangeRequest, "key" | "rangeEnd">,
): V3Failure | null {
  return rangeRefusal(check, "read", key, rangeEnd);
}

/** Attaching a key to a lease needs write permission for all keys of the lease. */
function putRefusal(check: AuthCheck, put: PutRequest): V3Failure | null {
  return (
    rangeRefusal(check, "write", put.key, "") ??
    leaseRefusal(check, put.lease ?? "") ??
    (put.prevKv === true ? rangeRefusal(check, "read", put.key, "") : null)
  );
}

function deleteRefusal(check: AuthCheck, request: DeleteRangeRequest): V3Failure | null {
  const { key, rangeEnd = "", prevKv = false } = request;
  const refusal = rangeRefusal(check, "write", key, rangeEnd);
  return refusal ?? (prevKv ? rangeRefusal(check, "read", key, rangeEnd) : null);
}

function txnRefusal(check: AuthCheck, txn: TxnRequest): V3Failure | null {
  for (const compare of txn.compare) {
    const refusal = readRefusal(check, compare);
    if (refusal !== null) return refusal;
  }
  for (const op of [...txn.success, ...txn.failure]) {
    const refusal = opRefusal(check, op);
    if (refusal !== null) return refusal;
  }
  return null;
}

function opRefusal(check: AuthCheck, op: RequestOp): V3Failure | null {
  if (!check.profile.nestedTxnUnchecked) return kvRefusal(check, op);
  if (op.op === "kv-txn") return null;
  return op.op === "kv-put" ? rangeRefusal(check, "write", op.key, "") : kvRefusal(check, op);
}

/** The error for revoking a lease; null if the user may delete its keys, or it has none. */
export function leaseRefusal(check: AuthCheck, id: LeaseId): V3Failure | null {
  if (check.profile.leasesChecked && isAdmin(check)) return null;
  return keysRefusal(check, "write", id);
}

/** The error for listing the keys of leases; null if the user may read them. */
export function leaseReadRefusal(check: AuthCheck, ids: Iterable<LeaseId>): V3Failure | null {
  if (isAdmin(check)) return null;
  for (const id of ids) {
    const refusal = keysRefusal(check, "read", id);
    if (refusal !== null) return refusal;
  }
  return null;
}

function isAdmin({ stores, header }: AuthCheck): boolean {
  return adminRefusal(stores.auth, header) === null;
}

function keysRefusal(check: AuthCheck, type: "read" | "write", id: LeaseId): V3Failure | null {
  if (!check.stores.auth.enabled) return null;
  for (const key of check.stores.lessor.keys.get(id) ?? []) {
    const refusal = rangeRefusal(check, type, key, "");
    if (refusal !== null) return refusal;
  }
  return null;
}

/** The error for answering a read from this member's store; null if it is permitted. */
export function memberReadRefusal(
  run: Running,
  profile: EtcdProfile,
  caller: Caller,
  request: RangeRequest | TxnRequest,
  now: Micros,
): V3Failure | null {
  if (!checksTokens(run, profile)) return null;
  const header = callerHeader(run, profile, caller, now);
  if (header !== null && "ok" in header) return header;
  return kvRefusal(authCheck(run.stores, profile, header), request);
}

/**
 * The cancel reason for watching a range; null if it is permitted. etcd uses the text of the whole gRPC
 * error.
 */
export function watchRefusal(
  run: Running,
  profile: EtcdProfile,
  caller: Caller,
  range: Pick<RangeRequest, "key" | "rangeEnd">,
  now: Micros,
): string | null {
  if (!checksTokens(run, profile)) return null;
  const header = callerHeader(run, profile, caller, now);
  const isOpen = range.rangeEnd === "\0";
  const { key } = range;
  const asked = isOpen && profile.openWatchCheckedAsKey ? { key } : range;
  const refusal =
    header !== null && "ok" in header
      ? header
      : readRefusal(authCheck(run.stores, profile, header), asked);
  return refusal === null ? null : `rpc error: code = ${refusal.code} desc = ${refusal.message}`;
}
