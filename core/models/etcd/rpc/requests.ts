import { type Micros, unreachable } from "../../../kernel/index.js";
import type { Caller, V2Request, V3Request } from "../api/index.js";
import { v3Failure } from "../api/index.js";
import { answerMemberList, arePeerUrls, decideDowngrade, serveCluster } from "../apply/index.js";
import type { ClientRequest, EtcdState, HeldRequest, Running } from "../server/index.js";
import {
  costOf,
  type EtcdOut,
  hasRoomFor,
  LIMIT_ERROR,
  newOrigin,
  proposeFor,
  reply,
  SERVER_ERROR,
  v2Answer,
  waitsForToken,
} from "../server/index.js";
import { MEMBERSHIP_ERROR } from "../storage/index.js";
import { applyV2Command, parseV2Request, removeWatcher, v2Watch } from "../v2store/index.js";
import { closeStream, openStream } from "../watch/index.js";
import { accessRefusal, needsToken } from "./access.js";
import { logIn, serveAuth } from "./auth.js";
import { isSerializable, serveKv } from "./kv.js";
import { serveLease } from "./lease.js";
import { dropLeaseCalls } from "./lease-calls.js";
import { serveMaintenance } from "./maintenance.js";
import { admit, proposeV3 } from "./propose.js";

/** Serves a request of a client, or one that another member forwarded to its leader. */
export function serveRequest(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: ClientRequest,
  now: Micros,
  out: EtcdOut,
): void {
  switch (request.op) {
    case "get":
    case "put":
    case "post":
    case "delete":
    case "watch":
      serveV2(state, run, caller, request, now, out);
      return;
    default:
      serveV3(state, run, caller, request, now, out);
  }
}

function serveV2(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: V2Request,
  now: Micros,
  out: EtcdOut,
): void {
  const parsed = parseV2Request(request, now);
  if (!parsed.ok) {
    reply(caller, parsed.failure, true, out);
    return;
  }
  const { command } = parsed;
  const { v2 } = run.stores;
  if (command.op === "watch") {
    const { key, recursive, stream, sinceIndex } = command;
    const response = v2Watch(v2, caller.id, key, recursive, stream, sinceIndex);
    if (response === null) run.watching.set(caller.id, caller);
    else reply(caller, v2Answer(run, response), true, out);
    return;
  }
  if (parsed.local) {
    reply(caller, v2Answer(run, applyV2Command(v2, command, now, NO_NOTICES)), true, out);
    return;
  }
  const origin = newOrigin(run);
  proposeFor(state, run, caller, "v2", { kind: "v2", origin, command }, now, out);
}

/** Reads notify no watcher. */
const NO_NOTICES = { push: (): void => {} };

function serveV3(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: V3Request,
  now: Micros,
  out: EtcdOut,
): void {
  const { profile, quotaBytes } = state.config;
  if (run.node.isLearner && !isForLearner(request)) {
    const code = profile.learnerUnavailable ? "Unavailable" : "FailedPrecondition";
    reply(caller, v3Failure(code, SERVER_ERROR.notForLearner), true, out);
    return;
  }
  if (needsToken(profile, request) && waitsForToken(run, profile, caller)) {
    run.waiting.push({ caller, request });
    return;
  }
  if (takesRoom(request) && !hasRoomFor(run, quotaBytes, costOf(request, profile), now)) {
    raiseNoSpaceFor(state, run, caller, now, out);
    return;
  }
  const isMalformed = request.op === "member-add" && !arePeerUrls(request.peerUrls);
  const refusal = isMalformed
    ? MEMBERSHIP_ERROR.badUrls
    : accessRefusal(run, profile, caller, request, now);
  if (refusal !== null) {
    reply(caller, refusal, true, out);
    return;
  }
  switch (request.op) {
    case "kv-range":
    case "kv-put":
    case "kv-delete-range":
    case "kv-txn":
      serveKv(state, run, caller, request, now, out);
      return;
    case "kv-compact":
      proposeV3(state, run, caller, request, now, out);
      return;
    case "watch-stream":
      openStream(run, caller, now);
      return;
    case "lease-grant":
    case "lease-revoke":
    case "lease-keep-alive":
    case "lease-time-to-live":
    case "lease-list":
      serveLease(state, run, caller, request, now, out);
      return;
    case "member-list":
    case "member-add":
    case "member-remove":
    case "member-update":
    case "member-promote":
      serveCluster(state, run, caller, request, now, out);
      return;
    case "alarm":
    case "status":
    case "defragment":
    case "hash":
    case "hash-kv":
    case "snapshot":
    case "move-leader":
    case "downgrade":
      serveMaintenance(state, run, caller, request, now, out);
      return;
    case "auth-enable":
    case "auth-disable":
    case "auth-status":
    case "authenticate":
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
      serveAuth(state, run, caller, request, now, out);
      return;
    default:
      unreachable(request);
  }
}

