import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createGenerator } from "../../kernel/index.js";
import {
  type Budget,
  Cluster,
  ControlPlane,
  drainForecast,
  drainToTheEnd,
  KUBECTL_DRAIN,
  type Node,
  nodesFor,
  PLAIN_SPEC,
  type Pod,
  type PodSpec,
  pendingPod,
  type Snapshot,
  selectorOf,
  withReleasedBudgets,
} from "./index.js";

const HOST = "kubernetes.io/hostname";
const web = selectorOf({ app: "web" });

const node = (cpu: number, i: number): Node => ({
  name: `n${i}`,
  labels: { [HOST]: `n${i}` },
  taints: [],
  allocatable: { cpu, pods: 110 },
  isCordoned: false,
  isReady: true,
});

const spec = (app: string, cpu = 1, more: Partial<PodSpec> = {}): PodSpec => ({
  ...PLAIN_SPEC,
  labels: { app },
  requests: { cpu, pods: 1 },
  ...more,
});

const pods = (of: PodSpec, nodes: number[], owner: number | null = 0): Pod[] =>
  nodes.map((on, i) => ({
    ...pendingPod(`${of.labels.app}-${i}`, of, owner),
    node: on,
    phase: "Running",
    isReady: true,
  }));

const budget = (maxUnavailable: number, more: Partial<Budget> = {}): Budget => ({
  name: "web",
  namespace: "default",
  selector: web,
  limit: { kind: "maxUnavailable", value: maxUnavailable, isPercent: false },
  alwaysEvictsUnready: false,
  expectedPods: null,
  doubt: null,
  ...more,
});

function snapshot(
  cpus: number[],
  all: Pod[],
  budgets = [budget(1)],
  kind = "ReplicaSet",
): Snapshot {
  const owners = ["web", "other"].map((name) => ({
    kind,
    name,
    scale: null,
    isOrdered: kind === "StatefulSet",
  }));
  return { nodes: cpus.map(node), pods: all, owners, budgets, namespaces: [] };
}

const first = (of: Snapshot, gaps: string[] = []) =>
  drainForecast(of, [[0]], KUBECTL_DRAIN, gaps).drains[0];

test("a budget is free again when the replacement is ready, and never if it has no place", () => {
  const two = pods(spec("web"), [0, 0]);
  expect(first(snapshot([2, 2], two))?.verdict).toBe("drains");
  expect(first(snapshot([2, 0], two))).toMatchObject({
    verdict: "blocked",
    blockers: [{ pod: "web-1", cause: "no-place", homeless: { pod: "web-0" } }],
  });
});

test("the last pod of a budget leaves even if its replacement has no place", () => {
  expect(first(snapshot([2, 1], pods(spec("web"), [0, 0])))).toMatchObject({
    verdict: "drains",
    homeless: [{ pod: "web-1" }],
  });
});

test("a cordoned node counts for spreading unless taints are honoured", () => {
  const spread = (honorsTaints: boolean) => {
    const rule = { selector: web, topologyKey: HOST, maxSkew: 1, minDomains: 1 };
    const of = spec("web", 1, { spread: [{ ...rule, honorsAffinity: true, honorsTaints }] });
    return first(snapshot([9, 9, 9], pods(of, [0, 0, 1, 1, 2, 2])))?.verdict;
  };
  expect([spread(false), spread(true)]).toEqual(["blocked", "drains"]);
});

test("a drain that ends only if the right pod gets the last place depends on chance", () => {
  const all = [...pods(spec("web"), [0, 0]), ...pods(spec("other"), [0], 1)];
  expect(first(snapshot([3, 1], all))?.verdict).toBe("depends");
});

test("a pod that has room only if the scheduler puts another one right is unsure, however the nodes are ordered", () => {
  const all = [...pods(spec("other", 1), [0], 1), ...pods(spec("web", 2), [0])];
  const unsureWith = (cpus: number[]) =>
    first(snapshot(cpus, all, []))?.unsure.map(({ pod }) => pod);
  // The small pod takes the emptier node if it comes first.
  expect([unsureWith([3, 2, 1]), unsureWith([3, 1, 2])]).toEqual([["web-0"], ["web-0"]]);
  const reversed = first(snapshot([3, 2, 1], all.toReversed(), []));
  expect(reversed).toMatchObject({ verdict: "drains", homeless: [], unsure: [{ pod: "web-0" }] });
  // Here all choices have the same result.
  expect([unsureWith([3, 2, 2]), unsureWith([3, 3]), unsureWith([3, 1, 1])]).toEqual([[], [], []]);
});

