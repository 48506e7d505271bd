import { MILLISECOND, type Micros } from "../../kernel/index.js";
import { reportSnapshot } from "../raft/index.js";
import { v3Failure } from "./api/index.js";
import { checkClusterVersion, checkLeases, retryReads } from "./apply/index.js";
import { compactWhenDue } from "./compactor.js";
import { dropLeaseCalls } from "./rpc/index.js";
import type { EtcdState, Running } from "./server/index.js";
import {
  connectedSince,
  type EtcdOut,
  failRequest,
  keepConnected,
  newOrigin,
  proposeFor,
  reply,
  SERVER_ERROR,
  submit,
} from "./server/index.js";
import { minorOf, raftIdOf } from "./storage/index.js";
import { hasExpiringKeys } from "./v2store/index.js";
import { endLeaderlessStreams, NO_LEADER } from "./watch/index.js";

/** How often the leader checks for expired keys and leases. */
const EXPIRY_INTERVAL: Micros = 500 * MILLISECOND;

/** Consecutive checks without a leader after which the streams of clients that require one end. */
const LEADERLESS_MAX = 3;

/** Whether a tick has to look at deadlines: their time has come, or the clock was set back since the last look. */
export function isDue({ nextDue }: Running, now: Micros): boolean {
  return now >= nextDue || now < nextDue - EXPIRY_INTERVAL;
}

/** Runs everything that has a deadline: retries, timeouts, expiry. A tick calls it only if `isDue`. */
export function runDueTasks(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  planDueTasks(state, run, now, out);
  if (isNothingDue(run, now)) return;
  keepConnected(run, now, out);
  checkClusterVersion(state, run, now, out);
  failLateRequests(state, run, now, out);
  retryReads(state, run, now, out);
  if (run.node.role === "leader") proposeExpiry(state, run, now, out);
  checkLeases(state, run, now, out);
  compactWhenDue(state, run, now, out);
  for (const [peer, deadline] of run.snapshotsSent) {
    if (deadline > now) continue;
    run.snapshotsSent.delete(peer);
    reportSnapshot(run.node, peer, "failed", out.facts);
  }
  const { transfer } = run;
  if (transfer !== null && transfer.deadline <= now) {
    run.transfer = null;
    reply(transfer.caller, v3Failure("Unknown", SERVER_ERROR.timeoutTransfer), true, out);
  }
}

/** Checks whether there is a leader, and sets the time of the next look at deadlines. */
export function planDueTasks(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  checkForLeader(state, run, now, out);
  run.nextDue = Math.min(now + EXPIRY_INTERVAL, run.leaderless.checkAt);
}

/** Whether none of the other tasks has anything to do, as mostly on an idle member. */
export function isNothingDue(run: Running, now: Micros): boolean {
  const { v2, lessor } = run.stores;
  return (
    now < run.linkHeartbeatAt &&
    now < run.versionCheckAt &&
    run.requests.size === 0 &&
    run.reads.current === null &&
    run.compactor === undefined &&
    run.snapshotsSent.size === 0 &&
    run.transfer === null &&
    run.revokes.length === 0 &&
    (!lessor.primary || lessor.expiries.length + lessor.checkpoints.length === 0) &&
    (run.node.role !== "leader" || !hasExpiringKeys(v2))
  );
}

/**
 * Checks every election timeout whether there is a leader. After `LEADERLESS_MAX` misses, streams that
 * require one end.
 */
function checkForLeader(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  const { leaderless } = run;
  const next = now + state.config.electionTicks * state.config.tick;
  // A time beyond the next one is from before the clock was set back.
  if (leaderless.checkAt > now && leaderless.checkAt <= next) return;
  leaderless.checkAt = next;
  leaderless.count = run.node.lead === 0 ? leaderless.count + 1 : 0;
  if (leaderless.count < LEADERLESS_MAX) return;
  endLeaderlessStreams(run, out);
  for (const caller of dropLeaseCalls(run, ({ requireLeader }) => requireLeader === true)) {
    reply(caller, NO_LEADER, true, out);
  }
}

function failLateRequests(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  const { config } = state;
  const before = run.requests.size;
  // The oldest request is not always due first, because the clock may have been set back.
  for (const [request, { caller, purpose, since, deadline, after }] of run.requests) {
    if (deadline > now) continue;
    run.requests.delete(request);
    if (caller !== null && after?.kind === "tell") {
      reply(caller, after.answer, true, out);
    } else if (caller !== null && purpose !== "v2" && isUnsent(run, request)) {
      // Without a leader the request was never proposed, so the client gets the error of Go's context, not
      // one of etcd's.
      const code = config.profile.contextErrorsUnknown ? "Unknown" : "DeadlineExceeded";
      reply(caller, v3Failure(code, "context deadline exceeded"), true, out);
    } else if (caller !== null) {
      const error = timeoutText(run, since, config.electionTicks * config.tick, now);
      failRequest(caller, purpose, error, out);
    } else if (purpose === "publish") {
      proposePublish(state, run, now, out);
    }
  }
  if (before === run.requests.size || run.unsent.length === 0) return;
  run.unsent = run.unsent.filter(({ data }) => run.requests.has(data.origin.request));
}

function isUnsent(run: Running, request: number): boolean {
  return run.unsent.some(({ data }) => data.origin.request === request);
}

/**
 * Proposes the member's name and client URLs, and again after each timeout until the cluster has applied
 * them.
 */
export function proposePublish(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  const { name, clientUrls } = state.config;
  const origin = newOrigin(run);
  const data = { kind: "publish", origin, member: run.memberId, name, clientUrls } as const;
  const own = state.config.publishesVersion ? { version: minorOf(state.config.version) } : {};
  proposeFor(state, run, null, "publish", { ...data, ...own }, now, out);
}

function proposeExpiry({ spared }: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  if (!hasExpiringKeys(run.stores.v2)) return;
  const data = { kind: "v2-sync", origin: newOrigin(run), cutoff: now } as const;
  submit(run, spared === undefined || spared.size === 0 ? data : { ...data, spared }, out);
}

/**
 * The error of a request that timed out. As etcd does, it blames a leader that was elected after the request
 * began, or a broken connection to the leader (for the leader: to a quorum).
 */
function timeoutText(run: Running, since: Micros, electionTimeout: Micros, now: Micros): string {
  const { electedAt } = run;
  if (electedAt !== null && since < electedAt && since > electedAt - 2 * electionTimeout) {
    return SERVER_ERROR.timeoutLeaderFail;
  }
  const { lead } = run.node;
  if (lead === 0) return SERVER_ERROR.timeout;
  const members = [...run.stores.membership.members.keys()].map(raftIdOf);
  const isConnected =
    lead === run.id
      ? connectedSince(run, members, since, now) > Math.floor(members.length / 2)
      : connectedSince(run, [lead], since, now) === 1;
  return isConnected ? SERVER_ERROR.timeout : SERVER_ERROR.timeoutConnectionLost;
}
