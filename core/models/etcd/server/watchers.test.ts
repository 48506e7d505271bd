import { describe, expect, test } from "vitest";
import {
  ask,
  deliver,
  runFor,
  runUntil,
  settleCluster,
  startCluster,
  type TestCluster,
} from "../testing/cluster.js";
import {
  answerOf,
  block,
  openWatches,
  places,
  put,
  received,
  receivedInShort,
  sendMessage,
  type TestStream,
  watch,
} from "../testing/watching.js";
import type { EtcdConfig } from "./config.js";

const A = "a";
const OLD = "3.4.23";
const NEW = "3.6.16";

function single(version = NEW, config: Partial<EtcdConfig> = {}): TestCluster {
  const cluster = startCluster({ names: [A], config: { version, ...config } });
  settleCluster(cluster);
  return cluster;
}

/** A cluster of one with a stream, after some puts of `k`. */
function withStream(
  version = NEW,
  puts = 0,
  config: Partial<EtcdConfig> = {},
): [TestCluster, TestStream] {
  const cluster = single(version, config);
  for (let i = 1; i <= puts; i++) put(cluster, A, "k", `${i}`);
  return [cluster, openWatches(cluster, A)];
}

function compact(cluster: TestCluster, revision: number): void {
  expect(answerOf(cluster, A, { op: "kv-compact", revision })).toMatchObject({ ok: true });
}

function remove(cluster: TestCluster, key: string): void {
  expect(answerOf(cluster, A, { op: "kv-delete-range", key })).toMatchObject({ ok: true });
}

describe("a stream", () => {
  test("numbers watches from 0, skips ids in use, and accepts ids chosen by clients", () => {
    const [, stream] = withStream();
    for (const watchId of [0, 1, 0, 7]) watch(stream, { key: "k", watchId });
    expect(receivedInShort(stream)).toEqual([
      "0@1 created",
      "1@1 created",
      "2@1 created",
      "7@1 created",
    ]);
  });

  test("refuses duplicate ids and empty ranges with watch id -1 and etcd's reason", () => {
    const [, stream] = withStream();
    watch(stream, { key: "k", watchId: 3 });
    watch(stream, { key: "k", watchId: 3 });
    watch(stream, { key: "k", rangeEnd: "k" });
    const refused = { watchId: -1, created: true, canceled: true };
    expect(received(stream).slice(1)).toMatchObject([
      { ...refused, cancelReason: "mvcc: duplicate watch ID provided on the WatchStream" },
      { ...refused, cancelReason: "mvcc: watcher range is empty" },
    ]);
  });

  test("ignores the cancellation of an unknown watch, and reuses a cancelled id", () => {
    const [cluster, stream] = withStream();
    sendMessage(stream, { type: "cancel", watchId: 4 });
    watch(stream, { key: "k", watchId: 4 });
    sendMessage(stream, { type: "cancel", watchId: 4 });
    put(cluster, A, "k");
    watch(stream, { key: "k", watchId: 4 });
    expect(receivedInShort(stream)).toEqual(["4@1 created", "4@1 canceled", "4@2 created"]);
  });

  test("treats an empty key as the smallest key", () => {
    const [cluster, stream] = withStream();
    watch(stream, { key: "" });
    watch(stream, { key: "", rangeEnd: "\0" });
    received(stream);
    put(cluster, A, "\0");
    put(cluster, A, "z");
    expect(receivedInShort(stream)).toEqual(["0@2 \0=v@2", "1@2 \0=v@2", "1@3 z=v@3"]);
  });

  test("ends with all its watches when the client disconnects", () => {
    const [cluster, stream] = withStream();
    watch(stream, { key: "k" });
    deliver(cluster, A, { kind: "client-cancel", id: stream.id });
    received(stream);
    put(cluster, A, "k");
    expect(received(stream)).toEqual([]);
    expect(places(cluster, A)).toEqual({ synced: 0, unsynced: 0, victims: 0 });
  });
});

