import type { Machine, Micros } from "../../kernel/index.js";
import { unreachable } from "../../kernel/index.js";
import {
  type RaftId,
  RaftPanic,
  reportSnapshot,
  reportUnreachable,
  step,
  tick,
} from "../raft/index.js";
import type { Caller } from "./api/index.js";
import { isDue, runDueTasks } from "./due.js";
import { ApplyPanic } from "./mvcc/index.js";
import { diskSynced, pump } from "./ready.js";
import {
  cancelRequest,
  isLeaseCall,
  peerLost,
  receiveLeaseReply,
  resumeForwardedCalls,
  resumeLocalCalls,
  resumeRequests,
  serveRequest,
} from "./rpc/index.js";
import type {
  EtcdConfig,
  EtcdEffect,
  EtcdFact,
  EtcdStimulus,
  PeerMessage,
} from "./server/index.js";
import {
  createEtcdState,
  type EtcdOut,
  type EtcdState,
  type HeldStimulus,
  type Running,
  recordContact,
  reply,
  saveCrashEffects,
} from "./server/index.js";
import { startMember, TICK_TIMER } from "./start.js";
import { beginStop, closeLinks, continueStop, isDrained, STOP_TIMER } from "./stop.js";
import { loseUnsynced, sync } from "./storage/index.js";
import {
  armWatches,
  NO_LEADER,
  receiveWatchMessage,
  runWatchTimer,
  setStreamBlocked,
  WATCH_TIMER,
} from "./watch/index.js";

/**
 * One etcd process and its disk: raft, the v2 and v3 stores, leases, watches and membership. The process is
 * down until a `start`; a `crash` loses what the disk had not synced.
 */
export const etcd: Machine<EtcdConfig, EtcdState, EtcdStimulus, EtcdFact, EtcdEffect> = {
  name: "etcd",
  create: createEtcdState,
  step(state, stimulus, now, out) {
    try {
      receive(state, stimulus, now, out);
    } catch (error) {
      endInPanic(state, error, out);
    }
  },
};

/** A Go panic ends the process; what it has written stays written. Any other error is thrown again. */
export function endInPanic(state: EtcdState, error: unknown, out: EtcdOut): void {
  if (!(error instanceof RaftPanic || error instanceof ApplyPanic)) throw error;
  end(state, error.message, out, { panic: true });
  out.effects.push({ kind: "exit", code: 2, reason: error.message });
}

function receive(state: EtcdState, stimulus: EtcdStimulus, now: Micros, out: EtcdOut): void {
  const { run } = state;
  if (run === null) {
    if (stimulus.kind === "start") {
      const started = startMember(state, now, out);
      if (started !== null) pump(state, started, now, out);
    }
    return;
  }
  switch (stimulus.kind) {
    case "timer":
      if (stimulus.timer === TICK_TIMER) {
        onTick(state, run, now, out);
        return;
      }
      if (stimulus.timer === WATCH_TIMER) runWatchTimer(run, now, out);
      if (stimulus.timer === STOP_TIMER && run.stopping !== undefined) {
        if (!continueStop(state, run, run.stopping, now, out)) break;
        finishStop(state, run, out);
        return;
      }
      break;
    case "peer-message":
      onPeerMessage(state, run, stimulus.from, stimulus.message, now, out);
      return;
    case "disk-synced":
      diskSynced(state, run, stimulus.token, now, out);
      break;
    case "client-request":
    case "client-message":
    case "client-flow":
      if (run.ready) serveClient(state, run, stimulus, now, out);
      else run.held.push(stimulus);
      break;
    case "client-cancel":
      cancelRequest(run, stimulus.id);
      return;
    case "peer-unreachable":
      losePeer(run, stimulus.peer, now, out);
      break;
    case "terminate":
      if (!beginStop(state, run, now, out)) break;
      finishStop(state, run, out);
      return;
    case "stop":
      end(state, "stopped", out);
      return;
    case "crash":
      loseUnsynced(state.disk, stimulus.surviving);
      saveCrashEffects(state, run);
      state.run = null;
      out.facts.push({ kind: "etcd.stopped", reason: "crashed" });
      return;
    case "start":
      return;
    default:
      unreachable(stimulus);
  }
  settle(state, run, now, out);
}

const REFUSED = { ok: false, unreachable: "refused" } as const;

function serveClient(
  state: EtcdState,
  run: Running,
  stimulus: HeldStimulus,
  now: Micros,
  out: EtcdOut,
): void {
  switch (stimulus.kind) {
    case "client-request": {
      const { id, from: client, token = "", requireLeader = false } = stimulus;
      const caller: Caller = { id, client, peer: 0, token, requireLeader };
      if (run.stopping !== undefined) reply(caller, REFUSED, true, out);
      else if (requireLeader && run.node.lead === 0) reply(caller, NO_LEADER, true, out);
      else serveRequest(state, run, caller, stimulus.request, now, out);
      return;
    }
    case "client-message":
      receiveWatchMessage(run, stimulus.id, stimulus.message, now, out);
      return;
    case "client-flow":
      setStreamBlocked(run, stimulus.id, stimulus.blocked, now, out);
      return;
    default:
      unreachable(stimulus);
  }
}

