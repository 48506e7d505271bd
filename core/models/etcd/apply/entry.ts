import { hashWord, type Micros } from "../../../kernel/index.js";
import { applyConfChange, type ConfChange, type Entry, type LogIndex } from "../../raft/index.js";
import type { Caller, V3Failure, V3Write } from "../api/index.js";
import { promoteLessor } from "../lease/index.js";
import type { Row } from "../mvcc/index.js";
import { applyKv, compactMvcc, KV_ERROR, rowsSince, withoutRanges } from "../mvcc/index.js";
import type { EtcdState, Running, V3Result } from "../server/index.js";
import {
  type EtcdOut,
  leaseSettings,
  removePending,
  replayCrashEffects,
  reply,
  v2Answer,
} from "../server/index.js";
import type { LogData, Origin } from "../storage/index.js";
import {
  addRows,
  applyMemberChange,
  compactRows,
  type MemberChange,
  publishAttributes,
  raftIdOf,
  refusalOf,
} from "../storage/index.js";
import type { V2Notice } from "../v2store/index.js";
import { applyV2Command, countHiddenChanges, spareKeys, v2Expire } from "../v2store/index.js";
import { notifyWatches } from "../watch/index.js";
import { applyAdmin, type EntryPlace } from "./admin.js";
import { clusterAnswer } from "./cluster.js";
import { answerDowngrade, setClusterVersion } from "./downgrade.js";
import { applyLease } from "./lease.js";
import { continueRevokes, expiryFact } from "./lease-expiry.js";
import { answerV3, applyChecked } from "./v3.js";

/** A removed member stops after ten heartbeats, so that it can still tell others of the change. */
const REMOVED_STOP_TICKS = 10;

/**
 * Applies one committed entry to the stores, and replies if the request came from a client of this member.
 */
export function applyEntry(
  state: EtcdState,
  run: Running,
  entry: Entry<LogData>,
  now: Micros,
  out: EtcdOut,
): void {
  recordApplied(run, entry);
  applyContent(state, run, entry, now, out);
  if (state.disk.durable.crashEffects.length > 0) replayCrashEffects(state, run, entry.index);
}

function applyContent(
  state: EtcdState,
  run: Running,
  entry: Entry<LogData>,
  now: Micros,
  out: EtcdOut,
): void {
  if (entry.type === "EntryNormal") {
    if (entry.data === null) beginTerm(state, run, now, out);
    else applyData(state, run, entry.data, entry.index, now, out);
    return;
  }
  if (entry.type === "EntryConfChange") {
    applyMembership(state, run, entry.data, entry.index > run.replayUntil, now, out);
    return;
  }
  // etcd 3.4 proposes no joint changes, but one found in a log still takes effect in raft.
  if (entry.data !== null) applyConfChange(run.node, entry.data, out.facts);
}

function recordApplied(run: Running, entry: Entry<LogData>): void {
  const { applied } = run.stores;
  const hash = { x: applied.hashX, y: applied.hashY };
  hashWord(hash, entry.index);
  hashWord(hash, entry.term);
  const origin = originOf(entry);
  if (origin !== null) {
    hashWord(hash, origin.member | 0);
    hashWord(hash, origin.request | 0);
    hashWord(hash, Math.floor(origin.request / 0x1_0000_0000));
  }
  applied.index = entry.index;
  applied.term = entry.term;
  applied.hashX = hash.x;
  applied.hashY = hash.y;
}

function originOf(entry: Entry<LogData>): Origin | null {
  if (entry.type === "EntryNormal") return entry.data?.origin ?? null;
  return entry.data?.context?.origin ?? null;
}

/**
 * Applies the empty entry of a new leader. All earlier entries are applied now, so the leader's duties begin.
 */
function beginTerm(state: EtcdState, run: Running, now: Micros, out: EtcdOut): void {
  if (run.node.role !== "leader") return;
  const electionTimeout = state.config.electionTicks * state.config.tick;
  promoteLessor(run.stores.lessor, electionTimeout, leaseSettings(state.config), now);
  setClusterVersion(state, run, now, out);
}

/** Applies what a client or a member has proposed. */
export function applyData(
  state: EtcdState,
  run: Running,
  data: LogData,
  index: LogIndex,
  now: Micros,
  out: EtcdOut,
): void {
  const { stores } = run;
  switch (data.kind) {
    case "v2": {
      const caller = settle(run, data.origin);
      // Every member applies a quorum read, but only one has to answer it.
      if (caller === null && data.command.op === "get") return;
      const notices: V2Notice[] = [];
      const response = applyV2Command(stores.v2, data.command, now, notices);
      notifyV2Watchers(run, notices, out);
      if (caller !== null) reply(caller, v2Answer(run, response), true, out);
      return;
    }
    case "v2-sync": {
      const notices: V2Notice[] = [];
      spareKeys(stores.v2.expiry, stores.v2.root, data.cutoff, data.spared);
      v2Expire(stores.v2, data.cutoff, now, notices);
      notifyV2Watchers(run, notices, out);
      return;
    }
    case "v3": {
      const place = { index, isNews: index > run.replayUntil, now };
      const ownData = { ...data, write: writeToApply(state, run, data, place.isNews) };
      const expiry = place.isNews ? expiryFact(run, data) : null;
      const result = applyChecked(state, run, ownData, now, (write) =>
        applyV3(state, run, write, place, out),
      );
      if (expiry !== null && "op" in result) out.facts.push(expiry);
      answerV3(state, run, data, result, place.isNews, now, out);
      if (data.write.op === "lease-revoke") continueRevokes(state, run, now, out);
      return;
    }
    case "publish": {
      const { member, name, clientUrls } = data;
      if (publishAttributes(stores.membership, member, name, clientUrls, data.version)) {
        countHiddenChanges(stores.v2, 1);
      }
      settle(run, data.origin);
      return;
    }
    case "cluster-version":
      stores.clusterVersion = data.version;
      countHiddenChanges(stores.v2, 1);
      settle(run, data.origin);
      return;
    case "downgrade": {
      stores.downgradeTarget = data.target;
      const caller = settle(run, data.origin);
      if (caller !== null) answerDowngrade(run, caller, out);
      return;
    }
    case "member-change":
    case "read":
      return;
  }
}

