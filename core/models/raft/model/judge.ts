import type { Ready } from "../batch.js";
import type { ConfChange } from "../conf-change.js";
import type { ResolvedConfig } from "../config.js";
import type { StepError } from "../errors.js";
import type { Message } from "../message.js";
import type { RawNode } from "../node.js";
import { type NodeObserver, observeNode } from "../observer.js";
import { NO_LIMIT, type RaftId } from "../types.js";
import { differenceInMessage, differenceInReady, differenceInState } from "./compare.js";
import { modelOf, readStorage } from "./from-node.js";
import { applyMembershipChange } from "./membership.js";
import type { Difference } from "./rules.js";
import type { Model } from "./state.js";
import { completeWork, hasWork, stepModel, tickModel } from "./step.js";
import { takeWork } from "./work.js";

/** Judges one member from now on. */
export interface NodeJudge {
  /** The first difference between what the member did and what the rules say; null so far. */
  readonly difference: Difference | null;
  /** Notes a difference if the member has work that nobody asked for. Call it when its application is idle. */
  checkIdle(): void;
}

/**
 * Compares a member with a model of the rules after every call. After the first difference it no longer looks. It
 * doesn't look at members with settings that the model lacks, which etcd doesn't use either.
 */
export function judgeNode<D, S>(node: RawNode<D, S>): NodeJudge {
  const judge = new Judge(node);
  if (isModelled(node.config)) observeNode(node, judge);
  return judge;
}

function isModelled(config: ResolvedConfig): boolean {
  return (
    !config.asyncStorageWrites &&
    !config.stepDownOnRemoval &&
    !config.disableConfChangeValidation &&
    !config.disableProposalForwarding &&
    config.readOnlyOption === "safe" &&
    config.maxInflightBytes === NO_LIMIT &&
    config.maxUncommittedEntriesSize === NO_LIMIT
  );
}

class Judge<D, S> implements NodeJudge, NodeObserver<D, S> {
  difference: Difference | null = null;
  readonly #node: RawNode<D, S>;
  readonly #model: Model<D, S>;
  /** The configurations that were compared last: the member's and the model's. A change replaces them. */
  #found: object | null = null;
  #expected: object | null = null;
  #isLearner = false;

  constructor(node: RawNode<D, S>) {
    this.#node = node;
    this.#model = modelOf(node);
  }

  ticked(): void {
    readStorage(this.#model, this.#node);
    tickModel(this.#model);
    this.#compare("a tick");
  }

  stepped(message: Message<D, S>, error: StepError | null): void {
    const { type, from } = message;
    if (error === "local-message") return;
    const model = this.#model;
    readStorage(model, this.#node);
    const isKnown = model.peers.has(from) || !ANSWERS.has(type) || from === 0;
    const expected = isKnown ? stepModel(model, message) : "peer-not-found";
    if (expected !== error) {
      const what = `${type} was ${error ?? "accepted"}, not ${expected ?? "accepted"}`;
      this.#report({ rule: "raft-message-rules", detail: what });
    } else {
      this.#compare(type, from);
    }
  }

  changedConfig(change: ConfChange<D>): void {
    readStorage(this.#model, this.#node);
    applyMembershipChange(this.#model, change);
    this.#compare("a membership change");
  }

  readied(ready: Ready<D, S>): void {
    const difference = differenceInReady(takeWork(this.#model), ready);
    if (difference !== null) this.#report(difference);
  }

  tookMessages(): void {
    this.#model.outbox = [];
  }

  advanced(): void {
    readStorage(this.#model, this.#node);
    completeWork(this.#model);
    this.#compare("its writes");
  }

  checkIdle(): void {
    if (this.difference !== null || !hasWork(this.#model)) return;
    this.#report({ rule: "raft-work-rules", detail: "the member has work that is not done" });
  }

  #compare(after: string, from: RaftId = 0): void {
    const node = this.#node;
    const model = this.#model;
    const { config } = node.tracker;
    const sameConfig =
      config === this.#found &&
      model.config === this.#expected &&
      node.isLearner === this.#isLearner;
    this.#found = config;
    this.#expected = model.config;
    this.#isLearner = node.isLearner;
    const difference =
      differenceInState(model, node, sameConfig) ??
      differenceInMessage(model.outbox, node.messages) ??
      differenceInMessage(model.promises, node.messagesAfterAppend);
    model.changedFrom = Number.POSITIVE_INFINITY;
    if (difference === null) return;
    const { rule, detail } = difference;
    const sender = from === 0 ? "" : ` of ${from.toString(16)}`;
    this.#report({ rule, detail: `after ${after}${sender}, ${detail}` });
  }

  #report(difference: Difference): void {
    this.difference = difference;
    observeNode(this.#node, null);
  }
}

/** Messages that count only from members of the configuration. */
const ANSWERS: ReadonlySet<string> = new Set([
  "MsgAppResp",
  "MsgVoteResp",
  "MsgPreVoteResp",
  "MsgHeartbeatResp",
  "MsgReadIndexResp",
  "MsgUnreachable",
]);
