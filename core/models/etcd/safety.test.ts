import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../kernel/testing/sample.js";
import type { EtcdBugs } from "./server/config.js";
import {
  ask,
  call,
  crash,
  deliver,
  leaderOf,
  runFor,
  runUntil,
  settleCluster,
  startCluster,
  stateOf,
  type TestCluster,
} from "./testing/cluster.js";
import { v2Digest } from "./v2store/snapshot.js";

const NAMES = ["a", "b", "c"] as const;
const name = fc.constantFrom(...NAMES);

type Action =
  | { readonly do: "put"; readonly at: string; readonly api: "v2" | "v3" }
  | { readonly do: "crash"; readonly at: string; readonly surviving: number }
  | { readonly do: "start" | "restart"; readonly at: string }
  | { readonly do: "cut"; readonly from: string; readonly to: string }
  | { readonly do: "heal" }
  | { readonly do: "wait"; readonly ms: number };

const action: fc.Arbitrary<Action> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      do: fc.constant("put" as const),
      at: name,
      api: fc.constantFrom("v2" as const, "v3" as const),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constant("crash" as const), at: name, surviving: fc.nat(4) }),
  },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("start" as const), at: name }) },
  { weight: 3, arbitrary: fc.record({ do: fc.constant("restart" as const), at: name }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant("cut" as const), from: name, to: name }) },
  { weight: 1, arbitrary: fc.constant({ do: "heal" } as const) },
  {
    weight: 5,
    arbitrary: fc.record({
      do: fc.constant("wait" as const),
      ms: fc.integer({ min: 1, max: 1500 }),
    }),
  },
);

interface Put {
  readonly id: number;
  readonly key: string;
  readonly api: "v2" | "v3";
}

function perform(cluster: TestCluster, item: Action, puts: Put[]): void {
  switch (item.do) {
    case "put": {
      if (stateOf(cluster, item.at).run === null) return;
      const key = `/k${puts.length}`;
      const request =
        item.api === "v2"
          ? ({ op: "put", key, value: "v" } as const)
          : ({ op: "kv-put", key, value: "v" } as const);
      puts.push({ id: ask(cluster, item.at, request), key, api: item.api });
      return;
    }
    case "crash":
      if (stateOf(cluster, item.at).run !== null) crash(cluster, item.at, item.surviving);
      return;
    case "restart":
      if (stateOf(cluster, item.at).run !== null) crash(cluster, item.at, 0);
      deliver(cluster, item.at, { kind: "start" });
      return;
    case "start":
      deliver(cluster, item.at, { kind: "start" });
      return;
    case "cut":
      cluster.cut.add(`${item.from}>${item.to}`);
      return;
    case "heal":
      cluster.cut.clear();
      return;
    case "wait":
      runFor(cluster, item.ms * 1000);
  }
}

/** Members at the same index have applied the same; a term has one leader at most. */
function expectSafe(cluster: TestCluster): void {
  const byIndex = new Map<number, string>();
  for (const { state } of cluster.hosts.values()) {
    if (state.run === null) continue;
    const { index, term, hashX, hashY } = state.run.stores.applied;
    const sum = `${term}/${hashX}/${hashY}`;
    expect(byIndex.get(index) ?? sum).toBe(sum);
    byIndex.set(index, sum);
  }
  const leaders = new Map<number, string>();
  for (const { member, fact } of cluster.facts) {
    if (fact.kind !== "etcd.role" || fact.role !== "leader") continue;
    expect(leaders.get(fact.term) ?? member).toBe(member);
    leaders.set(fact.term, member);
  }
}

function recover(cluster: TestCluster): string {
  cluster.cut.clear();
  for (const at of NAMES) deliver(cluster, at, { kind: "start" });
  const leader = settleCluster(cluster);
  runFor(cluster, 3_000_000);
  return leaderOf(cluster) ?? leader;
}

function safety(bugs: EtcdBugs): fc.Property<[Action[], number]> {
  return fc.property(
    fc.array(action, { maxLength: 80, size: "max" }),
    fc.nat(1000),
    (actions, seed) => {
      const cluster = startCluster({
        names: NAMES,
        seed,
        config: { snapshotCount: 8, catchUpEntries: 2, preVote: seed % 2 === 0, bugs },
      });
      settleCluster(cluster);
      const puts: Put[] = [];
      for (const item of actions) {
        perform(cluster, item, puts);
        expectSafe(cluster);
      }
      const acknowledged = puts.filter(({ id }) => cluster.replies.get(id)?.[0]?.ok === true);
      const leader = recover(cluster);
      expectSafe(cluster);
      for (const { key, api } of acknowledged) {
        const request =
          api === "v2"
            ? ({ op: "get", key, quorum: true } as const)
            : ({ op: "kv-range", key } as const);
        const found = call(cluster, leader, request);
        expect(found).toMatchObject(api === "v2" ? { ok: true } : { result: { count: 1 } });
      }
      runUntil(cluster, () => false, 1_000_000);
      const digests = NAMES.map((at) => {
        const run = stateOf(cluster, at).run;
        return run === null ? null : v2Digest(run.stores.v2);
      });
      expect(new Set(digests).size).toBe(1);
    },
  );
}

test("despite crashes and partitions, members agree, terms have one leader, and no acknowledged put is lost", async () => {
  // Would have caught: answering before the entry is on a quorum's disks, entries written before the
  // snapshot they stand on, a restart that applies twice.
  await fc.assert(safety({}), { numRuns: runs(60) });
});

test("the same search finds a member that acknowledges writes before they are synced", async () => {
  await expect(
    fc.assert(safety({ ackBeforeSync: true }), { numRuns: 150, seed: 1, endOnFailure: true }),
  ).rejects.toThrow(/^Property failed after/);
});