/**
 * The write as this member applies it. Members that don't reply to the client skip the range operations of a
 * transaction, and so the errors that these would cause.
 */
function writeToApply(
  state: EtcdState,
  run: Running,
  { origin, write }: Extract<LogData, { readonly kind: "v3" }>,
  isNews: boolean,
): V3Write {
  if (write.op !== "kv-txn" || !state.config.profile.stripsRanges) return write;
  // Replayed entries were answered before the restart.
  const replies = origin.member === run.id && (!isNews || run.requests.has(origin.request));
  return replies ? write : withoutRanges(write);
}

/** Removes a pending request of this member; returns its caller. */
function settle(run: Running, origin: Origin): Caller | null {
  const pending = removePending(run, origin);
  if (pending?.purpose === "publish") run.published = true;
  return pending?.caller ?? null;
}

/** Sends events to the clients that wait for them. */
export function notifyV2Watchers(run: Running, notices: readonly V2Notice[], out: EtcdOut): void {
  for (const { id, response, last } of notices) {
    const caller = run.watching.get(id);
    if (caller === undefined) continue;
    if (last) run.watching.delete(id);
    reply(caller, v2Answer(run, response), last, out);
  }
}

function applyV3(
  state: EtcdState,
  run: Running,
  write: V3Write,
  place: EntryPlace,
  out: EtcdOut,
): V3Result | V3Failure {
  const { now } = place;
  const { mvcc, lessor, backend } = run.stores;
  const changed = {
    push: (rows: readonly Row[]): void => {
      addRows(backend, rows, now);
      notifyWatches(run, rows, out);
    },
  };
  switch (write.op) {
    case "kv-put":
    case "kv-delete-range":
    case "kv-txn":
      return applyKv(mvcc, lessor, state.config.profile, write, changed);
    case "kv-compact": {
      const refusal = compactMvcc(mvcc, write.revision, state.config.profile);
      if (refusal !== null) return KV_ERROR[refusal];
      compactRows(backend, rowsSince(mvcc, 0), now);
      return { op: "kv-compact" };
    }
    case "lease-grant":
    case "lease-revoke":
    case "lease-checkpoint":
      return applyLease(state, run, write, place.isNews, now, changed);
    default:
      return applyAdmin(run, state.config, write, place);
  }
}

/** Applies a membership change. One that is no longer valid changes nothing, in raft neither. */
function applyMembership(
  state: EtcdState,
  run: Running,
  change: ConfChange<LogData>,
  isNews: boolean,
  now: Micros,
  out: EtcdOut,
): void {
  const context = change.context;
  if (context?.kind !== "member-change" || change.version !== 1) {
    applyConfChange(run.node, change, out.facts);
    return;
  }
  const { membership, v2 } = run.stores;
  const wanted = context.change;
  const refusal = refusalOf(membership, wanted, state.config.learnersMax);
  applyConfChange(run.node, refusal === null ? change : { ...change, nodeId: 0 }, out.facts);
  if (refusal === null) {
    countHiddenChanges(v2, applyMemberChange(membership, wanted));
    if (wanted.change === "remove") removeMember(state, run, wanted.id, now);
    if (isNews) reportMemberChange(wanted, out);
  }
  const caller = settle(run, context.origin);
  if (caller === null) return;
  const id = wanted.change === "add" ? wanted.member.id : wanted.id;
  // A member that forwarded a promotion does not know this error, and retries until its timeout.
  const isFinal = wanted.change !== "promote" || !membership.removed.has(id);
  if (caller.peer !== 0 && !isFinal) return;
  const answer = refusal ?? clusterAnswer(run, OP_OF_CHANGE[wanted.change], id);
  reply(caller, answer, true, out);
}

const OP_OF_CHANGE = {
  add: "member-add",
  promote: "member-promote",
  remove: "member-remove",
  update: "member-update",
} as const satisfies Record<MemberChange["change"], string>;

function removeMember(state: EtcdState, run: Running, id: string, now: Micros): void {
  const raftId = raftIdOf(id);
  run.removed.add(raftId);
  run.connections.delete(raftId);
  if (raftId !== run.id || run.stopsAt !== null) return;
  run.stopsAt = now + REMOVED_STOP_TICKS * state.config.tick;
}

function reportMemberChange(change: MemberChange, out: EtcdOut): void {
  switch (change.change) {
    case "add": {
      const { id, peerUrls, learner } = change.member;
      out.facts.push({
        kind: "etcd.member-added",
        member: id,
        peerUrls: [...peerUrls],
        learner,
      });
      return;
    }
    case "remove":
      out.facts.push({ kind: "etcd.member-removed", member: change.id });
      return;
    case "promote":
      out.facts.push({ kind: "etcd.member-promoted", member: change.id });
      return;
    case "update":
      return;
  }
}
