import type { Message } from "../message.js";
import type { LogIndex } from "../types.js";
import { termOf } from "./log.js";
import { reachedByQuorum } from "./quorum.js";
import { sendHeartbeats } from "./replication.js";
import { type Model, send } from "./state.js";

/** The value that identifies a read. */
export function contextOf<D, S>({ entries }: Message<D, S>): D | null {
  const entry = entries[0];
  return entry?.type === "EntryNormal" ? entry.data : null;
}

/**
 * Receives a read on the leader. What is committed now is enough for it, but only if a quorum confirms afterwards that
 * this is still the leader (thesis, section 6.4). A new leader must first commit an entry of its own.
 */
export function receiveRead<D, S>(model: Model<D, S>, request: Message<D, S>): void {
  const { voters, votersOutgoing } = model.config;
  if (voters.length === 1 && votersOutgoing.length === 0) {
    answerRead(model, request, model.committed);
  } else if (termOf(model, model.committed) !== model.term) {
    model.earlyReads.push(request);
  } else {
    confirmFirst(model, request);
  }
}

function confirmFirst<D, S>(model: Model<D, S>, request: Message<D, S>): void {
  model.reads.push({ request, index: model.committed });
  model.readAcks.set(model.id, model.readsConfirmed + model.reads.length);
  sendHeartbeats(model);
}

/** The leader has committed, perhaps for the first time in its term. */
export function resumeEarlyReads<D, S>(model: Model<D, S>): void {
  if (termOf(model, model.committed) !== model.term) return;
  for (const request of model.earlyReads.splice(0)) confirmFirst(model, request);
}

/** Answers the reads that a quorum has confirmed. */
export function answerConfirmedReads<D, S>(model: Model<D, S>): void {
  const confirmed = reachedByQuorum(model.config, model.readAcks);
  while (model.readsConfirmed < confirmed) {
    const read = model.reads.shift();
    model.readsConfirmed++;
    if (read !== undefined) answerRead(model, read.request, read.index);
  }
}

function answerRead<D, S>(model: Model<D, S>, request: Message<D, S>, index: LogIndex): void {
  const { from, entries } = request;
  if (from !== 0 && from !== model.id) send(model, "MsgReadIndexResp", from, { index, entries });
  else model.answers.push({ index, context: contextOf(request) });
}
