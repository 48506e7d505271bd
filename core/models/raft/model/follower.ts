import type { Message } from "../message.js";
import { lastIndexOf, lastPossibleMatch, termOf, writeEntries } from "./log.js";
import { setConfig } from "./membership.js";
import { type Model, send } from "./state.js";

/** Learns from the leader what is committed. */
export function receiveHeartbeat<D, S>(model: Model<D, S>, message: Message<D, S>): void {
  model.committed = Math.max(model.committed, message.commit);
  send(model, "MsgHeartbeatResp", message.from, { readPosition: message.readPosition });
}

/**
 * Receives entries of the leader (figure 2 of the Raft paper). They must follow an entry that both logs have. Only
 * entries in conflict are replaced, because an old append may arrive late, and only what the leader has sent is
 * acknowledged.
 */
export function receiveAppend<D, S>(model: Model<D, S>, message: Message<D, S>): void {
  const { from, index, logTerm, entries, commit } = message;
  if (index < model.committed) {
    send(model, "MsgAppResp", from, { index: model.committed });
    return;
  }
  if (termOf(model, index) !== logTerm) {
    const hint = lastPossibleMatch(model, Math.min(index, lastIndexOf(model)), logTerm);
    const refusal = { index, reject: true, rejectHint: hint.index, logTerm: hint.term };
    send(model, "MsgAppResp", from, refusal);
    return;
  }
  const news = entries.findIndex((entry) => termOf(model, entry.index) !== entry.term);
  if (news >= 0) writeEntries(model, entries.slice(news));
  const last = index + entries.length;
  model.committed = Math.max(model.committed, Math.min(commit, last));
  send(model, "MsgAppResp", from, { index: last });
}

/** Receives a snapshot. It replaces the log and the configuration, unless the log has everything in it. */
export function receiveSnapshot<D, S>(model: Model<D, S>, message: Message<D, S>): void {
  const { snapshot } = message;
  if (snapshot !== null && snapshot.index > model.committed) {
    const { index, term, confState } = snapshot;
    const { voters, votersOutgoing, learners } = confState;
    if ([...voters, ...votersOutgoing, ...learners].includes(model.id)) {
      if (termOf(model, index) !== term) {
        model.base = { index, term };
        model.entries = [];
        model.written = index;
        model.writing = index;
        model.restored = snapshot;
        model.isRestoreWriting = false;
        model.peers.clear();
        setConfig(model, confState);
      }
      model.committed = index;
    }
  }
  // Without a restored snapshot, the commit index is what both logs have.
  send(model, "MsgAppResp", message.from, { index: model.committed });
}
