import { nextBelow } from "../../../kernel/index.js";
import { proposedEntry } from "../entry.js";
import type { Message } from "../message.js";
import type { RaftId, Term } from "../types.js";
import { lastIndexOf, lastTermOf } from "./log.js";
import { hasQuorum, votersOf } from "./quorum.js";
import { appendOwnEntries, newPeer, replicateBy, replicateToAll } from "./replication.js";
import { type Model, send } from "./state.js";

/** Begins a role. A vote lasts for its term, and every role has a new random timeout. */
function begin<D, S>(model: Model<D, S>, role: Model<D, S>["role"], term: Term): void {
  if (model.term !== term) model.vote = 0;
  model.term = term;
  model.role = role;
  model.lead = 0;
  model.votes.clear();
  model.ticks = 0;
  model.ticksSinceHeartbeat = 0;
  const { electionTick } = model.settings;
  model.timeout = electionTick + nextBelow(model.generator, electionTick);
  model.transferee = 0;
  model.changeUpTo = 0;
  model.reads = [];
  model.readsConfirmed = 0;
  model.readAcks.clear();
  for (const id of model.peers.keys()) model.peers.set(id, newPeer(lastIndexOf(model) + 1));
  const own = model.peers.get(model.id);
  if (own !== undefined) own.match = lastIndexOf(model);
}

export function follow<D, S>(model: Model<D, S>, term: Term, lead: RaftId): void {
  begin(model, "follower", term);
  model.lead = lead;
}

/**
 * Becomes the leader, with an empty entry of its own term that lets the earlier ones commit. They may contain a
 * membership change, so it accepts no other before all of them are applied.
 */
function lead<D, S>(model: Model<D, S>): void {
  begin(model, "leader", model.term);
  model.lead = model.id;
  const own = model.peers.get(model.id);
  if (own !== undefined) {
    replicateBy(own, "replicate");
    own.next = own.match + 1;
    own.active = true;
  }
  model.changeUpTo = lastIndexOf(model);
  appendOwnEntries(model, [proposedEntry<D>(null, 0)]);
}

/** Whether the member is a voter with a complete log. */
export function mayLead<D, S>({ config, id, restored }: Model<D, S>): boolean {
  return votersOf(config).includes(id) && restored === null;
}

/**
 * Campaigns, unless a committed membership change is not applied yet, because the member might then not know who
 * votes. With pre-vote it first asks whether it could win.
 */
export function maybeCampaign<D, S>(model: Model<D, S>, isTransfer: boolean): void {
  if (model.role === "leader" || !mayLead(model)) return;
  for (let index = model.applied + 1; index <= model.committed; index++) {
    if (model.entries[index - model.base.index - 1]?.type !== "EntryNormal") return;
  }
  if (model.settings.preVote && !isTransfer) askBeforeCampaign(model);
  else campaign(model, isTransfer);
}

/** Asks for votes without a new term, which would depose a leader. */
function askBeforeCampaign<D, S>(model: Model<D, S>): void {
  model.role = "pre-candidate";
  model.lead = 0;
  model.votes.clear();
  requestVotes(model, "MsgPreVote", model.term + 1, false);
}

function campaign<D, S>(model: Model<D, S>, isTransfer: boolean): void {
  begin(model, "candidate", model.term + 1);
  model.vote = model.id;
  requestVotes(model, "MsgVote", model.term, isTransfer);
}

function requestVotes<D, S>(
  model: Model<D, S>,
  request: "MsgVote" | "MsgPreVote",
  term: Term,
  campaignTransfer: boolean,
): void {
  const log = { index: lastIndexOf(model), logTerm: lastTermOf(model) };
  for (const id of votersOf(model.config)) {
    if (id === model.id) send(model, `${request}Resp`, id, { term });
    else send(model, request, id, { term, campaignTransfer, ...log });
  }
}

/**
 * Votes for a member of the current term, if this member has neither another vote nor a leader in it, and if the log
 * of the candidate is at least as up to date (section 5.4.1 of the Raft paper). A pre-vote binds to nothing.
 */
export function answerVoteRequest<D, S>(model: Model<D, S>, message: Message<D, S>): void {
  const { from, term, logTerm, index } = message;
  const isPreVote = message.type === "MsgPreVote";
  const isFree = model.vote === from || (model.vote === 0 && model.lead === 0);
  const isUpToDate =
    logTerm > lastTermOf(model) || (logTerm === lastTermOf(model) && index >= lastIndexOf(model));
  const granted = (isFree || (isPreVote && term > model.term)) && isUpToDate;
  const answer = { term: granted ? term : model.term, reject: !granted };
  send(model, isPreVote ? "MsgPreVoteResp" : "MsgVoteResp", from, answer);
  if (!granted || isPreVote) return;
  model.vote = from;
  model.ticks = 0;
}

/** Counts an answer to the current campaign. A quorum decides either way. */
export function countVote<D, S>(model: Model<D, S>, { from, reject }: Message<D, S>): void {
  if (!model.votes.has(from)) model.votes.set(from, !reject);
  if (hasQuorum(model.config, (id) => model.votes.get(id) === true)) {
    if (model.role === "pre-candidate") {
      campaign(model, false);
    } else {
      lead(model);
      replicateToAll(model);
    }
  } else if (!hasQuorum(model.config, (id) => model.votes.get(id) !== false)) {
    follow(model, model.term, 0);
  }
}

/** A leader that has heard from no quorum for an election timeout steps down, because there may be another one. */
export function checkQuorum<D, S>(model: Model<D, S>): void {
  if (!hasQuorum(model.config, (id) => model.peers.get(id)?.active === true)) {
    follow(model, model.term, 0);
  }
  for (const [id, peer] of model.peers) if (id !== model.id) peer.active = false;
}
