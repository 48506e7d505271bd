import { confChangeEntry } from "../entry.js";
import type { StepError } from "../errors.js";
import type { Message } from "../message.js";
import {
  answerVoteRequest,
  checkQuorum,
  countVote,
  follow,
  maybeCampaign,
  mayLead,
} from "./elections.js";
import { receiveAppend, receiveHeartbeat, receiveSnapshot } from "./follower.js";
import {
  receiveAcknowledgement,
  receiveHeartbeatAnswer,
  receiveProposal,
  receiveRefusal,
  receiveSnapshotStatus,
  receiveTransfer,
} from "./leader.js";
import { lastIndexOf, termOf } from "./log.js";
import { contextOf, receiveRead } from "./reads.js";
import { probe, sendHeartbeats } from "./replication.js";
import { type Model, send } from "./state.js";

/** The clock of the member advances by one tick. */
export function tickModel<D, S>(model: Model<D, S>): void {
  const { electionTick, heartbeatTick, checkQuorum: checksQuorum } = model.settings;
  model.ticks++;
  if (model.role !== "leader") {
    if (model.ticks < model.timeout || !mayLead(model)) return;
    model.ticks = 0;
    maybeCampaign(model, false);
    return;
  }
  model.ticksSinceHeartbeat++;
  if (model.ticks >= electionTick) {
    model.ticks = 0;
    if (checksQuorum) checkQuorum(model);
    model.transferee = 0;
  }
  if (!leads(model) || model.ticksSinceHeartbeat < heartbeatTick) return;
  model.ticksSinceHeartbeat = 0;
  sendHeartbeats(model);
}

function leads<D, S>({ role }: Model<D, S>): boolean {
  return role === "leader";
}

/** The member receives a message, from another member or from its own application. */
export function stepModel<D, S>(model: Model<D, S>, message: Message<D, S>): StepError | null {
  const { type, from, term } = message;
  if (term > model.term) {
    if (isVoteRequest(message) && hasLease(model) && !message.campaignTransfer) return null;
    // A pre-vote is about a term that may never begin.
    const isAboutFuture = type === "MsgPreVote" || (type === "MsgPreVoteResp" && !message.reject);
    if (!isAboutFuture) follow(model, term, isFromLeader(message) ? from : 0);
  } else if (term !== 0 && term < model.term) {
    answerOldTerm(model, message);
    return null;
  }
  if (type === "MsgHup") maybeCampaign(model, false);
  else if (isVoteRequest(message)) answerVoteRequest(model, message);
  else if (model.role === "leader") return stepLeader(model, message);
  else return stepOther(model, message);
  return null;
}

function isVoteRequest<D, S>({ type }: Message<D, S>): boolean {
  return type === "MsgVote" || type === "MsgPreVote";
}

function isFromLeader<D, S>({ type }: Message<D, S>): boolean {
  return type === "MsgApp" || type === "MsgHeartbeat" || type === "MsgSnap";
}

/** Whether the member has heard from its leader within the shortest election timeout, so that it helps nobody else. */
function hasLease<D, S>({ settings, lead, ticks }: Model<D, S>): boolean {
  return settings.checkQuorum && lead !== 0 && ticks < settings.electionTick;
}

/** A sender of an earlier term learns of the new one if it would otherwise go on in vain. */
function answerOldTerm<D, S>(model: Model<D, S>, { type, from }: Message<D, S>): void {
  const { checkQuorum: leases, preVote } = model.settings;
  if ((type === "MsgHeartbeat" || type === "MsgApp") && (leases || preVote)) {
    send(model, "MsgAppResp", from);
  } else if (type === "MsgPreVote") {
    send(model, "MsgPreVoteResp", from, { reject: true });
  }
}

