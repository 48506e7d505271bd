import { expect, test } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

const cluster = (...items: object[]) => ({ a: list(...nodes(3), ...items) });

/** The pod of another ReplicaSet of the same Deployment. */
const updated = (app: string, node: number) =>
  pods(app, [node], {
    name: `${app}-next`,
    labels: { app, "pod-template-hash": "abc" },
    ownerReferences: [{ kind: "ReplicaSet", name: `${app}-abc`, controller: true }],
  });

test("the answer begins with the workloads, and leaves out those that stay up", async () => {
  const [crashing] = pods("half", [2], { name: "crashing" });
  const { text } = await plan(
    "drain",
    cluster(
      ...pods("dns", [1, 1]),
      ...pods("db", [1, 2]),
      budget("db", { minAvailable: 2 }),
      ...pods("guarded", [3, 3]),
      budget("guarded", { minAvailable: 1 }),
      ...pods("web", [1]),
      ...updated("web", 2),
      ...pods("half", [3]),
      { ...crashing, status: { conditions: [{ type: "Ready", status: "False" }] } },
      ...pods("queue", [2], { finalizers: ["example.com/flush"] }),
    ),
  );
  expect(
    text.split("\n\n")[0],
  ).toBe(`Failed (ends): 2 of 3 nodes cannot be drained; 1 of 3 nodes can be drained
  Deployment shop/db blocks n1, n2
  Deployment shop/queue may block n2, and loses its last ready pod in the drain of n2
  Deployment shop/dns loses its last ready pod in the drain of n1
  Deployment shop/half loses its last ready pod in the drain of n3`);
});

test.each([
  [pods("web", [1], { ownerReferences: [] }), 1, /lost +shop\/web-0/],
  [pods("web", [1], {}, { tolerations: [{ operator: "Exists" }] }), 0, /may return +shop\/web-0/],
  [[...pods("web", [1]), budget("wbe", { minAvailable: 1 })], 0, /select no pod: shop\/wbe/],
  [
    [...pods("web", [1, 2]), budget("web", { minAvailable: 1 })],
    0,
    /^Passed: all 3 nodes can be drained; each pod has a place; no workload stays down\n\n {2}no remarks +n1, n2, n3\n(?!.*warning)/s,
  ],
])("a drain that ends names its harm (%#)", async (items, code, text) => {
  expect(await plan("drain --force", cluster(...items))).toEqual({
    code,
    text: expect.stringMatching(text),
  });
});

test.each(["", " --driver --to 2"])(
  "a rollout%s names the workloads that it interrupts",
  async (flags) => {
    const files = cluster(
      ...pods("dns", [1, 1]),
      ...pods("web", [1, 1]),
      budget("web", { minAvailable: 1 }),
    );
    const { text } = await plan(`rollout -n 4 -w 1${flags}`, files);
    expect(text).toMatch(/interrupts +Deployment shop\/dns: no ready pod for a time/);
    expect(text).not.toContain("shop/web");
  },
);
