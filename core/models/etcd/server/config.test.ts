import { expect, test } from "vitest";
import { MILLISECOND, MINUTE, SECOND } from "../../../kernel/index.js";
import type { RequestOp } from "../api/index.js";
import {
  call,
  crash,
  deliver,
  leaderOf,
  peerUrl,
  runFor,
  settleCluster,
  startCluster,
  stateOf,
  type TestCluster,
} from "../testing/cluster.js";
import { put } from "../testing/watching.js";
import { type AutoCompaction, type EtcdConfig, reconfigureEtcd, timingRefusal } from "./index.js";

/** Restarts a member that is down with other settings. */
function restart(cluster: TestCluster, name: string, settings: Partial<EtcdConfig>): void {
  const host = cluster.hosts.get(name);
  if (host === undefined) throw new Error(`no host ${name}`);
  const initialCluster = cluster.options.names.map((each) => ({
    name: each,
    peerUrls: [peerUrl(each)],
  }));
  const config = { name, seed: 1, clusterState: "new", initialCluster, ...settings } as const;
  host.state = reconfigureEtcd(host.state, config);
  deliver(cluster, name, { kind: "start" });
}

function compactedAt(cluster: TestCluster): number {
  return stateOf(cluster, "a").run?.stores.mvcc.compactRevision ?? 0;
}

function compacting(autoCompaction: AutoCompaction): TestCluster {
  const cluster = startCluster({ names: ["a"], config: { autoCompaction } });
  settleCluster(cluster);
  return cluster;
}

test("a transaction may have as many operations as --max-txn-ops says", () => {
  const cluster = startCluster({ names: ["a"], config: { txnOpsMax: 2 } });
  settleCluster(cluster);
  const txn = (keys: readonly string[]) => {
    const success = keys.map((key): RequestOp => ({ op: "kv-put", key, value: "" }));
    return call(cluster, "a", { op: "kv-txn", compare: [], success, failure: [] });
  };
  expect(txn(["a", "b"])).toMatchObject({ ok: true });
  expect(txn(["a", "b", "c"])).toMatchObject({
    message: "etcdserver: too many operations in txn request",
  });
});

test("a member started with --force-new-cluster is alone and has its data", () => {
  const cluster = startCluster({ names: ["a", "b", "c"] });
  settleCluster(cluster);
  put(cluster, "a", "kept", "yes");
  runFor(cluster, SECOND);
  // Killed, not cut off from power: what was written lasts.
  for (const name of ["a", "b", "c"]) crash(cluster, name, Number.MAX_SAFE_INTEGER);
  restart(cluster, "a", { forceNewCluster: true });
  expect(settleCluster(cluster)).toBe("a");
  expect(call(cluster, "a", { op: "kv-range", key: "kept" })).toMatchObject({
    result: { kvs: [{ value: "yes" }] },
  });
  expect(call(cluster, "a", { op: "member-list" })).toMatchObject({
    result: { members: [{ name: "a" }] },
  });
  crash(cluster, "a");
  restart(cluster, "a", {});
  expect(settleCluster(cluster)).toBe("a");
});

test("a cluster may have as many learners as --max-learners says", () => {
  const cluster = startCluster({ names: ["a"], config: { learnersMax: 2 } });
  settleCluster(cluster);
  const add = (url: string) =>
    call(cluster, "a", { op: "member-add", peerUrls: [url], learner: true });
  expect(add("http://l1:2380")).toMatchObject({ ok: true });
  expect(add("http://l2:2380")).toMatchObject({ ok: true });
  expect(add("http://l3:2380")).toMatchObject({
    message: "etcdserver: too many learner members in cluster",
  });
});

test("settings of a running member cannot change", () => {
  const cluster = startCluster({ names: ["a"] });
  settleCluster(cluster);
  expect(() => restart(cluster, "a", {})).toThrow("etcd a is running: stop it first");
});