describe("a watch", () => {
  test("receives the changes of one revision in one response, in order", () => {
    const [cluster, stream] = withStream();
    watch(stream, { key: "a", rangeEnd: "c" });
    received(stream);
    const ops = ["b", "a", "c"].map((key) => ({ op: "kv-put", key, value: "v" }) as const);
    answerOf(cluster, A, { op: "kv-txn", compare: [], success: ops, failure: [] });
    expect(receivedInShort(stream)).toEqual(["0@2 b=v@2 a=v@2"]);
  });

  test("receives the previous value with prev_kv; otherwise a deletion has only key and revision", () => {
    const [cluster, stream] = withStream();
    watch(stream, { key: "k", prevKv: true });
    watch(stream, { key: "k" });
    received(stream);
    put(cluster, A, "k", "1");
    put(cluster, A, "k", "2");
    remove(cluster, "k");
    const told = received(stream);
    expect(told[0]?.events[0]).not.toHaveProperty("prevKv");
    expect(told[2]?.events[0]?.prevKv).toMatchObject({ value: "1" });
    expect(told[4]?.events[0]).toMatchObject({ type: "delete", prevKv: { value: "2" } });
    const gone = { key: "k", createRevision: 0, modRevision: 4, version: 0, value: "", lease: "" };
    expect(told[5]?.events).toEqual([{ type: "delete", kv: gone }]);
  });

  test("receives nothing that its filters exclude", () => {
    const [cluster, stream] = withStream();
    watch(stream, { key: "k", noPut: true });
    watch(stream, { key: "k", noDelete: true });
    watch(stream, { key: "k", noPut: true, noDelete: true });
    received(stream);
    put(cluster, A, "k");
    remove(cluster, "k");
    expect(receivedInShort(stream)).toEqual(["1@2 k=v@2", "0@3 -k@3"]);
  });

  test("from a past revision is created at once and reads history within 100 ms, with the current revision in the header", () => {
    const [cluster, stream] = withStream(NEW, 3);
    watch(stream, { key: "k", startRevision: 2, prevKv: true });
    expect(receivedInShort(stream)).toEqual(["0@4 created"]);
    expect(places(cluster, A)).toMatchObject({ unsynced: 1 });
    runFor(cluster, 100_000);
    expect(receivedInShort(stream)).toEqual(["0@4 k=1@2 k=2@3<1 k=3@4<2"]);
    expect(places(cluster, A)).toMatchObject({ synced: 1, unsynced: 0 });
    runFor(cluster, 500_000);
    expect(received(stream)).toEqual([]);
  });

  test("from a future revision receives nothing before it", () => {
    const [cluster, stream] = withStream(NEW, 1);
    watch(stream, { key: "k", startRevision: 4 });
    for (const value of ["x", "y", "z"]) put(cluster, A, "k", value);
    expect(receivedInShort(stream)).toEqual(["0@2 created", "0@4 k=y@4", "0@5 k=z@5"]);
  });

  test("from a compacted revision is created, then cancelled with the compact revision and without a header revision", () => {
    const [cluster, stream] = withStream(NEW, 3);
    compact(cluster, 3);
    watch(stream, { key: "k", startRevision: 2 });
    watch(stream, { key: "k", startRevision: 3 });
    runFor(cluster, 200_000);
    expect(receivedInShort(stream)).toEqual([
      "0@4 created",
      "1@4 created",
      "0@0 compacted 3",
      "1@4 k=2@3 k=3@4",
    ]);
  });

  test("that was cancelled by a compaction keeps its id until the client cancels it", () => {
    const [cluster, stream] = withStream(NEW, 3);
    compact(cluster, 3);
    watch(stream, { key: "k", startRevision: 1, watchId: 9 });
    runFor(cluster, 200_000);
    watch(stream, { key: "k", watchId: 9 });
    sendMessage(stream, { type: "cancel", watchId: 9 });
    watch(stream, { key: "k", watchId: 9 });
    expect(receivedInShort(stream).slice(2)).toEqual([
      "-1@4 created canceled",
      "9@4 canceled",
      "9@4 created",
    ]);
  });

  test("has no prev_kv if it was compacted before the response is sent", () => {
    const [cluster, stream] = withStream(NEW, 2);
    watch(stream, { key: "k", startRevision: 3, prevKv: true });
    compact(cluster, 3);
    runFor(cluster, 100_000);
    expect(receivedInShort(stream)).toEqual(["0@3 created", "0@3 k=2@3"]);
  });

  test("reads a long history in batches of 1000 revisions, without splitting a transaction", () => {
    const [cluster, stream] = withStream(NEW, 999);
    const ops = ["k", "l"].map((key) => ({ op: "kv-put", key, value: "t" }) as const);
    answerOf(cluster, A, { op: "kv-txn", compare: [], success: ops, failure: [] });
    put(cluster, A, "k", "last");
    watch(stream, { key: "k", rangeEnd: "z", startRevision: 2 });
    received(stream);
    runFor(cluster, 100_000);
    expect(received(stream).map(({ events }) => events.length)).toEqual([1001]);
    runFor(cluster, 100_000);
    expect(receivedInShort(stream)).toEqual(["0@1002 k=last@1002"]);
  });

  test("sends a large response in parts if the client allows it", () => {
    const [cluster, stream] = withStream();
    const value = "x".repeat(700 * 1024);
    for (let i = 0; i < 5; i++) put(cluster, A, `k${i}`, value);
    const past = { key: "k", rangeEnd: "l", startRevision: 2 };
    watch(stream, { ...past, fragment: true });
    watch(stream, past);
    received(stream);
    runFor(cluster, 100_000);
    const parts = received(stream).map(({ events, fragment }) => [events.length, fragment]);
    expect(parts).toEqual([
      [2, true],
      [2, true],
      [1, false],
      [5, false],
    ]);
  });
});

