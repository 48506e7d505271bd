import { type ConfChange, changesOf, entersJoint, leavesJoint } from "../conf-change.js";
import type { ConfState, RaftId } from "../types.js";
import { lastIndexOf } from "./log.js";
import { votersOf } from "./quorum.js";
import { commitByQuorum, newPeer, replicateTo, replicateToAll } from "./replication.js";
import type { Model } from "./state.js";

/** The configuration after a change. */
export function changed<D>(config: ConfState, change: ConfChange<D>): ConfState {
  if (leavesJoint(change)) {
    const learners = sorted([...config.learners, ...config.learnersNext]);
    return { ...config, learners, votersOutgoing: [], learnersNext: [], autoLeave: false };
  }
  const { joint, autoLeave } = entersJoint(change);
  const outgoing = joint ? config.voters : [];
  const voters = new Set(config.voters);
  const learners = new Set(config.learners);
  const learnersNext = new Set<RaftId>();
  for (const { type, nodeId } of changesOf(change)) {
    // etcd sets the id to 0 if it refuses a change.
    if (nodeId === 0 || type === "update-node") continue;
    for (const ids of [voters, learners, learnersNext]) ids.delete(nodeId);
    if (type === "add-node") voters.add(nodeId);
    if (type === "add-learner-node") {
      // Nobody is a voter and a learner at the same time.
      (outgoing.includes(nodeId) ? learnersNext : learners).add(nodeId);
    }
  }
  return {
    voters: sorted(voters),
    votersOutgoing: outgoing,
    learners: sorted(learners),
    learnersNext: sorted(learnersNext),
    autoLeave,
  };
}

function sorted(ids: Iterable<RaftId>): RaftId[] {
  return [...ids].sort((a, b) => a - b);
}

/** Members keep their progress. New ones count as active, or a quorum might be missing at the next check. */
export function setConfig<D, S>(model: Model<D, S>, config: ConfState): void {
  model.config = config;
  const before = model.peers;
  model.peers = new Map();
  for (const id of sorted(new Set([...votersOf(config), ...config.learners]))) {
    const added = { ...newPeer(Math.max(lastIndexOf(model), 1)), active: true };
    model.peers.set(id, before.get(id) ?? added);
  }
}

/**
 * Applies a committed membership change. What is missing for a commitment may change with it, and new members get the
 * log at once. A lead is not handed over to a member that was removed.
 */
export function applyMembershipChange<D, S>(model: Model<D, S>, change: ConfChange<D>): void {
  setConfig(model, changed(model.config, change));
  const voters = votersOf(model.config);
  if (model.role !== "leader" || !voters.includes(model.id)) return;
  if (commitByQuorum(model)) {
    replicateToAll(model);
  } else {
    for (const id of model.peers.keys()) if (id !== model.id) replicateTo(model, id, false);
  }
  if (!voters.includes(model.transferee)) model.transferee = 0;
}
