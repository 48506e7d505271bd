import { assert, expect, test } from "vitest";
import { type Micros, SECOND } from "../../../kernel/index.js";
import {
  ask,
  crash,
  leaderOf,
  runFor,
  runUntil,
  settleCluster,
  startCluster,
  stateOf,
  type TestCluster,
} from "../testing/cluster.js";
import { answerRound } from "./reads.js";

const NAMES = ["a", "b", "c"];
const READ = { op: "kv-range", key: "k" } as const;

/** A cluster with its leader and one of its followers. */
function clusterOfThree() {
  const cluster = startCluster({ names: NAMES });
  const leader = settleCluster(cluster);
  runFor(cluster, SECOND);
  const follower = NAMES.find((name) => name !== leader) ?? "";
  return { cluster, leader, follower };
}

/** Waits for the reply to a request: its error, or "ok", and how long it took. */
function outcome(cluster: TestCluster, id: number): readonly [string, Micros] {
  const start = cluster.now;
  runUntil(cluster, () => cluster.replies.has(id));
  const reply = cluster.replies.get(id)?.[0];
  const text = reply === undefined ? "none" : "message" in reply ? reply.message : "ok";
  return [text, cluster.now - start];
}

test("a read that waits for the old leader fails once there is a new one, and the next succeeds", () => {
  const { cluster, leader, follower } = clusterOfThree();
  crash(cluster, leader);
  const first = ask(cluster, follower, READ);
  const second = ask(cluster, follower, READ);
  expect(outcome(cluster, first)[0]).toBe("etcdserver: leader changed");
  expect(leaderOf(cluster)).not.toBe(leader);
  expect(outcome(cluster, second)[0]).toBe("ok");
});

test("reads without a quorum time out round by round, 7 seconds each", () => {
  const { cluster, follower } = clusterOfThree();
  for (const name of NAMES) if (name !== follower) crash(cluster, name);
  const first = ask(cluster, follower, READ);
  runFor(cluster, SECOND);
  const second = ask(cluster, follower, READ);
  const seconds = (duration: Micros) => Math.round(duration / SECOND);
  const [error, firstTook] = outcome(cluster, first);
  expect([error, seconds(firstTook)]).toEqual(["etcdserver: request timed out", 6]);
  const [again, secondTook] = outcome(cluster, second);
  expect([again, seconds(secondTook)]).toEqual(["etcdserver: request timed out", 7]);
});

test("a read waits until the very entry of its index is applied", () => {
  const { cluster, follower } = clusterOfThree();
  ask(cluster, follower, READ);
  const state = stateOf(cluster, follower);
  const { run } = state;
  assert(run?.reads.current);
  const round = run.reads.current;
  const repliesAt = (index: number): number => {
    round.index = index;
    answerRound(state, run, cluster.now, { facts: [], effects: [] });
    return run.reads.current === null ? round.waiting.length : 0;
  };
  const applied = run.stores.applied.index;
  expect([repliesAt(applied + 1), repliesAt(applied)]).toEqual([0, 1]);
});