describe("negative start revisions", () => {
  test("are refused at once since 3.6", () => {
    const [, stream] = withStream(NEW, 2);
    watch(stream, { key: "k", startRevision: -1 });
    expect(received(stream)).toMatchObject([
      {
        watchId: -1,
        created: true,
        canceled: true,
        cancelReason: "etcdserver: mvcc: required revision has been compacted",
      },
    ]);
  });

  test("are accepted by 3.4, which then finds them compacted, or hides history from other watches of the round", () => {
    const [cluster, stream] = withStream(OLD, 2);
    watch(stream, { key: "k", startRevision: -2 });
    runFor(cluster, 100_000);
    expect(receivedInShort(stream)).toEqual(["0@3 created", "0@0 compacted -1"]);
    watch(stream, { key: "k", startRevision: -1 });
    watch(stream, { key: "k", startRevision: 2 });
    runFor(cluster, 300_000);
    put(cluster, A, "k", "3");
    expect(receivedInShort(stream)).toEqual([
      "1@3 created",
      "2@3 created",
      "1@4 k=3@4",
      "2@4 k=3@4",
    ]);
  });
});

describe("progress", () => {
  test("is reported for a quiet watch after every interval plus jitter, and postponed by changes", () => {
    const [cluster, stream] = withStream(NEW, 0, { watchProgressInterval: 1_000_000 });
    watch(stream, { key: "k", progressNotify: true });
    watch(stream, { key: "k" });
    put(cluster, A, "other");
    received(stream);
    runFor(cluster, 1_200_000);
    expect(receivedInShort(stream)).toEqual(["0@2 progress"]);
    put(cluster, A, "k");
    runFor(cluster, 1_100_000);
    expect(receivedInShort(stream)).toEqual(["0@3 k=v@3", "1@3 k=v@3"]);
    runFor(cluster, 1_100_000);
    expect(receivedInShort(stream)).toEqual(["0@3 progress"]);
  });

  test("on request is reported once for the whole stream, when all its watches are synced", () => {
    const [cluster, stream] = withStream(NEW, 2);
    sendMessage(stream, { type: "progress" });
    watch(stream, { key: "k" });
    sendMessage(stream, { type: "progress" });
    watch(stream, { key: "k", startRevision: 2 });
    sendMessage(stream, { type: "progress" });
    expect(receivedInShort(stream)).toEqual(["0@3 created", "-1@3 progress", "1@3 created"]);
    runFor(cluster, 100_000);
    sendMessage(stream, { type: "progress" });
    expect(receivedInShort(stream)).toEqual(["1@3 k=1@2 k=2@3", "-1@3 progress"]);
  });

  test("arrives in 3.4 before pending changes (#15220)", () => {
    const [cluster, stream] = withStream(OLD, 2);
    watch(stream, { key: "k", startRevision: 2 });
    sendMessage(stream, { type: "progress" }, 100_000);
    expect(receivedInShort(stream)).toEqual(["0@3 created", "-1@3 progress", "0@3 k=1@2 k=2@3"]);
    expect(places(cluster, A)).toMatchObject({ synced: 1 });
  });

  test("is reported in 3.4, but not later, for a watch from a future revision (#20221)", () => {
    for (const [version, told] of [
      [OLD, ["0@2 created", "0@2 progress"]],
      [NEW, ["0@2 created"]],
    ] as const) {
      const [cluster, stream] = withStream(version, 1, { watchProgressInterval: 100_000 });
      watch(stream, { key: "k", startRevision: 9, progressNotify: true });
      runFor(cluster, 115_000);
      expect(receivedInShort(stream)).toEqual(told);
    }
  });
});

