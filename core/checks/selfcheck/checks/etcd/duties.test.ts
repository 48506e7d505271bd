import { expect, test } from "vitest";
import type { HostState } from "../../../../host/index.js";
import { TestCluster, threeMembers } from "../../../../host/testing/cluster.js";
import { SECOND } from "../../../../kernel/index.js";
import { CheckRunner } from "../runner.js";
import { etcdDutiesCheck } from "./duties.js";

/** Three members that run, and a check that has not seen any disturbance. */
function watched() {
  const cluster = new TestCluster(threeMembers());
  cluster.powerOn().run(15);
  const hosts: HostState[] = [0, 1, 2].map((node) => cluster.host(node));
  const found: string[] = [];
  const runner = new CheckRunner([etcdDutiesCheck], hosts, {
    violate: (invariant) => found.push(invariant),
    reach: () => {},
  });
  const run = hosts[0]?.member?.run ?? null;
  if (run === null) throw new Error("the member does not run");
  const wait = (from: number, until: number) => {
    for (let second = from; second <= until; second++) runner.everySecond(second * SECOND);
  };
  return { runner, run, found, wait };
}

test("members that do their duty are left in peace", () => {
  const { found, wait } = watched();
  wait(1, 30);
  expect(found).toEqual([]);
});

test("a member whose name the others don't know is found", () => {
  const { run, found, wait } = watched();
  const { members } = run.stores.membership;
  const [id, member] = [...members][1] ?? [];
  if (id === undefined || member === undefined) throw new Error("there is no other member");
  members.set(id, { ...member, name: "" });
  wait(1, 30);
  expect(found).toEqual(["etcd-members-known"]);
});

test("a log that is never written into a snapshot is found", () => {
  const { run, found, wait } = watched();
  run.stores.applied.index += 1_000_000;
  wait(1, 1);
  expect(found).toEqual(["etcd-log-length"]);
});

test("a request that outlives its timeout is found, even without a leader", () => {
  const { runner, run, found, wait } = watched();
  runner.observe({ kind: "fault.begin", id: 0, fault: { kind: "partition" } }, -1, SECOND);
  const since = run.nextDue;
  run.requests.set(run.nextRequest++, { caller: null, purpose: "v3", since, deadline: 0 });
  wait(1, 2);
  expect(found).toEqual([]);
  run.nextDue += 20 * SECOND;
  // So far the clock may only have been set back.
  wait(3, 4);
  expect(found).toEqual([]);
  run.nextDue += SECOND;
  wait(5, 5);
  expect(found).toEqual(["etcd-request-timeout"]);
});

test("an error of an undisturbed member is found", () => {
  const { runner, found } = watched();
  const fact = { kind: "client.unknown", client: "app", call: 1, why: "unavailable" } as const;
  const refuse = (message: string, second: number) =>
    runner.observe({ ...fact, message }, -1, second * SECOND);
  refuse("", 20);
  refuse("etcdserver: rpc not supported for learner", 20);
  refuse("etcdserver: too many requests", 2);
  expect(found).toEqual([]);
  refuse("etcdserver: too many requests", 20);
  expect(found).toEqual(["etcd-serves-when-calm"]);
});