function stepLeader<D, S>(model: Model<D, S>, message: Message<D, S>): StepError | null {
  const { type, from } = message;
  if (type === "MsgProp") return receiveProposal(model, message.entries);
  if (type === "MsgReadIndex") receiveRead(model, message);
  const peer = model.peers.get(from);
  if (peer === undefined) return null;
  if (type === "MsgAppResp" && message.reject) receiveRefusal(model, peer, message);
  else if (type === "MsgAppResp") receiveAcknowledgement(model, peer, message);
  else if (type === "MsgHeartbeatResp") receiveHeartbeatAnswer(model, peer, message);
  else if (type === "MsgSnapStatus") receiveSnapshotStatus(peer, message.reject);
  else if (type === "MsgUnreachable" && peer.state === "replicate") probe(peer);
  else if (type === "MsgTransferLeader") receiveTransfer(model, from);
  return null;
}

/** A follower or candidate receives a message of its term, or a request of its application. */
function stepOther<D, S>(model: Model<D, S>, message: Message<D, S>): StepError | null {
  const { type, from } = message;
  if (isFromLeader(message)) {
    if (model.role !== "follower") follow(model, model.term, from);
    model.lead = from;
    model.ticks = 0;
  }
  const forwards = model.role === "follower" && model.lead !== 0;
  switch (type) {
    case "MsgApp":
      receiveAppend(model, message);
      return null;
    case "MsgHeartbeat":
      receiveHeartbeat(model, message);
      return null;
    case "MsgSnap":
      receiveSnapshot(model, message);
      return null;
    case "MsgVoteResp":
      if (model.role === "candidate") countVote(model, message);
      return null;
    case "MsgPreVoteResp":
      if (model.role === "pre-candidate") countVote(model, message);
      return null;
    case "MsgTimeoutNow":
      if (model.role === "follower") maybeCampaign(model, true);
      return null;
    case "MsgProp":
      if (!forwards) return "proposal-dropped";
      forward(model, message);
      return null;
    case "MsgReadIndex":
    case "MsgTransferLeader":
      if (forwards) forward(model, message);
      return null;
    case "MsgReadIndexResp":
      if (model.role === "follower" && message.entries.length === 1) {
        model.answers.push({ index: message.index, context: contextOf(message) });
      }
      return null;
    default:
      return null;
  }
}

/** Passes a request on to the leader. */
function forward<D, S>(model: Model<D, S>, message: Message<D, S>): void {
  const { type, entries } = message;
  send(model, type, model.lead, { entries, from: message.from === 0 ? model.id : message.from });
}

/** The work of the last `Ready` is complete: what it wrote is on disk, and what it committed is applied. */
export function completeWork<D, S>(model: Model<D, S>): void {
  const { afterwards } = model;
  if (afterwards === null) return;
  model.afterwards = null;
  for (const message of afterwards.own) stepModel(model, message);
  const { written, restored, applied } = afterwards;
  // A later term may have replaced the entries in the meantime.
  if (written !== null && written.during === model.term && written.index > model.written) {
    if (termOf(model, written.index) === written.term) model.written = written.index;
    model.writing = Math.max(model.writing, model.written);
  }
  if (restored !== null && model.restored?.index === restored) model.restored = null;
  for (const index of [restored, applied]) if (index !== null) setApplied(model, index);
}

/** A leader leaves a joint configuration by itself if it was asked to. */
function setApplied<D, S>(model: Model<D, S>, index: number): void {
  model.applied = Math.max(model.applied, index);
  const { config, applied, changeUpTo, role } = model;
  if (config.autoLeave && applied >= changeUpTo && role === "leader") {
    receiveProposal(model, [confChangeEntry<D>(null)]);
  }
}

/** Whether the member has anything to write, send, apply or report. */
export function hasWork<D, S>(model: Model<D, S>): boolean {
  const { reported } = model;
  return (
    model.outbox.length + model.promises.length + model.answers.length > 0 ||
    reported.lead !== model.lead ||
    reported.role !== model.role ||
    reported.term !== model.term ||
    reported.vote !== model.vote ||
    reported.commit !== model.committed ||
    model.writing < lastIndexOf(model) ||
    (model.restored !== null ? !model.isRestoreWriting : model.applied < model.committed)
  );
}
