import { type Micros, SECOND, unreachable } from "../../../kernel/index.js";
import type { Progress, RaftId } from "../../raft/index.js";
import type { Caller, ClusterRequest, ClusterResult, Member, V3Failure } from "../api/index.js";
import type { ClientRequest, EtcdState, Running, V3Response } from "../server/index.js";
import {
  activeSince,
  adminRefusal,
  connectedSince,
  type EtcdOut,
  headerOf,
  newOrigin,
  proposeFor,
  reply,
  requestTimeout,
} from "../server/index.js";
import {
  listMembers,
  MEMBERSHIP_ERROR,
  type MemberChange,
  mayAddVoter,
  mayPromote,
  mayRemoveVoter,
  memberIdOf,
  raftIdOf,
} from "../storage/index.js";
import { queueRead } from "./reads.js";

/** Voters must have been connected this long before membership changes (etcd's HealthInterval). */
const HEALTH_INTERVAL: Micros = 5 * SECOND;

/** The part of the leader's log that a learner needs to be promoted. */
const LEARNER_READY = 0.9;

/** Serves a request of the Cluster service. */
export function serveCluster(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: ClusterRequest,
  now: Micros,
  out: EtcdOut,
): void {
  switch (request.op) {
    case "member-list":
      if (request.linearizable === true && state.config.profile.memberListLinearizable) {
        queueRead(run, { caller, request }, now, out);
      } else {
        answerMemberList(run, caller, out);
      }
      return;
    case "member-add": {
      const member = newMember(request.peerUrls, request.learner ?? false, now);
      const change = { change: "add", member } as const;
      propose(state, run, caller, change, addRefusal(state, run, member, now), now, out);
      return;
    }
    case "member-remove": {
      const change = { change: "remove", id: request.member } as const;
      propose(state, run, caller, change, removeRefusal(state, run, request.member, now), now, out);
      return;
    }
    case "member-update": {
      const { member: id, peerUrls } = request;
      const change = state.config.profile.updateUnmakesLearner
        ? ({ change: "update", id, peerUrls, learner: false } as const)
        : ({ change: "update", id, peerUrls } as const);
      propose(state, run, caller, change, null, now, out);
      return;
    }
    case "member-promote":
      promoteMember(state, run, caller, request.member, now, out);
      return;
    default:
      unreachable(request);
  }
}

/** Replies with the members that this member knows. */
export function answerMemberList(run: Running, caller: Caller, out: EtcdOut): void {
  reply(caller, clusterAnswer(run, "member-list", ""), true, out);
}

/** A reply with all members, and the one with this id. As in etcd, the header has no revision. */
export function clusterAnswer(run: Running, op: ClusterResult["op"], id: string): V3Response {
  const members = listMembers(run.stores.membership).map((member) => ({ ...member }));
  const member = members.find((each) => each.id === id) ?? null;
  return { ok: true, header: { ...headerOf(run), revision: 0 }, result: { op, members, member } };
}

