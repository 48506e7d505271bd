import { MILLISECOND, type Micros, SECOND } from "../../../kernel/index.js";
import type { RaftId } from "../../raft/index.js";
import type { Caller } from "../api/index.js";
import { type V3Failure, v3Failure } from "../api/index.js";
import { expiryOf, keysOfLease, type Lease, renewLease } from "../lease/index.js";
import { KV_ERROR } from "../mvcc/index.js";
import type {
  ClientReply,
  ClientRequest,
  EtcdState,
  LeaseCall,
  LeaseCallRequest,
  LeaseCalls,
  Running,
  Stage,
} from "../server/index.js";
import {
  believesToLead,
  type EtcdOut,
  headerOf,
  leaseSettings,
  mayExpireLeases,
  newOrigin,
  proposeLeaseWrite,
  reply,
  requestTimeout,
} from "../server/index.js";

export function isLeaseCall(request: ClientRequest): request is LeaseCallRequest {
  return request.op === "lease-keep-alive" || request.op === "lease-time-to-live";
}

const APPLY_TIMEOUT: Micros = SECOND;

/** Wait before the leader is asked again after it could not answer. */
const RETRY_INTERVAL: Micros = 50 * MILLISECOND;

/** The longest Go duration, in seconds. */
const LONGEST_SECONDS = 9_223_372_036;

const ERROR = {
  noLeader: v3Failure("Unavailable", "etcdserver: no leader"),
  leaderChanged: v3Failure("Unavailable", "etcdserver: leader changed"),
  timeout: v3Failure("Unavailable", "etcdserver: request timed out"),
  applyTimeout: v3Failure(
    "Unavailable",
    "etcdserver: request timed out, waiting for the applied index took too long",
  ),
  notPrimary: v3Failure("Unknown", "not a primary lessor"),
} as const satisfies Record<string, V3Failure>;

export function createLeaseCalls(): LeaseCalls {
  return { own: new Map(), passed: new Map() };
}

/**
 * Serves a keep-alive or a question for the time to live, from a client or forwarded by another member. Only
 * the leader's lessor can answer it.
 */
export function serveLeaseCall(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: LeaseCallRequest,
  now: Micros,
  out: EtcdOut,
): void {
  const call: LeaseCall = {
    caller,
    request,
    header: headerOf(run),
    deadline: now + requestTimeout(state),
    stage: firstStage(state, run, caller, request, now),
  };
  const number = newOrigin(run).request;
  if (!advanceCall(state, run, number, call, now, out)) keep(run, number, call);
}

function firstStage(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: LeaseCallRequest,
  now: Micros,
): Stage {
  if (caller.peer !== 0) return applyStage(run, now);
  if (!believesToLead(run)) return { at: "leader", next: now };
  if (request.op === "lease-time-to-live" || mayExpireLeases(state, run, now)) {
    return applyStage(run, now);
  }
  return { at: "doubt", until: now + requestTimeout(state) };
}

function applyStage(run: Running, now: Micros): Stage {
  return { at: "apply", index: run.node.log.committed, until: now + APPLY_TIMEOUT };
}

function keep(run: Running, number: number, call: LeaseCall): void {
  const { own, passed } = run.leaseCalls;
  const isPassed = call.stage.at === "leader" || call.stage.at === "peer";
  (isPassed ? own : passed).delete(number);
  (isPassed ? passed : own).set(number, call);
}

function forget(run: Running, number: number): void {
  run.leaseCalls.own.delete(number);
  run.leaseCalls.passed.delete(number);
}

/** Resumes the calls this member answers itself, after something was applied, written or lost. */
export function resumeLocalCalls(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  resumeCalls(state, run, run.leaseCalls.own, now, out);
}

/** Resumes the calls that wait for a leader or for its reply, as time passes. */
export function resumeForwardedCalls(
  state: EtcdState,
  run: Running,
  now: Micros,
  out: EtcdOut,
): void {
  resumeCalls(state, run, run.leaseCalls.passed, now, out);
}

function resumeCalls(
  state: EtcdState,
  run: Running,
  calls: ReadonlyMap<number, LeaseCall>,
  now: Micros,
  out: EtcdOut,
): void {
  if (calls.size === 0) return;
  for (const [number, call] of [...calls]) {
    if (advanceCall(state, run, number, call, now, out)) forget(run, number);
    else keep(run, number, call);
  }
}

