import type { Micros } from "../../../kernel/index.js";
import type { V3Failure, V3Write } from "../api/index.js";
import type { EtcdState, PendingRequest, Running, V3Result } from "../server/index.js";
import {
  type AuthCheck,
  authCheck,
  bareAnswer,
  costOf,
  type EtcdOut,
  hasRoomFor,
  kvRefusal,
  LIMIT_ERROR,
  leaseRefusal,
  newOrigin,
  proposeFor,
  removePending,
  reply,
  v3Answer,
} from "../server/index.js";
import type { LogData } from "../storage/index.js";
import { listAlarms } from "../storage/index.js";
import { ownRefusal, rootRefusal } from "./admin.js";

/** A log entry of the v3 API. */
type V3Data = Extract<LogData, { readonly kind: "v3" }>;

/**
 * Applies a write behind etcd's checks, in its order: root-only requests, alarms, permissions, quota. A write
 * that exceeds the quota is applied, but the client still gets an error.
 */
export function applyChecked(
  state: EtcdState,
  run: Running,
  data: V3Data,
  now: Micros,
  apply: (write: V3Write) => V3Result | V3Failure,
): V3Result | V3Failure {
  const { applier, stores } = run;
  const { write } = data;
  const check = authCheck(stores, state.config.profile, data.auth);
  const refusal =
    (applier.checks ? rootRefusal(check, write) : null) ??
    (applier.corrupt ? corruptRefusal(write) : null) ??
    (applier.capped ? cappedRefusal(check, write) : null) ??
    (applier.checks ? permissionRefusal(check, write) : null);
  if (refusal !== null) return refusal;
  const fits =
    !applier.checks || hasRoomFor(run, state.config.quotaBytes, costOf(write, check.profile), now);
  const result = apply(write);
  return fits || "ok" in result ? result : LIMIT_ERROR.noSpace;
}

function corruptRefusal({ op }: V3Write): V3Failure | null {
  switch (op) {
    case "kv-put":
    case "kv-delete-range":
    case "kv-txn":
    case "kv-compact":
    case "lease-grant":
    case "lease-revoke":
      return LIMIT_ERROR.corrupt;
    default:
      return null;
  }
}

function cappedRefusal({ profile }: AuthCheck, write: V3Write): V3Failure | null {
  return costOf(write, profile) > 0 ? LIMIT_ERROR.noSpace : null;
}

function permissionRefusal(check: AuthCheck, write: V3Write): V3Failure | null {
  switch (write.op) {
    case "kv-put":
    case "kv-delete-range":
    case "kv-txn":
      return kvRefusal(check, write);
    case "lease-revoke":
      return leaseRefusal(check, write.id);
    default:
      return ownRefusal(check, write);
  }
}

/**
 * Replies to the caller of an applied request. The first write beyond the quota raises the NOSPACE alarm, and
 * its caller gets the reply once the alarm is applied.
 */
export function answerV3(
  state: EtcdState,
  run: Running,
  data: V3Data,
  result: V3Result | V3Failure,
  isNews: boolean,
  now: Micros,
  out: EtcdOut,
): void {
  const beyond = result === LIMIT_ERROR.noSpace && isNews;
  if (beyond && listAlarms(run.stores.alarms, "nospace").length === 0) {
    const { request, member } = data.origin;
    const release = { kind: "release", request, answer: LIMIT_ERROR.noSpace } as const;
    raiseNoSpace(state, run, member === run.id ? release : undefined, now, out);
    return;
  }
  const pending = removePending(run, data.origin);
  if (pending !== undefined) conclude(state, run, pending, result, out);
}

/** Proposes the NOSPACE alarm for this member. */
function raiseNoSpace(
  state: EtcdState,
  run: Running,
  after: PendingRequest["after"],
  now: Micros,
  out: EtcdOut,
): void {
  const write = {
    op: "alarm",
    action: "activate",
    member: run.memberId,
    alarm: "nospace",
  } as const;
  const data = { kind: "v3", origin: newOrigin(run), write } as const;
  proposeFor(state, run, null, "alarm", data, now, out, after);
}

function conclude(
  state: EtcdState,
  run: Running,
  { caller, after }: PendingRequest,
  result: V3Result | V3Failure,
  out: EtcdOut,
): void {
  if (after?.kind === "release") {
    const released = run.requests.get(after.request);
    run.requests.delete(after.request);
    if (released?.caller) reply(released.caller, after.answer, true, out);
    return;
  }
  if (caller === null) return;
  if (after?.kind === "tell") {
    reply(caller, after.answer, true, out);
  } else if ("ok" in result) {
    reply(caller, result, true, out);
  } else if (after?.kind === "login" && after.revision !== run.stores.auth.revision) {
    run.caughtUp.push({ caller, request: after.request });
  } else {
    const isBare = result.op === "alarm" && state.config.profile.alarmHeaderless;
    reply(caller, isBare ? bareAnswer(result) : v3Answer(run, result), true, out);
  }
}