/** Runs ten times a second on every member, so it looks at deadlines only when one has passed. */
function onTick(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  out.effects.push(run.tickTimer);
  tick(run.node, out.facts);
  resumeForwardedCalls(state, run, now, out);
  if (isDue(run, now)) {
    runDueTasks(state, run, now, out);
    if (run.stopsAt !== null && run.stopsAt <= now) {
      const reason = "the member has been permanently removed from the cluster";
      end(state, reason, out);
      out.effects.push({ kind: "exit", code: 0, reason });
      return;
    }
  }
  settle(state, run, now, out);
}

function onPeerMessage(
  state: EtcdState,
  run: Running,
  from: number,
  message: PeerMessage,
  now: Micros,
  out: EtcdOut,
): void {
  if (run.removed.size > 0 && run.removed.has(from)) {
    if (message.type === "link-closed") return;
    const note = { type: "member-removed" } as const;
    out.effects.push({ kind: "send", to: from, message: note, sizeBytes: 64 });
    return;
  }
  recordContact(run, from, now);
  switch (message.type) {
    case "link-heartbeat":
      return;
    case "link-closed":
      losePeer(run, from, now, out);
      break;
    case "other-cluster":
      refuseCluster(run, from, message.cluster, out);
      return;
    case "snapshot-received":
      if (run.snapshotsSent.delete(from)) reportSnapshot(run.node, from, "finished", out.facts);
      break;
    case "member-removed":
      run.stopsAt ??= now;
      run.nextDue = Math.min(run.nextDue, run.stopsAt);
      return;
    case "forward": {
      const caller: Caller = { id: message.id, client: "", peer: from, token: "" };
      // A member that is no longer the leader ignores most forwarded requests; the other member sends them
      // again.
      if (run.node.role === "leader" || isLeaseCall(message.request))
        serveRequest(state, run, caller, message.request, now, out);
      break;
    }
    case "forwarded": {
      if (receiveLeaseReply(run, message.id, message.reply, now, out)) return;
      const pending = run.requests.get(message.id);
      run.requests.delete(message.id);
      if (pending?.caller) reply(pending.caller, message.reply, true, out);
      return;
    }
    default:
      if (message.type === "MsgApp") run.stats.appendsReceived++;
      step(run.node, message, out.facts);
      if (message.type === "MsgSnap") {
        const note = { type: "snapshot-received" } as const;
        out.effects.push({ kind: "send", to: from, message: note, sizeBytes: 64 });
      }
  }
  settle(state, run, now, out);
}

/** Lets raft make progress, then serves the requests that waited for the member to be ready. */
export function settle(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  advance(state, run, now, out);
  while (resumeRequests(state, run, now, out)) advance(state, run, now, out);
  if (run.stopping?.successor === 0 && isDrained(run)) {
    if (continueStop(state, run, run.stopping, now, out)) finishStop(state, run, out);
    else advance(state, run, now, out);
    return;
  }
  if (!run.published || run.ready) return;
  run.ready = true;
  out.facts.push({ kind: "etcd.ready" });
  const { held } = run;
  run.held = [];
  for (const stimulus of held) serveClient(state, run, stimulus, now, out);
  advance(state, run, now, out);
}

function advance(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  pump(state, run, now, out);
  if (run.leaseCalls.own.size > 0) {
    resumeLocalCalls(state, run, now, out);
    pump(state, run, now, out);
  }
  armWatches(run, now, out);
}

function losePeer(run: Running, peer: RaftId, now: Micros, out: EtcdOut): void {
  run.connections.delete(peer);
  const known = run.stats.peers.get(peer);
  if (known !== undefined) known.failed++;
  reportUnreachable(run.node, peer, out.facts);
  peerLost(run, peer, now);
}

function refuseCluster(run: Running, peer: RaftId, cluster: string, out: EtcdOut): void {
  run.connections.delete(peer);
  if (run.otherClusters?.includes(cluster) === true) return;
  run.otherClusters = [...(run.otherClusters ?? []), cluster];
  out.facts.push({ kind: "etcd.cluster-mismatch", cluster, own: run.clusterId });
}

function finishStop(state: EtcdState, run: Running, out: EtcdOut): void {
  closeLinks(run, out);
  end(state, "stopped", out);
  out.effects.push({ kind: "exit", code: 0, reason: "stopped", signal: "SIGTERM" });
}

/** Ends the process in good order: its writes reach the disk, its connections close without a reply. */
function end(
  state: EtcdState,
  reason: string,
  out: EtcdOut,
  how: { readonly panic?: true } = {},
): void {
  const { run } = state;
  sync(state.disk, state.disk.written);
  if (state.run !== null) saveCrashEffects(state, state.run);
  state.run = null;
  out.effects.push({ kind: "cancel-timer", timer: TICK_TIMER });
  if (run !== null && run.watches.timerAt !== null) {
    out.effects.push({ kind: "cancel-timer", timer: WATCH_TIMER });
  }
  if (run?.stopping !== undefined) out.effects.push({ kind: "cancel-timer", timer: STOP_TIMER });
  out.facts.push({ kind: "etcd.stopped", reason, ...how });
}