/** Advances a call as far as possible; returns whether it was answered. */
function advanceCall(
  state: EtcdState,
  run: Running,
  number: number,
  call: LeaseCall,
  now: Micros,
  out: EtcdOut,
): boolean {
  for (;;) {
    const before = call.stage.at;
    const answer = nextStage(state, run, number, call, now, out);
    if (answer !== null) {
      reply(call.caller, answer, true, out);
      return true;
    }
    if (call.stage.at === before) return false;
  }
}

function nextStage(
  state: EtcdState,
  run: Running,
  number: number,
  call: LeaseCall,
  now: Micros,
  out: EtcdOut,
): ClientReply | null {
  const { stage } = call;
  switch (stage.at) {
    case "doubt":
      if (run.saving === null) {
        if (run.node.role !== "leader") return ERROR.notPrimary;
        call.stage = applyStage(run, now);
      }
      return stage.until <= now ? ERROR.notPrimary : null;
    case "apply":
      if (run.stores.applied.index >= stage.index) return perform(state, run, call, now, out);
      return stage.until <= now ? ERROR.applyTimeout : null;
    case "revoke":
      if (!run.stores.lessor.primary) return notPrimary(call, now);
      return run.stores.lessor.leases.has(call.request.id) ? null : notFound(run, call);
    case "checkpoint":
      if (run.requests.has(stage.request)) return null;
      return renewed(state, run, call, stage.lease, now);
    case "leader":
      return findLeader(state, run, number, call, stage.next, now, out);
    case "peer":
      return call.deadline <= now ? ERROR.timeout : null;
  }
}

/** Performs the call on this member's own lessor. */
function perform(
  state: EtcdState,
  run: Running,
  call: LeaseCall,
  now: Micros,
  out: EtcdOut,
): ClientReply | null {
  const { lessor } = run.stores;
  const { request } = call;
  const lease = lessor.leases.get(request.id);
  if (request.op === "lease-time-to-live") return timeToLive(state, run, call, lease, now);
  if (!lessor.primary) return notPrimary(call, now);
  if (lease === undefined) return notFound(run, call);
  if ((expiryOf(lessor, lease.id) ?? now) <= now) {
    call.stage = { at: "revoke" };
    return null;
  }
  if (leaseSettings(state.config).checkpointInterval === null || lease.remainingTtl === 0) {
    return renewed(state, run, call, lease, now);
  }
  // A renewal resets the last checkpoint, because a new leader would otherwise expire the lease too soon.
  if (!mayExpireLeases(state, run, now)) return notPrimary(call, now);
  const checkpoints = [{ id: lease.id, remainingTtl: 0 }];
  const write = { op: "lease-checkpoint", checkpoints } as const;
  const proposed = proposeLeaseWrite(state, run, write, now, out);
  // etcd ignores whether the proposal worked.
  if (proposed === null) return renewed(state, run, call, lease, now);
  call.stage = { at: "checkpoint", request: proposed, lease };
  return null;
}

function renewed(
  state: EtcdState,
  run: Running,
  call: LeaseCall,
  found: Lease,
  now: Micros,
): ClientReply {
  const lease = run.stores.lessor.leases.get(found.id);
  if (lease === undefined && !state.config.profile.leaseRenewedOnceRevoked) {
    return notFound(run, call);
  }
  if (lease !== undefined && run.stores.lessor.primary) {
    renewLease(run.stores.lessor, lease, now);
  }
  return aliveFor(call, found.ttl);
}

function aliveFor({ request: { id }, header }: LeaseCall, ttl: number): ClientReply {
  return { ok: true, header, result: { op: "lease-keep-alive", id, ttl } };
}

