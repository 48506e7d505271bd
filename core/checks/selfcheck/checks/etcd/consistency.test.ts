import { expect, test } from "vitest";
import type { HostState } from "../../../../host/index.js";
import { TestCluster, threeMembers } from "../../../../host/testing/cluster.js";
import { SECOND } from "../../../../kernel/index.js";
import { profileOf, type Running } from "../../../../models/etcd/index.js";
import { applyKv } from "../../../../models/etcd/mvcc/index.js";
import { CheckRunner } from "../runner.js";
import { etcdConsistencyCheck, inconsistencyOf } from "./consistency.js";

test("a member whose lessor and deadlines forget a key is found", () => {
  const cluster = new TestCluster(threeMembers());
  cluster.powerOn().run(15);
  const hosts: HostState[] = [0, 1, 2].map((node) => cluster.host(node));
  const details: string[] = [];
  const runner = new CheckRunner([etcdConsistencyCheck], hosts, {
    violate: (_invariant, detail) => details.push(detail),
    reach: () => {},
  });
  const compareAll = () => hosts.forEach((_, i) => void runner.everySecond(i * SECOND));
  compareAll();
  expect(details).toEqual([]);
  const stores = hosts[1]?.member?.run?.stores;
  if (stores === undefined) throw new Error("the member does not run");
  stores.lessor.byKey.set("a", "1");
  compareAll();
  stores.lessor.byKey.clear();
  stores.v2.expiry.live.add(1);
  compareAll();
  expect(details).toEqual([
    "the lessor has 1 keys with a lease, but there are 0",
    "it has 1 deadlines for 0 v2 keys that expire",
  ]);
});

test.each<[string, (run: Running) => void]>([
  ["lease 1 has ended, but still waits to expire", leaveClock],
  ["1 reads wait, but it does not ask for a read index", leaveRead],
  ['it has an outdated row of "a" after compacting revision 3', leaveRow],
  ["the deadline of /b waits behind a later one", misplaceDeadline],
])("a member is found if %s", (detail, spoil) => {
  const cluster = new TestCluster(threeMembers());
  cluster.powerOn().run(15);
  const { member } = cluster.host(0);
  if (!member?.run) throw new Error("the member does not run");
  expect(inconsistencyOf(member, member.run)).toBeNull();
  spoil(member.run);
  expect(inconsistencyOf(member, member.run)).toBe(detail);
});

function leaveClock({ stores }: Running): void {
  stores.lessor.clocks.set("1", { expiresAt: 0, lookAt: 0 });
}

function leaveRead({ reads }: Running): void {
  reads.next.push({ caller: null, request: { op: "kv-range", key: "a" } });
}

function leaveRow({ stores: { mvcc, lessor } }: Running): void {
  const put = { op: "kv-put", key: "a", value: "" } as const;
  for (let i = 0; i < 2; i++) applyKv(mvcc, lessor, profileOf("3.4.23"), put, []);
  mvcc.compactRevision = mvcc.revision;
}

function misplaceDeadline({ stores: { v2 } }: Running): void {
  v2.expiry.heap = [
    { at: 2, seq: 1, key: "/a" },
    { at: 1, seq: 2, key: "/b" },
  ];
}
