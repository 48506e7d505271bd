import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { IS_FULL, sampled } from "../../../core/kernel/testing/sample.js";
import { whyNot } from "../../live/needs.js";
import { type Item, item } from "./api.js";
import { prepare } from "./clusters.js";
import { KubernetesLab } from "./lab.js";
import { atRest } from "./rest.js";
import { clear, roll } from "./rollouts.js";
import { NAMESPACE, objectsOf, type Workload } from "./workloads.js";

const PAIR: Workload = {
  kind: "Deployment",
  isParallel: false,
  replicas: 2,
  cpu: "250m",
  rule: "one on a node",
  crashes: undefined,
  budget: { maxUnavailable: 1 },
  hasSecondBudget: undefined,
  security: "baseline",
  change: undefined,
  isHeld: undefined,
};

const quotaOf = (pods: number): Item =>
  item("ResourceQuota", { name: "pods", namespace: NAMESPACE }, { spec: { hard: { pods } } });

describe.skipIf(whyNot("kubernetes") !== null)("the lab", { timeout: 180_000 }, () => {
  let lab: KubernetesLab;

  beforeAll(async () => {
    lab = await KubernetesLab.start({ hasPriorityClasses: true });
    await prepare(lab);
    lab.startOwners();
  }, 180_000);
  afterEach(() => clear(lab), 180_000);
  afterAll(() => lab.stop());

  /** Creates two nodes and one workload, and waits for rest. */
  async function start(id: string, workload: Partial<Workload> = {}) {
    const workloads = [{ ...PAIR, ...workload }];
    const objects = objectsOf({ cpus: ["2", "2"], zones: 2, hasDaemon: false, workloads }, id);
    for (const object of objects) await lab.api.create(object);
    return { objects, state: await atRest(lab, objects) };
  }

  test.each(sampled(["Deployment", "StatefulSet"] as const))(
    "finds that a drain hangs on the pod of a %s that a finalizer holds",
    async (kind) => {
      const id = kind.toLowerCase();
      const { objects, state } = await start(id, { kind });
      for (const pod of state.pods) {
        await lab.api.patch(pod, { metadata: { finalizers: ["lab.example/hold"] } });
      }
      const held = state.pods.find(({ spec }) => spec?.nodeName === `${id}-n1`);
      const pods = [[`${NAMESPACE}/${held?.metadata.name}`]];
      expect(await roll(lab, objects, state)).toEqual({ node: `${id}-n1`, pods });
    },
  );

  test.runIf(IS_FULL)("ends a rollout under a quota that is just large enough", async () => {
    await lab.api.create(quotaOf(2));
    const { objects, state } = await start("enough");
    expect(await roll(lab, objects, state)).toBeNull();
  });

  test.runIf(IS_FULL)("comes to rest when a quota refuses a pod", async () => {
    await lab.api.create(quotaOf(1));
    expect((await start("quota")).state.pods).toHaveLength(1);
  });

  test.runIf(IS_FULL)(
    "finds that a drain hangs when a replacement's priority class is missing",
    async () => {
      const { objects, state } = await start("class", { kind: "StatefulSet", isParallel: true });
      const template = { spec: { priorityClassName: "missing" } };
      const spec = { template, updateStrategy: { type: "OnDelete", rollingUpdate: null } };
      const owner = objects.find(({ kind }) => kind === "StatefulSet") as Item;
      await lab.api.patch(owner, { spec });
      expect((await roll(lab, objects, state))?.node).toBe("class-n2");
    },
  );

  test("has no endpoints that the API server could dial", async () => {
    for (const path of ["/api/v1/endpoints", "/apis/discovery.k8s.io/v1/endpointslices"]) {
      expect((await lab.api.send("GET", path)).body).toMatchObject({ items: [] });
    }
  });
});
