import { expect, test } from "vitest";
import { type HostState, hostMachine } from "../../../../host/index.js";
import { TestCluster, threeMembers } from "../../../../host/testing/cluster.js";
import type { HardState } from "../../../../models/raft/index.js";
import { CheckRunner } from "../runner.js";
import { differenceAtStart } from "./restart.js";
import { raftRulesCheck } from "./rules.js";

/** Three members with a leader, and a check that sees each of their steps. */
function watched() {
  const hosts: HostState[] = [];
  const found = new Set<string>();
  const runner = new CheckRunner([raftRulesCheck], hosts, {
    violate: (invariant) => found.add(invariant),
    reach: () => {},
  });
  const cluster = new TestCluster(threeMembers(), {
    ...hostMachine,
    step(host, stimulus, now, out) {
      hostMachine.step(host, stimulus, now, out);
      runner.afterStep(hosts.indexOf(host), now);
    },
  });
  for (const node of [0, 1, 2]) hosts.push(cluster.host(node));
  cluster.powerOn().run(15);
  return { cluster, hosts, found };
}

function nodeOf(host: HostState | undefined) {
  const node = host?.member?.run?.node;
  if (node === undefined) throw new Error("the member does not run");
  return node;
}

test("members that follow the rules are left in peace", () => {
  const { cluster, found } = watched();
  cluster.run(5);
  expect([...found]).toEqual([]);
});

test("a vote that no rule explains is found at the next call", () => {
  const { cluster, hosts, found } = watched();
  const node = nodeOf(hosts.find((host) => nodeOf(host).role === "follower"));
  node.vote = node.id;
  cluster.run(1);
  expect([...found]).toEqual(["raft-election-rules"]);
});

test("a leader that forgets what a follower has is found", () => {
  const { cluster, hosts, found } = watched();
  const node = nodeOf(hosts.find((host) => nodeOf(host).role === "leader"));
  const peer = node.tracker.progress.find(({ id }) => id !== node.id);
  if (peer !== undefined) peer.match--;
  cluster.run(1);
  expect([...found]).toEqual(["raft-replication-rules"]);
});

test("a member that starts in another term than its disk has is found", () => {
  const { hosts } = watched();
  const member = hosts.find((host) => nodeOf(host).role === "follower")?.member;
  const run = member?.run ?? null;
  if (member === undefined || member === null || run === null) throw new Error("no follower");
  run.node.lead = 0;
  const { term, vote, log } = run.node;
  const onDisk = (hardState: HardState) => ({
    ...member.disk,
    starts: 2,
    durable: { ...member.disk.durable, hardState },
  });
  const commit = log.committed;
  expect(differenceAtStart(onDisk({ term, vote, commit }), run)).toBeNull();
  const detail = differenceAtStart(onDisk({ term: 99, vote, commit }), run);
  expect(detail).toBe(`its term is ${term}, but 99 on its disk`);
});

test("a disk that lacks an entry is found before any crash", () => {
  const { cluster, hosts, found } = watched();
  const disk = hosts.find((host) => nodeOf(host).role === "follower")?.member?.disk;
  disk?.durable.entries.pop();
  cluster.run(1);
  expect([...found]).toEqual(["raft-log-on-disk"]);
});
