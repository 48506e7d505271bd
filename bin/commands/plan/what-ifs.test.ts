import { describe, expect, test } from "vitest";
import { budget, documents, type Item, list, nodes, plan, pods } from "./testing/cluster.js";

const containers = (cpu: string) => [{ name: "main", resources: { requests: { cpu } } }];

const workload = (kind: string, app: string, cpu: string, more = {}, metadata = {}): Item => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name: app, namespace: "shop", ...metadata },
  spec: {
    template: { metadata: { labels: { app } }, spec: { containers: containers(cpu) } },
    ...more,
  },
});

const web = (cpu: string, more = {}, metadata = {}) =>
  workload("Deployment", "web", cpu, { replicas: 3, ...more }, metadata);

const SAVED = { uid: "1" };
const cluster = (...items: Item[]) => list(...nodes(3), ...pods("web", [1, 1, 2]), ...items);

/** The CPUs that are requested on each node. */
async function used(...files: (string | object)[]): Promise<number[]> {
  const { text } = await plan("capacity --json", Object.fromEntries(files.entries()));
  return JSON.parse(text).hosts.map((host: { used: number[] }) => (host.used[0] ?? 0) / 1_000);
}

describe("a new template", () => {
  test("leaves each pod on its node while it fits, and moves the others", async () => {
    expect(await used(cluster(), documents(web("1")))).toEqual([2, 1, 0]);
    expect(await used(cluster(), documents(web("3")))).toEqual([3, 3, 3]);
  });

  test("is applied if the object still has its uid, with or without the old one", async () => {
    const edited = documents({ ...web("1", {}, SAVED), status: { readyReplicas: 3 } });
    expect(await used(cluster(web("100m", {}, SAVED)), edited)).toEqual([2, 1, 0]);
    expect(await used(cluster(), edited)).toEqual([2, 1, 0]);
  });

  test("changes nothing in a paused Deployment, or as part of a newer dump", async () => {
    expect(await used(cluster(), documents(web("1", { paused: true })))).toEqual([0.2, 0.1, 0]);
    const [old, newer] = [web("100m", {}, SAVED), web("1", {}, SAVED)];
    expect(await used(cluster(old), cluster(newer))).toEqual([0.2, 0.1, 0]);
  });

  test.each([
    ["capacity", 1],
    ["drain", 3],
    ["rollout -n 2 -w 1", 3],
  ])("that fits nowhere ends plan %s with %d", async (words, code) => {
    const a = cluster(budget("web", { maxUnavailable: 1 }));
    expect((await plan(words, { a, b: documents(web("1")) })).code).toBe(0);
    expect((await plan(words, { a, b: documents(web("6")) })).code).toBe(code);
  });

  test("that fits no node is not left to an autoscaler", async () => {
    const status = "- name: n\n  cloudProviderTarget: 3\n  maxSize: 9\n";
    const metadata = { name: "cluster-autoscaler-status", namespace: "kube-system" };
    const a = cluster({ kind: "ConfigMap", metadata, data: { status } });
    const codeFor = async (cpu: string) =>
      (await plan("capacity", { a, b: documents(web(cpu, { replicas: 4 })) })).code;
    expect([await codeFor("3"), await codeFor("6")]).toEqual([0, 3]);
  });
});

test("an edited budget with its uid and its old status is applied", async () => {
  const saved = (limit: object) => ({
    ...budget("web", limit, SAVED),
    status: { disruptionsAllowed: 0 },
  });
  const a = cluster(saved({ minAvailable: 3 }));
  expect((await plan("drain", { a })).code).toBe(1);
  expect((await plan("drain", { a, b: documents(saved({ minAvailable: 2 })) })).code).toBe(0);
});

describe("a DaemonSet", () => {
  const agent = (cpu: string) => documents(workload("DaemonSet", "agent", cpu));
  const [first, second, third] = nodes(3) as [Item, Item, Item];
  const tainted = { ...third, spec: { taints: [{ key: "gpu", effect: "NoSchedule" }] } };
  const a = list(first, second, tainted, ...pods("db", [2], {}, { containers: containers("3") }));

  test("in a later file gets a pod on each node that it tolerates", async () => {
    expect(await used(a, agent("1"))).toEqual([1, 4, 0]);
    const { code, text } = await plan("capacity", { a, b: agent("2") });
    expect([code, text]).toEqual([1, expect.stringContaining("shop/agent-n2 has no place")]);
    expect(text).toMatch(/cpu on n2.*changed +DaemonSet shop.agent gets 2 new pods/s);
  });

  test("replaces its pods, and doesn't add to them", async () => {
    const ownerReferences = [{ kind: "DaemonSet", name: "agent" }];
    const running = list(...nodes(2), ...pods("agent", [1, 2], { ownerReferences }));
    expect(await used(running, agent("100m"))).toEqual([0.1, 0.1]);
    expect(await used(running, agent("1"))).toEqual([1, 1]);
  });

  test("fits only if each of its nodes has room", async () => {
    expect((await plan("capacity --fit", { "fit.yaml": agent("1"), a })).code).toBe(0);
    const { code, text } = await plan("capacity --fit", { "fit.yaml": agent("2"), a });
    expect([code, text]).toEqual([1, expect.stringContaining("no room on n2")]);
  });
});

test("a workload of an unknown kind gets no verdict, and a Job is named", async () => {
  const answer = (kind: string) =>
    plan("capacity", { a: cluster(), b: documents(workload(kind, "api", "1")) });
  expect(await answer("Rollout")).toEqual({
    code: 3,
    text: expect.stringContaining("Rollout shop/api"),
  });
  expect(await answer("Job")).toEqual({
    code: 0,
    text: expect.stringContaining("manifests of Jobs"),
  });
});

describe("sizes that cannot be true", () => {
  const hosts = (cpu: number) => `name,cpu,memory\na,${cpu},15Gi\nb,${cpu},15Gi\n`;
  const services = (host: string) => `name,cpu,memory,host\ndb,3,1Gi,a\ncache,3,1Gi,${host}\n`;

  test("a host with more than it holds gets no pass, and is not enough", async () => {
    const ask = (host: string) =>
      plan("capacity --json --workload", { w: services(host), h: hosts(4) });
    expect((await ask("b")).code).toBe(0);
    const { code, text } = await ask("a");
    expect([code, JSON.parse(text).fewest.hosts]).toEqual([3, 2]);
  });

  test("pods without requests don't show that a node can go", async () => {
    const bare = (count: number) =>
      pods("bare", Array(count).fill(2), {}, { containers: [{ name: "main" }] });
    expect((await plan("capacity --without n3", { a: cluster(...bare(1)) })).code).toBe(0);
    const { code, text } = await plan("capacity --without n3", { a: cluster(...bare(2)) });
    expect([code, text]).toEqual([3, expect.stringContaining("2 of 5 pods")]);
  });
});
