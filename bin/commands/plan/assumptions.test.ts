import { expect, test } from "vitest";
import { budget, deployment, list, nodes, plan, pods } from "./testing/cluster.js";

const answer = async (words: string, ...items: object[]): Promise<string> =>
  (await plan(words, { "cluster.json": list(...items) })).text;
const nodesWith = (...statuses: object[]): object[] =>
  nodes(statuses.length).map((node, i) => ({
    ...node,
    status: { ...(node.status as object), ...statuses[i] },
  }));

test.each([
  ["role", /^Could not tell \(ends\): .*label role/, false],
  ["pod-template-hash", /cannot be drained/, true],
])(
  "a budget that selects by %s, which the template lacks, gives %s",
  async (key, title, hasRemedy) => {
    const labels = { app: "db", [key]: "7f9" };
    const owner = { ...deployment("db", 1, { name: "db-7f9" }), kind: "ReplicaSet" };
    const strict = budget("db", { minAvailable: 1, selector: { matchLabels: labels } });
    const text = await answer(
      "drain --node n1",
      ...nodes(2),
      ...pods("db", [1], { labels }),
      owner,
      strict,
    );
    expect(text).toMatch(title);
    expect(/kubectl .*(?:patch|scale)/.test(text)).toBe(hasRemedy);
  },
);

test.each([
  [1, /^Could not tell \(ends\): .*observedGeneration/],
  [2, /^Passed: n1 can be drained/],
])(
  "a budget of generation 2 whose status is of generation %i gives %s",
  async (observedGeneration, title) => {
    const own = {
      ...budget("web", { minAvailable: 1 }, { generation: 2 }),
      status: { observedGeneration, disruptionsAllowed: 1 },
    };
    expect(await answer("drain --node n1", ...nodes(2), ...pods("web", [1, 2]), own)).toMatch(
      title,
    );
  },
);

test("no update begins if no node is ready", async () => {
  const down = { conditions: [{ type: "Ready", status: "False" }] };
  const text = await answer("capacity --down 1", ...nodesWith(down, down, down));
  expect(text).toMatch(/^Failed \(update\): no node is ready\n/);
  expect(text).not.toContain("at once");
});

test("a release skips the nodes of another OS, even if they are the majority", async () => {
  const images = [
    "Ubuntu 22.04.4 LTS",
    "Ubuntu 24.04 LTS",
    "Flatcar Container Linux by Kinvolk 4081.2.0 (Oklo)",
  ];
  const mixed = nodesWith(...images.map((osImage) => ({ nodeInfo: { osImage } })));
  const cluster = list(...mixed, ...pods("db", [1]), budget("db", { minAvailable: 1 }));
  const { code, text } = await plan("rollout --to 4152.0.0 -n 2 -w 1", { "cluster.json": cluster });
  expect(text).toContain("skips n1 (Ubuntu), n2 (Ubuntu)");
  expect(text).toMatch(
    /^Passed.*\nThe plan leaves out 2 hosts with another OS: n1, n2.\n1 host to /,
  );
  expect(text).not.toMatch(/already|had it before/);
  expect(code).toBe(0);
});

test("a drain says that it needs a scheduler which doesn't pack nodes", async () => {
  const sized = (cpu: string, memory = "0") => ({
    containers: [{ name: "main", resources: { requests: { cpu, memory } } }],
  });
  const text = await answer(
    "drain --node n1",
    ...nodes(3).map((node, i) =>
      i === 2 ? { ...node, spec: { taints: [{ key: "own", effect: "NoSchedule" }] } } : node,
    ),
    ...pods("any", [1], {}, { ...sized("1"), tolerations: [{ key: "own", operator: "Exists" }] }),
    ...pods("web", [1, 1], {}, sized("500m")),
    ...pods("big", [2], {}, sized("3", "7Gi")),
    budget("web", { minAvailable: 1 }),
  );
  expect(text).toMatch(/^Passed: n1 can be drained.*packs nodes/s);
});