test("periodic compaction keeps the changes of the retention period", () => {
  const cluster = compacting({ mode: "periodic", retention: 10 * MINUTE });
  put(cluster, "a", "k", "old");
  runFor(cluster, 9 * MINUTE);
  const recent = put(cluster, "a", "k", "recent");
  expect(compactedAt(cluster)).toBe(-1);
  runFor(cluster, 5 * MINUTE);
  expect(compactedAt(cluster)).toBeGreaterThanOrEqual(1);
  expect(compactedAt(cluster)).toBeLessThan(recent);
  runFor(cluster, 20 * MINUTE);
  expect(compactedAt(cluster)).toBe(recent);
});

test("compaction by revision keeps the last revisions, on all members", () => {
  const config = { autoCompaction: { mode: "revision", retention: 3 } } as const;
  const cluster = startCluster({ names: ["a", "b", "c"], config });
  settleCluster(cluster);
  let revision = 0;
  for (let i = 0; i < 10; i++) revision = put(cluster, "a", "k", String(i));
  runFor(cluster, 6 * MINUTE);
  expect(leaderOf(cluster)).not.toBeNull();
  for (const name of cluster.options.names) {
    const { mvcc } = stateOf(cluster, name).run?.stores ?? {};
    expect(mvcc?.compactRevision).toBe(revision - 3);
  }
});

test("a token expires --auth-token-ttl after its last use", () => {
  const cluster = startCluster({ names: ["a"], config: { authTokenTtl: 5 * SECOND } });
  settleCluster(cluster);
  call(cluster, "a", { op: "auth-user-add", name: "root", password: "p" });
  call(cluster, "a", { op: "auth-user-grant-role", user: "root", role: "root" });
  call(cluster, "a", { op: "auth-enable" });
  const login = call(cluster, "a", { op: "authenticate", name: "root", password: "p" });
  const token = login?.ok && "result" in login && "token" in login.result ? login.result.token : "";
  const list = () => call(cluster, "a", { op: "auth-user-list" }, token);
  expect(list()).toMatchObject({ ok: true });
  runFor(cluster, 7 * SECOND);
  expect(list()).toMatchObject({ message: "etcdserver: invalid auth token" });
});

test("invalid intervals are refused with etcd's messages", () => {
  expect(timingRefusal(100 * MILLISECOND, SECOND)).toBeNull();
  expect(timingRefusal(0, SECOND)).toBe("--heartbeat-interval must be >0 (set to 0ms)");
  expect(timingRefusal(300 * MILLISECOND, SECOND)).toBe(
    "--election-timeout[1000ms] should be at least as 5 times as --heartbeat-interval[300ms]",
  );
  expect(timingRefusal(SECOND, MINUTE)).toBe(
    "--election-timeout[60000ms] is too long, and should be set less than 50000ms",
  );
});

test("periodic compaction never removes a revision that was current within the retention period", () => {
  const cluster = compacting({ mode: "periodic", retention: 10 * MINUTE });
  const revisions: number[] = [];
  for (let minute = 0; minute < 22; minute++) {
    runFor(cluster, MINUTE / 2);
    revisions.push(put(cluster, "a", "k", String(minute)));
    runFor(cluster, MINUTE / 2);
    // That put was 10.5 minutes ago, and the next one 9.5.
    expect(compactedAt(cluster)).toBeLessThanOrEqual(revisions[minute - 10] ?? 1);
  }
  // etcd records a revision each minute and keeps eleven, so at minute 20 it has compacted at that of minute 9.
  expect(compactedAt(cluster)).toBe(revisions[8]);
});

test("after a snapshot the log keeps the entries with which a slow follower catches up", () => {
  const cluster = startCluster({ names: ["a"], config: { snapshotCount: 10, catchUpEntries: 4 } });
  settleCluster(cluster);
  for (let i = 0; i < 15; i++) put(cluster, "a", "k", String(i));
  runFor(cluster, SECOND);
  const { run } = stateOf(cluster, "a");
  expect(run?.snapshotIndex).toBeGreaterThan(10);
  expect(run?.node.log.storage.compactedIndex).toBe((run?.snapshotIndex ?? 0) - 4);
});
