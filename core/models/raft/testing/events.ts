import type { ConfChange, ConfChangeType, RaftId } from "../index.js";
import {
  crash,
  deliver,
  finishWork,
  type Group,
  type GroupOptions,
  handleReady,
  leaderOf,
  lose,
  type Mode,
  memberOf,
  perform,
  restart,
  settle,
  takeSnapshot,
} from "./group.js";

/** One random event: what happens, from 0 to 99, and two numbers that say to whom and to what. */
export type Event = readonly [kind: number, a: number, b: number];

/** Settings that change what the algorithm does, as bits. */
export function optionsOf(size: number, bits: number, mode: Mode, seed: number): GroupOptions {
  const has = (bit: number) => (bits & (1 << bit)) !== 0;
  const members = Array.from({ length: size + 1 }, (_, i) => i + 1);
  return {
    members,
    voters: members.slice(0, size),
    mode,
    sabotage: "none",
    seed,
    config: {
      electionTick: 4,
      heartbeatTick: 1,
      maxSizePerMsg: has(0) ? 0 : 64,
      maxInflightMsgs: has(1) ? 2 : 16,
      maxInflightBytes: has(2) ? 64 : 0,
      maxCommittedSizePerReady: has(3) ? 16 : 1_000,
      maxUncommittedEntriesSize: has(4) ? 100 : 0,
      preVote: has(5),
      checkQuorum: has(6),
      asyncStorageWrites: has(7),
      stepDownOnRemoval: has(8),
    },
  };
}

/** Lets an event happen to a group. */
export function happen(group: Group, [kind, a, b]: Event): void {
  const { members } = group.options;
  const id: RaftId = members[a % members.length] ?? 1;
  const other: RaftId = members[b % members.length] ?? 1;
  const leader = leaderOf(group)?.id ?? id;
  const { network } = group;
  const anywhere = network.length === 0 ? 0 : a % network.length;
  if (kind < 25) round(group, b % 2 === 0);
  else if (kind < 30) for (let i = 0; i < 6; i++) perform(group, id, { kind: "tick" });
  else if (kind < 42) handleReady(group, id);
  else if (kind < 56) deliver(group, 0);
  else if (kind < 62) deliver(group, anywhere);
  else if (kind < 64) deliver(group, anywhere, true);
  else if (kind < 66) lose(group, anywhere);
  else if (kind < 73) perform(group, b % 4 === 0 ? id : leader, { kind: "propose", data: `p${b}` });
  else if (kind < 76) finishWork(group, id, b % 2 === 0 ? "writes" : "applies");
  else if (kind < 77) crash(group, b % 2 === 0 ? id : leader);
  else if (kind < 78) handleReady(group, id, true);
  else if (kind < 82) restart(group, id);
  else if (kind < 83) isolate(group, b % 2 === 0 ? id : leader);
  else if (kind < 84) group.cut.add(`${id}-${other}`);
  else if (kind < 87) group.cut.clear();
  else if (kind < 89) changeConfig(group, leader, a, b);
  else if (kind < 91) takeSnapshot(group, id);
  else if (kind < 92) perform(group, leader, { kind: "transfer", to: other });
  else if (kind < 93) perform(group, id, { kind: "campaign" });
  else if (kind < 95) perform(group, b % 2 === 0 ? id : leader, { kind: "read", context: `r${b}` });
  else settle(group, 3);
}

/** Everybody does what there is to do once, and what was under way before arrives. */
function round(group: Group, ticks: boolean): void {
  const underWay = group.network.length;
  for (const id of group.members.keys()) {
    if (ticks) perform(group, id, { kind: "tick" });
    handleReady(group, id);
    finishWork(group, id, "writes");
    finishWork(group, id, "applies");
  }
  for (let i = 0; i < underWay; i++) deliver(group, 0);
}

function isolate(group: Group, id: RaftId): void {
  for (const other of group.members.keys()) {
    group.cut.add(`${id}-${other}`);
    group.cut.add(`${other}-${id}`);
  }
}

const CHANGES: readonly ConfChangeType[] = [
  "add-node",
  "add-learner-node",
  "remove-node",
  "update-node",
];

function changeConfig(group: Group, id: RaftId, a: number, b: number): void {
  const { members } = group.options;
  const changeAt = (n: number) => ({
    type: CHANGES[n % CHANGES.length] ?? "add-node",
    nodeId: members[n % members.length] ?? 1,
  });
  const transitions = ["auto", "joint-implicit", "joint-explicit"] as const;
  const first = changeAt(a);
  const change: ConfChange<string> = {
    version: 2,
    // An empty change with another transition passes for leaving and then breaks who applies it.
    transition: b % 4 === 0 ? "auto" : (transitions[b % 3] ?? "auto"),
    changes: b % 4 === 0 ? [] : b % 2 === 0 ? [first] : [first, changeAt(b)],
    context: null,
    contextBytes: 0,
  };
  // A change that would leave nobody to vote is accepted by raft, and then breaks the member that applies it.
  const removed = change.changes.filter(({ type }) => type !== "add-node").map((c) => c.nodeId);
  if (removed.length < 2 && removed.every((r) => voters(group, id) > 1 || r === 0)) {
    perform(group, id, { kind: "propose-conf-change", change });
  }
}

function voters(group: Group, id: RaftId): number {
  return memberOf(group, id).node?.tracker.config.incoming.length ?? 0;
}

/** Everything runs and can talk again, until somebody leads and everybody has caught up. */
export function heal(group: Group): void {
  group.cut.clear();
  for (const id of group.members.keys()) restart(group, id);
  for (let round = 0; round < 60; round++) {
    for (const id of group.members.keys()) perform(group, id, { kind: "tick" });
    settle(group, 50);
  }
}