describe("a client that does not read", () => {
  test("delays 129 responses; then its watch is a victim, and receives the rest in order when the client reads again", () => {
    const [cluster, stream] = withStream();
    watch(stream, { key: "k" });
    received(stream);
    block(stream, true);
    for (let i = 2; i <= 129; i++) put(cluster, A, "k");
    expect(places(cluster, A)).toMatchObject({ synced: 1, victims: 0 });
    put(cluster, A, "k");
    expect(places(cluster, A)).toMatchObject({ synced: 1, victims: 0 });
    put(cluster, A, "k");
    put(cluster, A, "k");
    expect(places(cluster, A)).toMatchObject({ synced: 0, victims: 1 });
    expect(received(stream)).toEqual([]);
    block(stream, false);
    runFor(cluster, 200_000);
    const revisions = received(stream).flatMap(({ events }) =>
      events.map(({ kv }) => kv.modRevision),
    );
    expect(revisions).toEqual(Array.from({ length: 131 }, (_, i) => i + 2));
    expect(places(cluster, A)).toMatchObject({ synced: 1, victims: 0 });
  });

  test("does not delay the watches of other streams", () => {
    const [cluster, slow] = withStream();
    const fast = openWatches(cluster, A);
    for (const stream of [slow, fast]) watch(stream, { key: "k" });
    block(slow, true);
    received(fast);
    for (let i = 0; i < 200; i++) put(cluster, A, "k");
    expect(received(fast)).toHaveLength(200);
  });

  test("has its own messages ignored once 16 replies wait for it", () => {
    const [cluster, stream] = withStream();
    block(stream, true);
    for (let i = 0; i < 30; i++) watch(stream, { key: "k" });
    // One on its way, 16 in the buffer, and one at the hand of who reads.
    expect(places(cluster, A)).toMatchObject({ synced: 18 });
    block(stream, false);
    expect(received(stream)).toHaveLength(30);
  });

  test("receives changes of a watch only after its creation", () => {
    const [cluster, stream] = withStream();
    watch(stream, { key: "other" });
    received(stream);
    for (let round = 0; round < 10; round++) {
      block(stream, true);
      put(cluster, A, "other");
      watch(stream, { key: `k${round}`, watchId: 100 + round });
      put(cluster, A, `k${round}`);
      block(stream, false);
    }
    const mine = received(stream).filter(({ watchId }) => watchId >= 100);
    expect(mine.map(({ created, watchId }) => `${watchId} ${created}`)).toEqual(
      Array.from({ length: 10 }, (_, i) => [`${100 + i} true`, `${100 + i} false`]).flat(),
    );
  });

  test("misses compacted changes without an error in 3.4, and gets an error later (#17529)", () => {
    for (const [version, told] of [
      [OLD, ["9@142 k=end@142"]],
      [NEW, ["9@0 compacted 141"]],
    ] as const) {
      const [cluster, stream] = withStream(version);
      watch(stream, { key: "k" });
      block(stream, true);
      for (let i = 0; i < 140; i++) put(cluster, A, "k");
      watch(stream, { key: "k", startRevision: 10, watchId: 9 });
      compact(cluster, 141);
      runFor(cluster, 300_000);
      block(stream, false);
      runFor(cluster, 300_000);
      put(cluster, A, "k", "end");
      const mine = receivedInShort(stream).filter((line) => line.startsWith("9@"));
      expect(mine.slice(1)).toEqual(told);
    }
  });
});

describe("a client that requires a leader", () => {
  test("gets no stream without a leader, and loses its streams after three election timeouts", () => {
    const cluster = startCluster({ names: ["a", "b", "c"] });
    const leader = settleCluster(cluster);
    const request = { op: "watch-stream" } as const;
    const open = (id: number, requireLeader: boolean): void =>
      deliver(cluster, leader, {
        kind: "client-request",
        id,
        from: "test",
        request,
        requireLeader,
      });
    open(901, true);
    open(902, false);
    for (const other of ["a", "b", "c"].filter((name) => name !== leader)) {
      cluster.cut.add(`${leader}>${other}`).add(`${other}>${leader}`);
    }
    expect(runUntil(cluster, () => cluster.replies.has(901), 10_000_000)).toBe(true);
    const noLeader = { ok: false, code: "Unavailable", message: "etcdserver: no leader" };
    expect(cluster.replies.get(901)).toEqual([noLeader]);
    expect(cluster.replies.has(902)).toBe(false);
    open(903, true);
    expect(cluster.replies.get(903)).toEqual([noLeader]);
  });
});

