import { MILLISECOND, MINUTE, type Micros, SECOND } from "../../../kernel/index.js";
import type {
  RangeRequest,
  RequestOp,
  TxnRequest,
  V3Request,
  V3Response,
} from "../../../models/etcd/index.js";
import { sameResult } from "../model.js";
import { inStoreRange } from "../request.js";
import { DENIED, loginRefusal, NO_USER, refusalFor } from "./auth-model.js";
import type { ExploredRequest } from "./explored-request.js";
import { performKv, rangeOf, type V3State } from "./v3-model.js";
import { LAG, type V3Timeline } from "./v3-timeline.js";

/** Errors that leave open whether the request had an effect. */
const UNKNOWN: ReadonlySet<string> = new Set(["Unavailable", "Unknown", "DeadlineExceeded"]);

/** In a calm run all members apply an entry this soon after the first one. */
const KNOWN_WITHIN: Micros = 200 * MILLISECOND;

/** etcd's simple tokens last this long after their last use at a member, which removes old ones every second. */
const TOKEN_TTL: Micros = 5 * MINUTE;
const TOKEN_SWEPT_WITHIN: Micros = 2 * SECOND;

const NO_SPACE = "etcdserver: mvcc: database space exceeded";
const BAD_TOKEN = "etcdserver: invalid auth token";
const COMPACTED = "etcdserver: mvcc: required revision has been compacted";
const FUTURE = "etcdserver: mvcc: required revision is a future revision";

/** Compares the reply to a request with the store at its place in the log. Returns what is wrong, or null. */
export function wrongV3Reply(
  { asked, told, user, loginAt, tokenUsed }: ExploredRequest,
  request: V3Request,
  timeline: V3Timeline,
  calm: boolean,
): string | null {
  const first = told[0];
  if (first === undefined || "unreachable" in first.reply || "status" in first.reply) return null;
  const reply: V3Response = first.reply;
  if (!reply.ok && UNKNOWN.has(reply.code)) return null;
  const malformed = malformation(request);
  if (malformed !== null) return messageOf(reply) === malformed ? null : `expected ${malformed}`;
  const window = { asked, answered: first.at, user };
  if (messageOf(reply) === BAD_TOKEN) {
    // Members forget tokens when they restart, and other members learn of a login a little later.
    const isValid =
      calm &&
      asked > loginAt + LAG &&
      first.at < tokenUsed[0] + TOKEN_TTL &&
      !timeline.voided(user, loginAt - LAG, first.at);
    return isValid ? "refused a valid token" : null;
  }
  // A login ignores the token that it replaces.
  if (calm && user !== null && request.op !== "authenticate") {
    const known = asked - KNOWN_WITHIN;
    const isEnabled = timeline.during(known, first.at).every(({ auth }) => auth.enabled);
    const isOver = known > tokenUsed[1] + TOKEN_TTL + TOKEN_SWEPT_WITHIN;
    if (isEnabled && (isOver || timeline.voided(user, loginAt, known))) {
      return "accepted an old token";
    }
  }
  const denied = wrongAccess(request, reply, timeline, window);
  if (denied !== null) return denied === DENIED_RIGHTLY ? null : denied;
  switch (request.op) {
    case "kv-range":
      return wrongRange(request, reply, timeline, window);
    case "lease-keep-alive":
    case "lease-time-to-live":
      return wrongLease(request, reply, timeline, window, calm);
    case "authenticate": {
      const { name, password } = request;
      const expected = timeline
        .during(asked, first.at)
        .map(({ auth }) => loginRefusal(auth, name, password));
      return expected.includes(messageOf(reply)) ? null : `expected ${expected[0] ?? "a token"}`;
    }
    case "alarm":
      // The reply to a change has only the alarm that it was about.
      return request.action === "get" ? wrongList(reply, timeline, window) : null;
    case "lease-list":
      // A member lists its own leases, which can be of any age if it is cut off.
      return wrongList(reply, timeline, calm ? window : { ...window, asked: 0 });
    case "kv-txn":
      if (isReadOnly(request)) return wrongReadOnly(request, reply, timeline, window);
      return wrongWrite(request, reply, timeline, window);
    case "kv-put":
    case "kv-delete-range":
    case "kv-compact":
    case "lease-revoke":
    case "lease-grant":
    case "auth-enable":
    case "auth-disable":
    case "auth-user-add":
    case "auth-user-get":
    case "auth-user-list":
    case "auth-user-delete":
    case "auth-user-change-password":
    case "auth-user-grant-role":
    case "auth-user-revoke-role":
    case "auth-role-add":
    case "auth-role-get":
    case "auth-role-list":
    case "auth-role-delete":
    case "auth-role-grant-permission":
    case "auth-role-revoke-permission":
      return wrongWrite(request, reply, timeline, window);
    default:
      return null;
  }
}

