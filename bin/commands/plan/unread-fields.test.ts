import { expect, test } from "vitest";
import { deployment, documents, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

const cluster = (...items: Item[]) => list(...nodes(3), ...pods("web", [1, 2]), ...items);

test.each(["drain", "rollout -n 2 -w 1", "capacity --lose host"])(
  "plan %s names a field that it doesn't know, and gives no verdict",
  async (words) => {
    const known = pods("api", [3], {}, { hostnameOverride: "api", future: null });
    expect((await plan(words, { a: cluster(...known) })).code).toBe(0);
    const { code, text } = await plan(words, {
      a: cluster(...pods("api", [3], {}, { pin: "n3" })),
    });
    expect(text.replace(/\s+/g, " ")).toContain("shop/api-0 has the field spec.pin");
    expect(code).toBe(3);
  },
);

test.each([
  ["spec.drainClass", { ...nodes(4)[3], spec: { drainClass: "slow" } }],
  ["spec.containers.needs", pods("api", [3], {}, { containers: [{ name: "a", needs: {} }] })[0]],
  [
    "status.extraNodeAllocatableResources",
    { ...pods("api", [3])[0], status: { extraNodeAllocatableResources: [{}] } },
  ],
])("so it does for %s", async (path, item) => {
  const { code, text } = await plan("drain --json", { a: cluster(item as Item) });
  expect([code, text]).toEqual([3, expect.stringContaining(`the field ${path},`)]);
});

test("a misspelt field in the template of a manifest is named", async () => {
  const change = documents(deployment("web", 2)).replace(
    "containers:",
    "nodeSelecter: {}\n      containers:",
  );
  const { code, text } = await plan("capacity --json", { a: cluster(), b: change });
  expect([code, text]).toEqual([3, expect.stringContaining("spec.template.spec.nodeSelecter")]);
});

test.each([
  [{ schedulingGroup: { podGroupName: "train" } }, "a group of pods"],
  [{ volumes: [{ name: "data", gcePersistentDisk: { pdName: "d" } }] }, "a disk without a claim"],
])("%j puts only the drain of that pod in doubt", async (spec, doubt) => {
  const files = { a: cluster(...pods("api", [3], {}, spec)) };
  expect((await plan("drain --node n1", files)).code).toBe(0);
  const { code, text } = await plan("drain --node n3 --json", files);
  expect([code, text]).toEqual([3, expect.stringContaining(doubt)]);
});

test.each([
  [{ requests: { cpu: "1" } }, 1],
  [undefined, 0],
])("a pod with the resources %j and 3 CPUs in its status gives %d", async (resources, code) => {
  const held = { resources: { requests: { cpu: "3" } }, allocatedResources: { cpu: "3" } };
  const status = { phase: "Running", containerStatuses: [{ name: "main" }], ...held };
  const cache = { ...pods("cache", [2], {}, { resources })[0], status } as Item;
  const web = pods("web", [1], {}, { resources: { requests: { cpu: "2" } } });
  expect((await plan("drain --node n1", { a: list(...nodes(2), cache, ...web) })).code).toBe(code);
});