describe("after a snapshot of the leader", () => {
  /** A follower with a watch, cut off until it needs a snapshot. */
  function afterSnapshot(version: string, startRevision: number): string[] {
    const config = { version, snapshotCount: 20, catchUpEntries: 5 };
    const cluster = startCluster({ names: ["a", "b", "c"], config });
    const leader = settleCluster(cluster);
    const others = ["a", "b", "c"].filter((name) => name !== leader);
    const [follower = ""] = others;
    const stream = openWatches(cluster, follower);
    watch(stream, { key: "k", startRevision });
    for (let i = 1; i <= 2; i++) put(cluster, leader, "k", `${i}`);
    runFor(cluster, 100_000);
    for (const name of ["a", "b", "c"])
      cluster.cut.add(`${name}>${follower}`).add(`${follower}>${name}`);
    for (let i = 3; i <= 40; i++) put(cluster, leader, i === 3 ? "k" : "other", `${i}`);
    cluster.cut.clear();
    const restored = (): boolean =>
      cluster.facts.some(
        ({ member, fact }) => member === follower && fact.kind === "etcd.restored",
      );
    expect(runUntil(cluster, restored)).toBe(true);
    runFor(cluster, 1_000_000);
    put(cluster, leader, "k", "end");
    runFor(cluster, 100_000);
    return receivedInShort(stream);
  }

  test("a watch receives what it missed, and in 3.4 some changes twice (#15271)", () => {
    const before = ["0@1 created", "0@2 k=1@2", "0@3 k=2@3"];
    expect(afterSnapshot(NEW, 0)).toEqual([...before, "0@41 k=3@4", "0@42 k=end@42"]);
    expect(afterSnapshot(OLD, 0)).toEqual([...before, "0@41 k=1@2 k=2@3 k=3@4", "0@42 k=end@42"]);
  });

  test("a watch from a future revision keeps waiting, but in 3.4 it forgets its start (#20221)", () => {
    expect(afterSnapshot(NEW, 100)).toEqual(["0@1 created"]);
    expect(afterSnapshot(OLD, 100)).toEqual(["0@1 created", "0@42 k=end@42"]);
  });
});

test("a round syncs at most 512 watchers, and the next follows at once", () => {
  const [cluster, stream] = withStream(NEW, 1);
  for (let i = 0; i < 700; i++) watch(stream, { key: "k", startRevision: 2 });
  received(stream);
  runUntil(cluster, () => places(cluster, A).synced !== 0, 100_000);
  expect(places(cluster, A)).toMatchObject({ synced: 512, unsynced: 188 });
  runFor(cluster, 1_000);
  expect(places(cluster, A)).toMatchObject({ synced: 700, unsynced: 0 });
  expect(received(stream)).toHaveLength(700);
});

test("a watch from the compact revision receives a deletion at it since 3.6, but not in 3.4 (#18089, #19179)", () => {
  for (const [version, told] of [
    [OLD, ["0@4 created"]],
    [NEW, ["0@4 created", "0@4 -a@4"]],
  ] as const) {
    const cluster = single(version);
    put(cluster, A, "a");
    put(cluster, A, "b");
    remove(cluster, "a");
    compact(cluster, 4);
    const stream = openWatches(cluster, A);
    watch(stream, { key: "a", rangeEnd: "z", startRevision: 4 });
    runFor(cluster, 200_000);
    expect(receivedInShort(stream)).toEqual(told);
  }
});

test("watches behave the same in place and under immer", () => {
  const logs = (["in-place", "immutable"] as const).map((mode) => {
    const cluster = startCluster({ names: [A], mode, config: { watchProgressInterval: 200_000 } });
    settleCluster(cluster);
    const stream = openWatches(cluster, A);
    put(cluster, A, "k", "1");
    watch(stream, { key: "k", progressNotify: true, startRevision: 1 });
    watch(stream, { key: "a", rangeEnd: "\0", prevKv: true });
    runFor(cluster, 300_000);
    block(stream, true);
    for (let i = 0; i < 140; i++) put(cluster, A, `k${i % 3}`);
    put(cluster, A, "k", "2");
    sendMessage(stream, { type: "progress" });
    watch(stream, { key: "k", startRevision: 2 });
    block(stream, false);
    runFor(cluster, 500_000);
    sendMessage(stream, { type: "cancel", watchId: 1 });
    const other = ask(cluster, A, { op: "watch-stream" });
    deliver(cluster, A, { kind: "client-cancel", id: other });
    return receivedInShort(stream);
  });
  expect(logs[1]).toEqual(logs[0]);
  expect(logs[0]?.length).toBeGreaterThan(140);
});
