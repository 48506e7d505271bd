import type { Micros } from "../../../kernel/index.js";
import type { AuthHeader, Caller, EtcdProfile, V3Request } from "../api/index.js";
import { type V3Failure, v3Failure } from "../api/index.js";
import { AUTH_ERROR } from "../auth/index.js";
import type { Running } from "../server/index.js";
import {
  adminRefusal,
  authCheck,
  callerHeader,
  leaseReadRefusal,
  leaseRefusal,
} from "../server/index.js";
import { isLeaseCall } from "./lease-calls.js";

/** Who may make a request while auth is enabled. */
type Access =
  /** Anyone; the token is ignored. */
  | "open"
  /** Decided when the request is applied, by its token and permissions. */
  | "later"
  /** Any user who has logged in. */
  | "login"
  /** The root role. */
  | "root";

function accessOf(profile: EtcdProfile, request: V3Request): Access {
  const sinceLoginForAll = <T extends Access>(access: T, before: Access): Access =>
    profile.loginForAll ? access : before;
  switch (request.op) {
    case "member-add":
    case "member-remove":
    case "member-update":
    case "member-promote":
    case "defragment":
    case "snapshot":
    case "hash":
    case "hash-kv":
      return "root";
    case "move-leader":
    case "downgrade":
      return sinceLoginForAll("root", "open");
    case "alarm":
      return sinceLoginForAll(request.action === "get" ? "login" : "root", "later");
    case "lease-grant":
    case "lease-revoke":
      return sinceLoginForAll("login", "later");
    case "status":
    case "member-list":
    case "lease-keep-alive":
    case "lease-time-to-live":
    case "lease-list":
      return sinceLoginForAll("login", "open");
    case "watch-stream":
      return "open";
    default:
      return "later";
  }
}

/** Whether a request depends on its token. If so, it waits until the member has applied the login. */
export function needsToken(profile: EtcdProfile, request: V3Request): boolean {
  return accessOf(profile, request) !== "open";
}

/** Why a member refuses a request before it does anything; null if it is allowed, or decided later. */
export function accessRefusal(
  run: Running,
  profile: EtcdProfile,
  caller: Caller,
  request: V3Request,
  now: Micros,
): V3Failure | null {
  // The member that forwards a lease call has already checked it. etcd's leader takes such calls without a login.
  if (caller.peer !== 0 && isLeaseCall(request)) return null;
  const access = accessOf(profile, request);
  // 3.4 also checks the tokens of alarm requests here, and returns the internal error text.
  const isRaw = profile.rawMaintenanceErrors && isMaintenance(request);
  if (access === "open" || (access === "later" && !isRaw)) return null;
  const header = callerHeader(run, profile, caller, now);
  const refusal = refusalFor(run, profile, access, header, request);
  return refusal === null || !isRaw ? refusal : v3Failure("Unknown", rawText(refusal));
}

function refusalFor(
  run: Running,
  profile: EtcdProfile,
  access: "later" | "login" | "root",
  header: AuthHeader | null | V3Failure,
  request: V3Request,
): V3Failure | null {
  if (header !== null && "ok" in header) return header;
  if (!run.stores.auth.enabled || access === "later") return null;
  if (access === "root") return adminRefusal(run.stores.auth, header);
  if (header === null) return AUTH_ERROR.userEmpty;
  const check = authCheck(run.stores, profile, header);
  switch (request.op) {
    case "lease-keep-alive":
      return leaseRefusal(check, request.id);
    case "lease-time-to-live":
      return request.keys === true ? leaseReadRefusal(check, [request.id]) : null;
    case "lease-list":
      return leaseReadRefusal(check, run.stores.lessor.leases.keys());
    default:
      return null;
  }
}

function isMaintenance({ op }: V3Request): boolean {
  const isSnapshot = op === "snapshot" || op === "hash" || op === "hash-kv";
  return isSnapshot || op === "defragment" || op === "alarm";
}

/** The internal text of an error that etcd 3.4 does not translate for its clients. */
function rawText(refusal: V3Failure): string {
  if (refusal === AUTH_ERROR.userNotFound) return "auth: user not found";
  return refusal.message.replace(/^etcdserver: /, "auth: ");
}