function timeToLive(
  state: EtcdState,
  run: Running,
  call: LeaseCall,
  lease: Lease | undefined,
  now: Micros,
): ClientReply | null {
  if (lease === undefined) return notFound(run, call);
  const { id } = lease;
  const { lessor } = run.stores;
  const expiresAt = expiryOf(lessor, id);
  if (expiresAt === null && !state.config.profile.leaseEndlessBeforePromotion) {
    return call.caller.peer === 0 ? ERROR.leaderChanged : ERROR.notPrimary;
  }
  const ttl = expiresAt === null ? LONGEST_SECONDS : Math.trunc((expiresAt - now) / SECOND) + 0;
  const wantsKeys = call.request.op === "lease-time-to-live" && call.request.keys === true;
  const keys = wantsKeys ? keysOfLease(lessor, id) : [];
  return {
    ok: true,
    header: headerOf(run),
    result: { op: "lease-time-to-live", id, ttl, grantedTtl: lease.ttl, keys },
  };
}

/** Members get the error itself; clients get a reply with a time to live of 0 or -1. */
function notFound(run: Running, call: LeaseCall): ClientReply {
  if (call.caller.peer !== 0) return KV_ERROR.leaseNotFound;
  const { id, op } = call.request;
  if (op === "lease-keep-alive") return aliveFor(call, 0);
  const result = { op, id, ttl: -1, grantedTtl: 0, keys: [] } as const;
  return { ok: true, header: headerOf(run), result };
}

/** Members get an error and ask again; for a client this member looks for the new leader. */
function notPrimary(call: LeaseCall, now: Micros): ClientReply | null {
  if (call.caller.peer !== 0) return ERROR.notPrimary;
  call.stage = { at: "leader", next: now };
  return null;
}

function findLeader(
  state: EtcdState,
  run: Running,
  number: number,
  call: LeaseCall,
  next: Micros,
  now: Micros,
  out: EtcdOut,
): ClientReply | null {
  const { lead } = run.node;
  if (call.deadline <= now) return lead === 0 ? ERROR.noLeader : ERROR.timeout;
  if (next > now) return null;
  if (lead === 0) {
    const { electionTicks, tick } = state.config;
    call.stage = { at: "leader", next: now + electionTicks * tick };
    return null;
  }
  if (lead === run.id) {
    // etcd sends itself an HTTP request until its lessor is primary.
    if (run.stores.lessor.primary) call.stage = applyStage(run, now);
    else call.stage = { at: "leader", next: now + RETRY_INTERVAL };
    return null;
  }
  call.stage = { at: "peer", peer: lead };
  const message = { type: "forward", id: number, request: call.request } as const;
  out.effects.push({ kind: "send", to: lead, message, sizeBytes: 256 });
  return null;
}

/** Handles another member's reply; returns whether it belonged to a call about a lease. */
export function receiveLeaseReply(
  run: Running,
  number: number,
  answer: ClientReply,
  now: Micros,
  out: EtcdOut,
): boolean {
  const call = run.leaseCalls.passed.get(number);
  if (call === undefined) return false;
  const mine = clientAnswer(run, call, answer);
  if (mine === null) {
    call.stage = { at: "leader", next: now + RETRY_INTERVAL };
    return true;
  }
  forget(run, number);
  reply(call.caller, mine, true, out);
  return true;
}

/** The reply for the client, with this member's own header; null if the other member could not answer. */
function clientAnswer(run: Running, call: LeaseCall, answer: ClientReply): ClientReply | null {
  if (!answer.ok) {
    return "code" in answer && answer.code === "NotFound" ? notFound(run, call) : null;
  }
  if (!("result" in answer)) return null;
  const { result } = answer;
  if (result.op === "lease-keep-alive") return aliveFor(call, result.ttl);
  return result.op === "lease-time-to-live" ? { ok: true, header: headerOf(run), result } : null;
}

/** Makes the calls that wait for an unreachable peer look for a leader again. */
export function peerLost(run: Running, peer: RaftId, now: Micros): void {
  for (const call of run.leaseCalls.passed.values()) {
    if (call.stage.at === "peer" && call.stage.peer === peer) {
      call.stage = { at: "leader", next: now + RETRY_INTERVAL };
    }
  }
}

/** Drops the calls of some callers, and returns those callers. */
export function dropLeaseCalls(run: Running, matches: (caller: Caller) => boolean): Caller[] {
  const { own, passed } = run.leaseCalls;
  const dropped: Caller[] = [];
  for (const [number, { caller }] of [...own, ...passed]) {
    if (!matches(caller)) continue;
    forget(run, number);
    dropped.push(caller);
  }
  return dropped;
}
