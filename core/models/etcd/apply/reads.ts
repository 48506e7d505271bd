import { MILLISECOND, type Micros } from "../../../kernel/index.js";
import { readIndex } from "../../raft/index.js";
import type { Caller, RangeRequest, TxnRequest } from "../api/index.js";
import { applyKv, readRange } from "../mvcc/index.js";
import type { EtcdState, HeldRequest, ReadRequest, Running, WaitingRead } from "../server/index.js";
import {
  type EtcdOut,
  failRequest,
  memberReadRefusal,
  newOrigin,
  reply,
  requestTimeout,
  SERVER_ERROR,
  v3Answer,
} from "../server/index.js";
import type { LogData } from "../storage/index.js";

/** A round of reads without an index asks for one again after this long. */
const READ_RETRY: Micros = 500 * MILLISECOND;

/**
 * Queues a linearizable read. Reads that arrive during a round share the next one, because an index is valid
 * only for reads that came before it was requested.
 */
export function queueRead(run: Running, read: WaitingRead, now: Micros, out: EtcdOut): void {
  const { current, next } = run.reads;
  next.push(read);
  if (current === null) beginRound(run, now, out);
}

function beginRound(run: Running, now: Micros, out: EtcdOut): void {
  const { reads } = run;
  if (reads.next.length === 0) return;
  const origin = newOrigin(run);
  const id = origin.request;
  reads.current = { id, since: now, askedAt: now, index: null, waiting: reads.next };
  reads.next = [];
  ask(run, origin.request, out);
}

function ask(run: Running, request: number, out: EtcdOut): void {
  const context: LogData = { kind: "read", origin: { member: run.id, request } };
  readIndex(run.node, context, out.facts);
}

/** Records the read index that raft confirmed for the current round, and ignores those of earlier rounds. */
export function confirmRound(run: Running, context: LogData | null, index: number): void {
  const { current } = run.reads;
  if (current === null || context === null) return;
  if (context.origin.request === current.id) current.index = index;
}

/** Answers the reads of a round once its index is applied, then begins the next round. */
export function answerRound(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  const { current } = run.reads;
  if (current === null || current.index === null) return;
  if (run.stores.applied.index < current.index) return;
  for (const { caller, request } of current.waiting) {
    if (caller === null) continue;
    if (isHeld(request)) {
      run.caughtUp.push({ caller, request });
    } else {
      answerRead(state, run, caller, request, now, out);
    }
  }
  run.reads.current = null;
  beginRound(run, now, out);
}

function isHeld(request: ReadRequest): request is HeldRequest {
  return request.op !== "kv-range" && request.op !== "kv-txn";
}

/** Answers a range, or a transaction that only reads, from the member's own store. */
export function answerRead(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: RangeRequest | TxnRequest,
  now: Micros,
  out: EtcdOut,
): void {
  const refusal = memberReadRefusal(run, state.config.profile, caller, request, now);
  if (refusal !== null) {
    reply(caller, refusal, true, out);
    return;
  }
  const { mvcc, lessor } = run.stores;
  const result =
    request.op === "kv-range"
      ? readRange(mvcc, request)
      : applyKv(mvcc, lessor, state.config.profile, request, { push: () => {} });
  reply(caller, "ok" in result ? result : v3Answer(run, result), true, out);
}

/** Requests the index of the current round again, and fails its reads if none was confirmed in time. */
export function retryReads(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  const { current } = run.reads;
  // With an index the round only waits until it is applied, for which etcd has no timeout.
  if (current === null || current.index !== null) return;
  if (now - current.since >= requestTimeout(state)) {
    failRound(run, SERVER_ERROR.timeout, now, out);
    return;
  }
  // etcd 3.4.23 reuses the id, so a late answer to the first request still counts.
  if (now - current.askedAt < READ_RETRY) return;
  current.askedAt = now;
  ask(run, current.id, out);
}

/**
 * Fails the reads that wait for a read index when the member learns of a new leader, because the old one may never
 * answer. Clients retry. Source: etcd 3.4 etcdserver/v3_server.go, requestCurrentIndex.
 */
export function failReadsOfOldLeader(run: Running, now: Micros, out: EtcdOut): void {
  const { current } = run.reads;
  if (current === null || current.index !== null) return;
  failRound(run, SERVER_ERROR.leaderChanged, now, out);
}

function failRound(run: Running, error: string, now: Micros, out: EtcdOut): void {
  for (const { caller } of run.reads.current?.waiting ?? []) {
    if (caller !== null) failRequest(caller, "v3", error, out);
  }
  run.reads.current = null;
  beginRound(run, now, out);
}
