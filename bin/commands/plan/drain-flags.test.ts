import { expect, test } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

const zoned = nodes(3).map((node, i) => ({
  ...node,
  metadata: { name: `n${i + 1}`, labels: { zone: "aab"[i] } },
}));
const SLEEPS = {
  terminationGracePeriodSeconds: 600,
  containers: [{ name: "main", lifecycle: { preStop: { sleep: { seconds: 120 } } } }],
};
const a = list(
  ...zoned,
  ...pods("web", [1]),
  budget("web", { minAvailable: 1 }),
  ...pods("runner", [2], {}, SLEEPS),
);

test.each([
  ["-l zone=a --ignore-daemonsets", "n1 blocked, n2 drains"],
  ["-l zone!=a", "n3 drains"],
  ["-l zone=a --pod-selector app!=web", "n1 drains, n2 drains"],
  ["--node n2 --timeout 1m", "n2 blocked"],
  ["--node n2 --timeout 3m", "n2 drains"],
  ["--node n2 --timeout 0", "n2 drains"],
  ["--node n2 --timeout 1m --grace-period 30", "n2 drains"],
  ["--node n2 --timeout 1m --grace-period=-1", "n2 blocked"],
])("plan drain %s: %s", async (flags, expected) => {
  const { drains } = JSON.parse((await plan(`drain --json ${flags}`, { a })).text);
  const said = drains.map(
    (each: { nodes: string[]; verdict: string }) => `${each.nodes} ${each.verdict}`,
  );
  expect(said.join(", ")).toBe(expected);
});

test.each([
  ["drain --node n2", 0],
  ["drain --node n2 --require outages=0", 1],
  ["drain --node n2 --require outages=1", 0],
  ["drain --node n3 --require outages=0", 0],
])("an outage and %s: exit %i", async (words, code) => {
  expect((await plan(words, { a })).code).toBe(code);
});

test.each([
  [[1], "", { holds: false, isUnknown: false }],
  [[1, 2, 3], "", { holds: true }],
  [[1, 2, 3], " --policy fcos", { holds: false, isUnknown: true }],
])("a rollout with pods on %j%s, and no outage allowed", async (on, flags, result) => {
  const items = list(...zoned, ...pods("web", on), budget("web", { maxUnavailable: 1 }));
  const { text } = await plan(`rollout --json -n 4 -w 1 --require outages=0${flags}`, { a: items });
  expect(JSON.parse(text).rollouts[0].limits).toMatchObject([result]);
});

test("a limit on outages is unknown if a pod may hold the rollout up", async () => {
  const held = pods("web", [1, 2, 3], { finalizers: ["example.com/keep"] });
  const items = list(...zoned, ...held, budget("web", { maxUnavailable: 1 }));
  const { text } = await plan("rollout --json -n 4 -w 1 --require outages=0", { a: items });
  expect(JSON.parse(text).rollouts[0]).toMatchObject({
    verdict: "unknown",
    limits: [{ holds: false, isUnknown: true }],
  });
});

test.each([
  ["master", 3, /quorum: UNKNOWN, because the inventory names no members.*group "etcd"/s],
  ["etcd", 0, /quorum: holds/],
])("a limit on the quorum, with three hosts in the group %s", async (group, code, says) => {
  const files = { "hosts.ini": `[${group}]\ncp-[1:3]\n\n[node]\nworker-[1:4]\n` };
  const result = await plan("rollout -n 4 -w 1 --require quorum --policy rolling", files);
  expect(result.text).toMatch(says);
  expect(result.code).toBe(code);
});
