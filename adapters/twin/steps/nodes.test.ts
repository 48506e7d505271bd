import { expect, test } from "vitest";
import type { DrainPolicy, NodeRequest } from "../../../core/operate/rollout/index.js";
import { forecastDrain } from "./forecast.js";
import { type Kubectl, KubectlFailure } from "./kubectl.js";
import { DrivenNodes } from "./nodes.js";

const NODE = { metadata: { name: "a" }, status: { allocatable: { cpu: "4", memory: "8Gi" } } };
const PODS = [..."012345"].map((name) => ({
  metadata: { name, namespace: "shop", uid: name },
  spec: { nodeName: "a", containers: [{ name: "main" }] },
  status: { phase: "Running" },
}));
const BUDGET = {
  metadata: { name: "all", namespace: "shop" },
  spec: { selector: {}, minAvailable: 6 },
};

const page = (items: object[], metadata = {}): string => JSON.stringify({ metadata, items });

/** `others` gets all requests but those of a look. */
function driven(others: Kubectl, force: boolean, node: object = NODE, pods: object[] = PODS) {
  const lists: Record<string, string> = { nodes: page([node]), pods: page(pods) };
  const policy: DrainPolicy = {
    force,
    deleteEmptyDirData: false,
    timeout: null,
    afterTimeout: "stop",
  };
  const nodes = new DrivenNodes(async (words) => lists[words[1] ?? ""] ?? others(words), policy);
  return (request: NodeRequest) =>
    nodes.perform({ kind: "node", host: "a", machineId: "", bootId: "", request });
}

test.each([
  `The pods "0" is invalid: : ValidatingAdmissionPolicy 'p' with binding 'b' denied request: frozen`,
  'Warning: old\nError from server: admission webhook "w" denied the request:\n\npolicy:\n  frozen',
  'Error from server (Conflict): admission webhook "w" denied the request: frozen',
])("the other pods are evicted after %j", async (stderr) => {
  const perform = driven(async (words) => {
    if (words.join().includes("/0/eviction")) throw new KubectlFailure(stderr);
    return "{}";
  }, true);
  const look = await perform({ kind: "look", withPods: true });
  const pods = look.kind === "node-looked" ? look.sight.pods : [];
  expect(await perform({ kind: "evict", node: "a", pods })).toMatchObject({
    error: "",
    evicted: { length: 5 },
    refusals: [expect.stringMatching(/^shop\/0: .*denied.* frozen$/)],
  });
});

test("the cluster is not listed for a node whose own pods forbid the drain", async () => {
  const perform = driven(() => Promise.reject(new KubectlFailure("listed")), false);
  expect(await perform({ kind: "look", withPods: true, forecast: { away: [] } })).toMatchObject({
    sight: { error: "", outlook: { verdict: "needs-flags" } },
  });
});

function paged(second: () => Promise<string>): Kubectl {
  return async ([, path = ""]) => {
    if (path.endsWith("continue=a%2Bb")) return second();
    if (path.includes("/pods?")) return page([], { continue: "a+b" });
    if (path.includes("/nodes?")) return page([NODE]);
    return page(path.includes("budgets?") ? [BUDGET] : []);
  };
}

test("a forecast sees the pods of a later page", async () => {
  const kubectl = paged(async () => page(PODS));
  expect((await forecastDrain(kubectl, "a", [], {})).verdict).toBe("blocked");
});

test.each([
  ["has expired", () => Promise.reject(new KubectlFailure("Error from server (Expired): too old"))],
  ["is no list", async () => "<html>"],
  ["names itself as the next", async () => page([], { continue: "a+b" })],
])("there is no forecast if a page of pods %s", async (_, second) => {
  await expect(forecastDrain(paged(second), "a", [], {})).rejects.toThrow(KubectlFailure);
});

test.each([
  ["refuses", () => Promise.reject(new KubectlFailure("not allowed"))],
  ["misreads", async () => '{"items":[]}'],
])("a forecast works through a wrapper that %s --raw", async (_, raw) => {
  const lists = paged(async () => "");
  const kubectl: Kubectl = async ([, resource = ""]) => {
    if (resource.startsWith("--raw")) return raw();
    return resource === "pods" ? page(PODS) : lists(["get", `/${resource.split(".")[0]}?`]);
  };
  expect((await forecastDrain(kubectl, "a", [], {})).verdict).toBe("blocked");
});

test("if a wrapper allows no patch, the node shows whether a cordon or its end took effect", async () => {
  const perform = driven(async ([verb]) => {
    if (verb === "patch") throw new KubectlFailure("not allowed");
    return "";
  }, true);
  expect(await perform({ kind: "uncordon", node: "a" })).toMatchObject({ error: "" });
  expect(await perform({ kind: "cordon", node: "a" })).toMatchObject({ error: "not allowed" });
});

const NO_SCALE_DOWN = "cluster-autoscaler.kubernetes.io/scale-down-disabled";

test.each([{}, { [NO_SCALE_DOWN]: "true" }])(
  "a cordon keeps the autoscaler off, and another process restores %j",
  async (before) => {
    const annotations: Record<string, unknown> = { ...before };
    const patched: Kubectl = async (words) => {
      const { metadata } = JSON.parse(words[3]?.replace("--patch=", "") ?? "");
      for (const [key, value] of Object.entries(metadata.annotations))
        annotations[key] = value ?? undefined;
      return "";
    };
    const after = async (kind: "cordon" | "uncordon") => {
      const perform = driven(patched, true, { metadata: { name: "a", annotations } });
      await perform({ kind: "look", withPods: false });
      await perform({ kind, node: "a" });
      return annotations;
    };
    expect(await after("cordon")).toMatchObject({ [NO_SCALE_DOWN]: "true" });
    expect(await after("uncordon")).toEqual(before);
  },
);

test("an emptied node shows its volumes, except those of pods that stay", async () => {
  const volumesInUse = ["kubernetes.io/csi/disks^1", "kubernetes.io/csi/disks^2"];
  const node = { ...NODE, spec: { unschedulable: true }, status: { volumesInUse } };
  const ownerReferences = [
    { apiVersion: "apps/v1", kind: "DaemonSet", name: "logs", controller: true },
  ];
  const agent = {
    metadata: { ...PODS[0]?.metadata, ownerReferences },
    spec: { volumes: [{ persistentVolumeClaim: { claimName: "logs" } }] },
  };
  const spec = {
    claimRef: { namespace: "shop", name: "logs" },
    csi: { driver: "disks", volumeHandle: "1" },
  };
  const perform = driven(async () => page([{ spec }]), true, node, [agent]);
  expect(await perform({ kind: "look", withPods: true })).toMatchObject({
    sight: { volumes: ["kubernetes.io/csi/disks^2"] },
  });
});