test("what the snapshot doesn't say makes a drain unknown only if it could block it", () => {
  const unsure = spec("web", 1, { doubts: ["its volume is missing"] });
  expect(first(snapshot([2, 2], pods(unsure, [0, 0])))?.verdict).toBe("unknown");
  expect(first(snapshot([2, 2], pods(unsure, [0, 1])))?.verdict).toBe("drains");
  expect(first(snapshot([2, 2], pods(spec("web"), [0])), ["no budgets"])?.verdict).toBe("unknown");
});

test("a budget of an operator is unknown until the user says that it is lifted", () => {
  const held = snapshot([2, 2], pods(spec("web"), [0]), [budget(0, { doubt: "an operator" })]);
  expect(first(held)?.verdict).toBe("unknown");
  expect(first(withReleasedBudgets(held, [{ name: "w*", after: 5 }]))?.verdict).toBe("drains");
});

test("a missing flag doesn't hide a budget that blocks the drain", () => {
  const bare = pods(spec("debug"), [0], null);
  expect(first(snapshot([2, 2], bare))?.verdict).toBe("needs-flags");
  expect(first(snapshot([2, 2], [...bare, ...pods(spec("web"), [0])], [budget(0)]))).toMatchObject({
    verdict: "blocked",
    objections: [{ cause: "no-controller" }],
    blockers: [{ cause: "budget-needs-all" }],
  });
});

test("a replacement of higher priority preempts as few pods as it needs", () => {
  const all = [...pods(spec("web", 1, { priority: 9 }), [0]), ...pods(spec("other"), [1, 1], 1)];
  expect(first(snapshot([1, 2], all))?.preempted).toEqual(["other-1"]);
});

test("the pods of a node that is down never finish terminating", () => {
  const up = snapshot([2, 2], pods(spec("web"), [0]), []);
  const down = { ...up, nodes: up.nodes.map((each, i) => ({ ...each, isReady: i > 0 })) };
  expect(first(down)?.blockers).toEqual([{ pod: "web-0", cause: "node-down" }]);
});

const clusters = fc
  .record({
    cpus: fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 3, maxLength: 3 }),
    places: fc.array(fc.nat(2), { maxLength: 5 }),
    others: fc.array(fc.nat(2), { maxLength: 4 }),
    isApart: fc.boolean(),
    priority: fc.nat(1),
    kind: fc.constantFrom("ReplicaSet", "StatefulSet"),
  })
  .map(({ cpus, isApart, kind, others, places, priority }) => {
    const term = { selector: web, namespaces: ["default"], namespaceSelector: null };
    const antiAffinity = isApart ? [{ ...term, topologyKey: HOST }] : [];
    const all = [
      ...pods(spec("web", 1, { antiAffinity, priority }), places),
      ...pods(spec("other"), others, 1),
    ];
    return snapshot(cpus, all, [budget(1)], kind);
  });

test("the answer for a node doesn't depend on the nodes that were tried before", async () => {
  await fc.assert(
    fc.property(clusters, (each) => {
      const all = drainForecast(each, [[1], [2], [0]], KUBECTL_DRAIN);
      expect(all.drains[2]).toEqual(first(each));
    }),
    { numRuns: 30 },
  );
});

test("no node of a budget drains while it allows nothing and no pod is starting", async () => {
  const waiting = pendingPod("late", spec("web", 1, { doubts: ["it has no volume"] }), 0);
  const late = fc.constantFrom<Pod>(
    { ...waiting, isStuck: true },
    { ...waiting, node: 1, isFailing: true },
  );
  await fc.assert(
    fc.property(clusters, late, (each, pod) => {
      const all = [...each.pods, ...pods(spec("web"), [0]), pod];
      expect(first({ ...each, pods: all })?.verdict).not.toBe("drains");
    }),
    { numRuns: 30 },
  );
});

test("after a drain, the indexes equal new ones, and no waiting pod has a place", async () => {
  await fc.assert(
    fc.property(clusters, (each) => {
      const cluster = new Cluster(each);
      const random = createGenerator(1, "scheduler");
      const times = { startTime: () => 2, stopTime: () => 1 };
      const plane = new ControlPlane(cluster, { choice: "random", random, ...times });
      drainToTheEnd(plane, [0], KUBECTL_DRAIN);
      plane.setCordoned(0, false);
      plane.settle();
      const fresh = new Cluster(cluster.snapshot());
      expect(cluster.free).toEqual(fresh.free);
      const counts = (of: Cluster) => [of.healthy[0]?.total, of.owned.map(({ byNode }) => byNode)];
      expect(counts(cluster)).toEqual(counts(fresh));
      expect(cluster.unready()).toEqual(fresh.unready());
      if (each.owners[0]?.isOrdered) return;
      for (const id of plane.waiting) expect(nodesFor(fresh, fresh.pod(id).spec)).toEqual([]);
    }),
  );
});
