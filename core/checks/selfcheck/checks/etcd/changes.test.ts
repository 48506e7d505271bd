import { expect, test } from "vitest";
import type { HostState } from "../../../../host/index.js";
import { TestCluster, threeMembers } from "../../../../host/testing/cluster.js";
import { SECOND } from "../../../../kernel/index.js";
import { CheckRunner } from "../runner.js";
import { etcdChangesCheck } from "./changes.js";

/** A check of three members that run, and what it found. */
function watched() {
  const cluster = new TestCluster(threeMembers());
  cluster.powerOn().run(15);
  const hosts: HostState[] = [0, 1, 2].map((node) => cluster.host(node));
  const found: string[] = [];
  const runner = new CheckRunner([etcdChangesCheck], hosts, {
    violate: (_invariant, detail) => found.push(detail),
    reach: () => {},
  });
  const remove = (second: number) => {
    const host = hosts[2]?.config.name ?? "";
    const action = { kind: "operator.action", do: "member-remove", host } as const;
    runner.observe(action, -1, second * SECOND);
  };
  return { runner, found, remove };
}

test("a change that a healthy cluster refuses is found", () => {
  const { runner, found, remove } = watched();
  remove(20);
  runner.everySecond(23 * SECOND);
  expect(found).toEqual([]);
  runner.everySecond(25 * SECOND);
  expect(found[0]).toContain("has no effect, although all members are connected");
});

test("a change that happened is right", () => {
  const { runner, found, remove } = watched();
  remove(20);
  runner.observe({ kind: "etcd.member-removed", member: "1" }, 0, 21 * SECOND);
  runner.everySecond(30 * SECOND);
  expect(found).toEqual([]);
});

test("a cluster may refuse changes for a while after a fault", () => {
  const { runner, found, remove } = watched();
  runner.observe({ kind: "fault.begin", id: 0, fault: { kind: "partition" } }, -1, 10 * SECOND);
  runner.observe({ kind: "fault.end", id: 0 }, -1, 15 * SECOND);
  remove(20);
  runner.everySecond(30 * SECOND);
  expect(found).toEqual([]);
});