/** A learner serves only its status and serializable reads. */
function isForLearner(request: V3Request): boolean {
  return request.op === "status" || (request.op === "kv-range" && isSerializable(request));
}

function takesRoom(
  request: V3Request,
): request is Extract<V3Request, { readonly op: "kv-put" | "kv-txn" | "lease-grant" }> {
  const { op } = request;
  return op === "kv-put" || op === "kv-txn" || op === "lease-grant";
}

/** Raises the NOSPACE alarm, even if it is already raised, and then refuses the request. */
function raiseNoSpaceFor(
  state: EtcdState,
  run: Running,
  caller: Caller,
  now: Micros,
  out: EtcdOut,
): void {
  const write = {
    op: "alarm",
    action: "activate",
    member: run.memberId,
    alarm: "nospace",
  } as const;
  const data = admit(state, run, caller, write, now);
  const answer = LIMIT_ERROR.noSpace;
  if ("ok" in data) reply(caller, answer, true, out);
  else proposeFor(state, run, caller, "v3", data, now, out, { kind: "tell", answer });
}

/** Resumes the requests that no longer have to wait; returns whether there were any. */
export function resumeRequests(state: EtcdState, run: Running, now: Micros, out: EtcdOut): boolean {
  if (run.caughtUp.length === 0 && run.waiting.length === 0) return false;
  const { caughtUp } = run;
  const { profile } = state.config;
  const ready = run.waiting.filter(({ caller }) => !waitsForToken(run, profile, caller));
  run.caughtUp = [];
  run.waiting = run.waiting.filter(({ caller }) => waitsForToken(run, profile, caller));
  for (const { caller, request } of caughtUp) {
    resumeRequest(state, run, caller, request, now, out);
  }
  for (const { caller, request } of ready) serveV3(state, run, caller, request, now, out);
  return caughtUp.length > 0 || ready.length > 0;
}

function resumeRequest(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: HeldRequest,
  now: Micros,
  out: EtcdOut,
): void {
  switch (request.op) {
    case "authenticate":
      logIn(state, run, caller, request, now, out);
      return;
    case "member-list":
      answerMemberList(run, caller, out);
      return;
    case "downgrade":
      decideDowngrade(state, run, caller, request, now, out);
      return;
    default:
      unreachable(request);
  }
}

/** Drops a request whose client is gone. What it proposed is still applied, but nobody gets the reply. */
export function cancelRequest(run: Running, id: number): void {
  if (closeStream(run, id)) return;
  if (run.watching.delete(id)) {
    removeWatcher(run.stores.v2.watchers, id);
    return;
  }
  const isOfClient = (caller: Caller | null): boolean => caller?.peer === 0 && caller.id === id;
  dropLeaseCalls(run, isOfClient);
  for (const pending of run.requests.values()) {
    if (isOfClient(pending.caller)) pending.caller = null;
  }
  for (const read of [...(run.reads.current?.waiting ?? []), ...run.reads.next]) {
    if (isOfClient(read.caller)) read.caller = null;
  }
  run.held = run.held.filter((held) => held.id !== id);
  run.waiting = run.waiting.filter(({ caller }) => !isOfClient(caller));
}
