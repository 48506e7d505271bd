import type { Sink } from "../../kernel/index.js";
import { type ConfChange, changesOf } from "./conf-change.js";
import type { Entry } from "./entry.js";
import type { RaftFact } from "./facts.js";
import { lastIndex } from "./log.js";
import type { Message } from "./message.js";
import type { RawNode } from "./node.js";
import type {
  TraceChange,
  TraceEvent,
  TraceEventName,
  TraceMessage,
  TraceProperties,
} from "./trace-event.js";
import { findProgress } from "./tracker.js";
import type { RaftId, Role } from "./types.js";

/** Emits an event. Callers check `config.trace` first, which is cheaper than a call. */
export function trace<D, S>(
  node: RawNode<D, S>,
  name: TraceEventName,
  facts: Sink<RaftFact>,
  message: Message<D, S> | null = null,
  properties: TraceProperties | null = null,
): void {
  const { incoming, outgoing } = node.tracker.config;
  const event: TraceEvent = {
    name,
    id: node.id,
    term: node.term,
    vote: node.vote,
    commit: node.log.committed,
    role: node.role,
    lastIndex: lastIndex(node.log),
    incoming: [...incoming],
    outgoing: [...outgoing],
    message: message === null ? null : traceMessage(message),
    properties,
  };
  facts.push({ kind: "raft.trace", event });
}

function traceMessage<D, S>(message: Message<D, S>): TraceMessage {
  const { type, term, from, to, commit, vote, reject, rejectHint, snapshot } = message;
  const isSnapshot = type === "MsgSnap";
  return {
    type,
    term,
    from,
    to,
    entries: isSnapshot ? (snapshot?.index ?? 0) : message.entries.length,
    logTerm: isSnapshot ? 0 : message.logTerm,
    index: isSnapshot ? 0 : message.index,
    commit,
    vote,
    reject,
    rejectHint,
  };
}

/** Traces a message that was queued. */
export function traceSend<D, S>(
  node: RawNode<D, S>,
  message: Message<D, S>,
  facts: Sink<RaftFact>,
): void {
  switch (message.type) {
    case "MsgApp": {
      // The sender's own progress, as in etcd; the specification does not use it.
      const own = findProgress(node.tracker, message.from);
      const at: TraceProperties | null =
        own === undefined ? null : { kind: "progress", match: own.match, next: own.next };
      trace(node, "SendAppendEntriesRequest", facts, message, at);
      return;
    }
    case "MsgHeartbeat":
    case "MsgSnap":
      trace(node, "SendAppendEntriesRequest", facts, message);
      return;
    case "MsgAppResp":
    case "MsgHeartbeatResp":
      trace(node, "SendAppendEntriesResponse", facts, message);
      return;
    case "MsgVote":
      trace(node, "SendRequestVoteRequest", facts, message);
      return;
    case "MsgVoteResp":
      trace(node, "SendRequestVoteResponse", facts, message);
      return;
    default:
  }
}

/** Traces a message before the member handles it. */
export function traceReceive<D, S>(
  node: RawNode<D, S>,
  message: Message<D, S>,
  facts: Sink<RaftFact>,
): void {
  switch (message.type) {
    case "MsgApp":
    case "MsgHeartbeat":
    case "MsgSnap":
      trace(node, "ReceiveAppendEntriesRequest", facts, message);
      return;
    case "MsgAppResp":
    case "MsgHeartbeatResp":
      trace(node, "ReceiveAppendEntriesResponse", facts, message);
      return;
    case "MsgVote":
      trace(node, "ReceiveRequestVoteRequest", facts, message);
      return;
    case "MsgVoteResp":
      trace(node, "ReceiveRequestVoteResponse", facts, message);
      return;
    default:
  }
}

/** Traces entries before a leader appends them, except for conf changes. */
export function traceReplicate<D, S>(
  node: RawNode<D, S>,
  entries: readonly Entry<D>[],
  facts: Sink<RaftFact>,
): void {
  for (const entry of entries) {
    if (entry.type === "EntryNormal") trace(node, "Replicate", facts);
  }
}

/** Traces a conf change that a leader has appended, unless it changes nothing. */
export function traceChangeConf<D, S>(
  node: RawNode<D, S>,
  change: ConfChange<D>,
  facts: Sink<RaftFact>,
): void {
  const changes: TraceChange[] = [];
  for (const { type, nodeId } of changesOf(change)) {
    switch (type) {
      case "add-node":
        changes.push({ nodeId, action: "AddNewServer" });
        break;
      case "remove-node":
        changes.push({ nodeId, action: "RemoveServer" });
        break;
      case "add-learner-node":
        changes.push({ nodeId, action: "AddLearner" });
        break;
      case "update-node":
        break;
    }
  }
  if (changes.length > 0) trace(node, "ChangeConf", facts, null, { kind: "proposed", changes });
}

/** Traces a configuration before it is applied. */
export function traceApplyConfChange<D, S>(
  node: RawNode<D, S>,
  voters: readonly RaftId[],
  facts: Sink<RaftFact>,
): void {
  trace(node, "ApplyConfChange", facts, null, { kind: "applied", voters: [...voters] });
}

const ROLE_NAMES: Readonly<Record<Role, string>> = {
  follower: "StateFollower",
  candidate: "StateCandidate",
  leader: "StateLeader",
  "pre-candidate": "StatePreCandidate",
};

/** The JSON of an event, as state_trace.go encodes it. */
export function traceJson(event: TraceEvent): string {
  const { message, properties } = event;
  return JSON.stringify({
    name: event.name,
    nid: String(event.id),
    state: { term: event.term, vote: String(event.vote), commit: event.commit },
    role: ROLE_NAMES[event.role],
    log: event.lastIndex,
    conf: [event.incoming.map(String), event.outgoing.map(String)],
    ...(message === null ? {} : { msg: messageJson(message) }),
    ...(properties === null ? {} : { prop: propertiesJson(properties) }),
  });
}

function messageJson(message: TraceMessage) {
  const { type, term, from, to, entries, logTerm, index, commit, vote, reject, rejectHint } =
    message;
  return {
    type,
    term,
    from: String(from),
    to: String(to),
    entries,
    logTerm,
    index,
    commit,
    vote: String(vote),
    reject,
    rejectHint,
  };
}

/** Go omits empty lists. */
function propertiesJson(properties: TraceProperties) {
  switch (properties.kind) {
    case "progress":
      return { match: properties.match, next: properties.next };
    case "proposed": {
      const changes = properties.changes.map(({ nodeId, action }) => {
        return { nid: String(nodeId), action };
      });
      return { cc: { changes } };
    }
    case "applied": {
      const newconf = properties.voters.map(String);
      return { cc: newconf.length === 0 ? {} : { newconf } };
    }
  }
}