interface Window {
  readonly asked: Micros;
  readonly answered: Micros;
  readonly user: string | null;
}

const DENIED_RIGHTLY = "";

/**
 * Compares with the permissions that the user had while the request was under way: `DENIED_RIGHTLY` if it had to be
 * refused, null if that is still to be seen. Writes are refused or allowed by their place in the log.
 */
function wrongAccess(
  request: V3Request,
  reply: V3Response,
  timeline: V3Timeline,
  { asked, answered, user }: Window,
): string | null {
  const message = messageOf(reply);
  // Members decide these by their own permissions, which may lag behind for a moment.
  const isLocal = isOfLease(request) || ("serializable" in request && request.serializable);
  const from = isLocal ? asked - LAG : asked;
  const isRefused = message === DENIED || message === NO_USER;
  if (user === null && isRefused && isOfLease(request)) return DENIED_RIGHTLY;
  const isDecidedHere = isRead(request);
  if (!isDecidedHere) return null;
  const refusals = timeline.during(from, answered).map(({ auth, keys }) => {
    const header = user === null ? null : { user, revision: auth.revision };
    return refusalFor(auth, keys, request, header);
  });
  if (isRefused) {
    return refusals.includes(message) ? DENIED_RIGHTLY : `refused, although ${user} may do this`;
  }
  return refusals.includes(null) ? null : `${user ?? "an unknown user"} may not do this`;
}

function isOfLease({ op }: V3Request): boolean {
  return op.startsWith("lease-");
}

/** Whether a request is answered without an entry in the log. */
function isRead(request: V3Request): boolean {
  const { op } = request;
  if (op === "kv-txn") return isReadOnly(request);
  return op === "kv-range" || op === "lease-keep-alive" || op === "lease-time-to-live";
}

const messageOf = (reply: V3Response): string | null => (reply.ok ? null : reply.message);

type LoggedOp =
  | "kv-put"
  | "kv-delete-range"
  | "kv-txn"
  | "kv-compact"
  | "lease-revoke"
  | "lease-grant"
  | "auth-enable"
  | "auth-disable"
  | `auth-user-${string}`
  | `auth-role-${string}`;

type LoggedRequest = Extract<V3Request, { readonly op: LoggedOp }>;

/** Compares a list of leases or alarms with those that there were while the request was under way. */
function wrongList(
  reply: V3Response,
  timeline: V3Timeline,
  { asked, answered }: Window,
): string | null {
  if (!reply.ok) return null;
  const { result } = reply;
  const isRight = timeline.during(asked - LAG, answered).some(({ leases, full }) => {
    if (result.op === "lease-list") return isSameSet(result.leases, leases);
    return result.op !== "alarm" || isSameSet(alarmed(result), full);
  });
  return isRight ? null : `got ${JSON.stringify(result)}, which there never was`;
}

const alarmed = ({ alarms }: { readonly alarms: readonly { readonly member: string }[] }) =>
  alarms.map(({ member }) => member);

function isSameSet(found: readonly string[], expected: { has(id: string): boolean; size: number }) {
  return found.length === expected.size && found.every((id) => expected.has(id));
}

function wrongWrite(
  request: LoggedRequest,
  reply: V3Response,
  timeline: V3Timeline,
  { asked, answered, user }: Window,
): string | null {
  const { op } = request;
  const write = op === "lease-grant" ? { op, id: request.id ?? "", ttl: request.ttl } : request;
  const moments = timeline.written(write, asked, answered).filter(
    // Without authentication nobody looks at the login.
    (moment) => moment.user === user || moment.user === null,
  );
  const message = messageOf(reply);
  if (message === NO_SPACE) {
    // The first write beyond the quota raises the alarm.
    const isFull = timeline.during(asked, answered).some(({ full }) => full.size > 0);
    return isFull ? null : "refused for lack of space, but there was no alarm";
  }
  if (moments.length === 0) return "got a reply, but the log has no such entry";
  const expected = moments.map(({ effect }) => effect);
  const isRight = expected.some(({ reply: wanted, state }) => {
    if (typeof wanted === "string" || !reply.ok) return wanted === message;
    if (reply.header.revision !== state.revision) return false;
    if (wanted.op.startsWith("auth-")) {
      return JSON.stringify(wanted) === JSON.stringify(reply.result);
    }
    if (wanted.op !== "lease-grant") return sameResult(reply.result, wanted);
    const { result } = reply;
    return result.op === "lease-grant" && result.id === wanted.id && result.ttl === wanted.ttl;
  });
  if (isRight) return null;
  const [wanted] = expected;
  const revision = reply.ok ? ` at revision ${reply.header.revision}` : "";
  const found = reply.ok ? JSON.stringify(reply.result) : reply.message;
  return `got ${found}${revision} instead of ${JSON.stringify(wanted?.reply)} at ${wanted?.state.revision}`;
}