/** Whether URLs are valid as the peer URLs of a new member. */
export function arePeerUrls(urls: readonly string[]): boolean {
  const isPeerUrl = (url: string): boolean =>
    /^(https?|unixs?):\/\/(\[[^\]/]*\]|[^:/?#[\]]*):[^:/?#]*([?#].*)?$/i.test(url.trim());
  return urls.length > 0 && urls.every(isPeerUrl);
}

function newMember(peerUrls: readonly string[], learner: boolean, now: Micros): Member {
  const urls = peerUrls.map((url) => url.trim()).sort();
  const id = memberIdOf(urls, "", Math.floor(now / SECOND));
  return { id, name: "", peerUrls: urls, clientUrls: [], learner };
}

function propose(
  state: EtcdState,
  run: Running,
  caller: Caller,
  change: MemberChange,
  refusal: V3Failure | null,
  now: Micros,
  out: EtcdOut,
): void {
  if (refusal !== null) {
    reply(caller, refusal, true, out);
    return;
  }
  const data = { kind: "member-change", origin: newOrigin(run), change } as const;
  proposeFor(state, run, caller, "v3", data, now, out);
}

function voterIds(run: Running): number[] {
  const voters = listMembers(run.stores.membership).filter((member) => !member.learner);
  return voters.map((member) => raftIdOf(member.id));
}

/** Strict reconfiguration: enough voters must have started, and been connected for `HEALTH_INTERVAL`. */
function addRefusal(
  { config }: EtcdState,
  run: Running,
  member: Member,
  now: Micros,
): V3Failure | null {
  if (!config.strictReconfigCheck) return null;
  if (!member.learner && !mayAddVoter(run.stores.membership)) {
    return MEMBERSHIP_ERROR.notEnoughStarted;
  }
  const voters = voterIds(run);
  const connected = connectedSince(run, voters, now - HEALTH_INTERVAL, now);
  const quorumAfter = Math.floor((voters.length + 1) / 2) + 1;
  const needed = config.profile.addNeedsAllVoters ? voters.length : quorumAfter;
  return voters.length === 1 || connected >= needed ? null : MEMBERSHIP_ERROR.unhealthy;
}

/** Strict reconfiguration: the connected voters that remain must be a quorum of those that remain. */
function removeRefusal(
  { config }: EtcdState,
  run: Running,
  id: string,
  now: Micros,
): V3Failure | null {
  const { membership } = run.stores;
  if (!config.strictReconfigCheck || membership.members.get(id)?.learner === true) return null;
  if (!mayRemoveVoter(membership, id)) return MEMBERSHIP_ERROR.notEnoughStarted;
  const raftId = raftIdOf(id);
  // A member that is down can be removed, because it is not part of the active quorum.
  if (raftId !== run.id && activeSince(run, raftId, now) === null) return null;
  const voters = voterIds(run);
  const remaining = connectedSince(run, voters, now - HEALTH_INTERVAL, now) - 1;
  const quorum = 1 + Math.floor((voters.length - 1) / 2);
  return remaining < quorum ? MEMBERSHIP_ERROR.unhealthy : null;
}

/** Promotes a learner. Only the leader knows its progress, so other members forward the request. */
function promoteMember(
  state: EtcdState,
  run: Running,
  caller: Caller,
  id: string,
  now: Micros,
  out: EtcdOut,
): void {
  if (run.node.role !== "leader") {
    forward(state, run, caller, { op: "member-promote", member: id }, now, out);
    return;
  }
  const isForwarded = caller.peer !== 0;
  // A forwarded request comes without the client's token.
  const refusal =
    (isForwarded ? adminRefusal(run.stores.auth, null) : null) ?? promoteRefusal(state, run, id);
  // The other member retries until its timeout, except after these refusals.
  const isFinal =
    refusal === MEMBERSHIP_ERROR.idNotFound || refusal === MEMBERSHIP_ERROR.learnerNotReady;
  if (isForwarded && refusal !== null && !isFinal) return;
  propose(state, run, caller, { change: "promote", id }, refusal, now, out);
}

function promoteRefusal({ config }: EtcdState, run: Running, id: string): V3Failure | null {
  const learner = findProgress(run, raftIdOf(id));
  if (learner === null && config.profile.promoteChecksMember) return MEMBERSHIP_ERROR.idNotFound;
  const own = findProgress(run, run.id);
  if (learner !== null && own !== null && learner.match < LEARNER_READY * own.match) {
    return MEMBERSHIP_ERROR.learnerNotReady;
  }
  const isReady = !config.strictReconfigCheck || mayPromote(run.stores.membership);
  return isReady ? null : MEMBERSHIP_ERROR.notEnoughStarted;
}

/** A peer's progress as the leader knows it; null if the leader does not replicate to it. */
function findProgress(run: Running, id: RaftId): Progress | null {
  return run.node.tracker.progress.find((peer) => peer.id === id) ?? null;
}

/** Forwards a request to the leader. Without a leader the client waits until the request times out. */
function forward(
  state: EtcdState,
  run: Running,
  caller: Caller,
  request: ClientRequest,
  now: Micros,
  out: EtcdOut,
): void {
  const id = newOrigin(run).request;
  const deadline = now + requestTimeout(state);
  run.requests.set(id, { caller, purpose: "v3", since: now, deadline });
  const to = run.node.lead;
  if (to === 0) return;
  out.effects.push({ kind: "send", to, message: { type: "forward", id, request }, sizeBytes: 256 });
}
