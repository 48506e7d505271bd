import { expect, test } from "vitest";
import { type Item, list, nodes, plan, pods } from "./testing/cluster.js";

const AT = "2027-01-11T09:00:00Z";

const metrics = (app: string, count: number, memory: string): Item[] =>
  Array.from({ length: count }, (_, i) => ({
    apiVersion: "metrics.k8s.io/v1beta1",
    kind: "PodMetrics",
    metadata: { namespace: "shop", name: `${app}-${i}` },
    timestamp: AT,
    containers: [{ name: "main", usage: { cpu: "123456n", memory } }],
  }));

/** Three nodes of 8Gi, each with two pods that request no memory. */
const CLUSTER = [...nodes(3), ...pods("web", [1, 1, 2, 2, 3, 3])];
const run = (words: string, ...more: Item[]) =>
  plan(words, { "c.json": list(...CLUSTER, ...more) });
const [HEAVY, LIGHT] = [metrics("web", 6, "3Gi"), metrics("web", 6, "1Gi")];

test.each([
  "capacity --lose host --require stays-down=0",
  "capacity --down 1 --require update",
  "capacity --without n1 --require unplaced=0",
  "drain --require outages=0",
])("%s is unknown if a node would overflow, and holds otherwise", async (words) => {
  const { code, text } = await run(words, ...HEAVY);
  expect(text).toMatch(/: (UNKNOWN|unknown)\b/);
  expect(text).toContain(
    `its pods would use 9Gi of memory, and it has 8Gi (by one sample of ${AT})`,
  );
  expect(code).toBe(3);
  expect((await run(words, ...LIGHT)).code).toBe(0);
});

test("an overflow leaves open whether the pods of a drain have a place", async () => {
  const { code, text } = await run("drain", ...HEAVY);
  expect(text).toMatch(/^Could not tell \(unplaced\): after the drain of n1, .*would use/);
  expect(code).toBe(3);
});

test("the fewest hosts hold what the pods use", async () => {
  const { text } = await run("capacity", ...HEAVY);
  expect(text).toContain(
    "3 of 3 hosts are enough for the pods; at least 3 are needed for the memory in use",
  );
  expect(text).toContain(
    `18Gi of 24Gi of memory is used, and 0 is requested (one sample of ${AT})`,
  );
  expect((await run("capacity", ...metrics("web", 6, "2Gi"))).text).toMatch(/^2 of 3 hosts/m);
});

test("more pods fit by requests, but a limit needs the unused memory too", async () => {
  const { text } = await run("capacity --fit memory=2Gi --require fit=4", ...HEAVY);
  expect(text).toMatch(/^12 more pods/m);
  expect(text).toContain("fit=4: UNKNOWN: the memory in use leaves room for 3");
  expect((await run("capacity --fit memory=2Gi --require fit=3", ...HEAVY)).code).toBe(0);
});

test("a node's own processes count beyond their reservation", async () => {
  const lose = async (capacity: string) => {
    const own = nodes(3).flatMap((node) => [
      { ...node, status: { ...(node.status as object), capacity: { memory: capacity } } },
      { kind: "NodeMetrics", metadata: node.metadata, usage: { memory: "7.5Gi" } },
    ]);
    const items = list(...own, ...CLUSTER.slice(3), ...LIGHT);
    return (await plan("capacity --lose host --require unplaced=0", { "c.json": items })).code;
  };
  expect([await lose("8Gi"), await lose("12Gi")]).toEqual([3, 0]);
});

test("pods without a sample, or without metrics and a request, are named", async () => {
  expect((await run("capacity", ...LIGHT.slice(1))).text).toContain(
    "counted by request: shop/web-0",
  );
  expect((await run("capacity")).text).toContain("unknown, so 6 pods without a request for memory");
});