function wrongRange(
  request: RangeRequest,
  reply: V3Response,
  timeline: V3Timeline,
  { asked, answered }: Window,
): string | null {
  const { revision = 0, serializable = false } = request;
  // A linearizable read sees everything that any member had applied before it was requested.
  const least: V3State | null = serializable ? null : timeline.at(asked);
  const most = timeline.at(answered);
  if (!reply.ok) {
    if (reply.message === COMPACTED && revision > 0 && revision < most.compacted) return null;
    if (reply.message === FUTURE && revision > (least?.revision ?? 0)) return null;
    return `got error ${reply.message}`;
  }
  const current = reply.header.revision;
  if (least !== null && current < least.revision) {
    return `the reply has revision ${current}, but the store already had ${least.revision}`;
  }
  if (revision > current) return `got a reply for revision ${revision} at ${current}`;
  if (revision > 0 && least !== null && revision < least.compacted) {
    return `got a reply for revision ${revision}, which was compacted`;
  }
  const state = timeline.states.get(revision > 0 ? revision : current);
  if (state === undefined || current > most.revision) {
    return `the reply has revision ${current}, which the store never had`;
  }
  const expected = rangeOf(state.keys, request);
  if (sameResult(reply.result, expected)) return null;
  return `got ${JSON.stringify(reply.result)} instead of ${JSON.stringify(expected)}`;
}

function wrongReadOnly(
  request: TxnRequest,
  reply: V3Response,
  timeline: V3Timeline,
  { asked }: Window,
): string | null {
  if (!reply.ok) return `got error ${reply.message}`;
  const { revision } = reply.header;
  if (revision < timeline.at(asked).revision)
    return `the reply is stale, with revision ${revision}`;
  const state = timeline.states.get(revision);
  if (state === undefined) return `the reply has revision ${revision}, which the store never had`;
  const expected = performKv(state, request).reply;
  if (typeof expected !== "string" && sameResult(reply.result, expected)) return null;
  return `got ${JSON.stringify(reply.result)} instead of ${JSON.stringify(expected)}`;
}

/** Compares a renewal, or the keys of a lease, with all stores while the request was under way. */
function wrongLease(
  request: Extract<V3Request, { op: "lease-keep-alive" | "lease-time-to-live" }>,
  reply: V3Response,
  timeline: V3Timeline,
  { asked, answered }: Window,
  calm: boolean,
): string | null {
  if (!reply.ok) return `got error ${reply.message}`;
  const { result } = reply;
  const isRight = timeline.during(asked, answered).some(({ leases, keys, ttlMin }) => {
    const ttl = leases.get(request.id) ?? null;
    if (result.op === "lease-keep-alive") return result.ttl === (ttl ?? 0);
    if (result.op !== "lease-time-to-live") return false;
    if (ttl === null) return result.ttl === -1;
    const attached = [...keys.values()].filter((kv) => kv.lease === request.id);
    const names = attached.map(({ key }) => key).sort();
    const isSame = [...result.keys].sort().join() === names.join();
    // A new leader extends all leases by an election timeout.
    const most = calm ? ttl : ttl + ttlMin;
    return isSame && result.grantedTtl === ttl && result.ttl >= -1 && result.ttl <= most;
  });
  return isRight ? null : `got ${JSON.stringify(result)}, which never was the state of the lease`;
}

function isReadOnly({ success, failure }: TxnRequest): boolean {
  return [...success, ...failure].every(({ op }) => op === "kv-range");
}

/** The error for a request that is wrong whatever the store has; null for all others. */
function malformation(request: V3Request): string | null {
  switch (request.op) {
    case "kv-range":
    case "kv-delete-range":
      return request.key === "" ? "etcdserver: key is not provided" : null;
    case "kv-put":
      if (request.key === "") return "etcdserver: key is not provided";
      if (request.ignoreValue === true && request.value !== "") {
        return "etcdserver: value is provided";
      }
      return null;
    case "kv-txn":
      return [request.success, request.failure].some(hasConflict)
        ? "etcdserver: duplicate key given in txn request"
        : null;
    default:
      return null;
  }
}

/** Whether a branch puts a key twice, or also deletes it. */
function hasConflict(ops: readonly RequestOp[]): boolean {
  const puts = ops.flatMap((op) => (op.op === "kv-put" ? [op.key] : []));
  if (new Set(puts).size < puts.length) return true;
  return ops.some(
    (op) =>
      op.op === "kv-delete-range" && puts.some((key) => inStoreRange(key, op.key, op.rangeEnd)),
  );
}
