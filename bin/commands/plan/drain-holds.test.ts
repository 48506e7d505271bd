import { expect, test } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

async function verdicts(items: readonly object[], ...flags: string[]): Promise<string> {
  const { text } = await plan(["drain --json", ...flags].join(" "), {
    a: list(...nodes(2), ...items),
  });
  return JSON.parse(text)
    .drains.map(({ verdict }: { verdict: string }) => verdict)
    .join(" ");
}

const ownedBy = (kind: string, apiVersion = "apps/v1") => ({
  ownerReferences: [{ apiVersion, kind, name: "db", controller: true }],
});
const FINALIZER = { finalizers: ["example.com/cleanup"] };
const OVERDUE = { deletionTimestamp: "2027-01-10T09:00:00Z" };

test.each([
  [FINALIZER, "unknown"],
  [OVERDUE, "unknown"],
  [{ ...FINALIZER, deletionTimestamp: "2027-01-11T09:00:20Z" }, "unknown"],
  [{ deletionTimestamp: "2027-01-11T08:59:00Z" }, "drains"],
  [{ finalizers: ["batch.kubernetes.io/job-tracking"] }, "drains"],
  [{ ...FINALIZER, ...ownedBy("DaemonSet") }, "drains"],
  [{ ...FINALIZER, ...ownedBy("DaemonSet", "apps.kruise.io/v1alpha1") }, "unknown"],
])("the node of a pod with %j: %s", async (metadata, verdict) => {
  const items = pods("web", [1], metadata);
  expect(await verdicts(items)).toBe(`${verdict} drains`);
  expect(await verdicts(items, "--skip-wait-for-delete")).toBe("drains drains");
});

test("a stuck pod of a StatefulSet uses up the budget of those on other nodes", async () => {
  const items = [
    ...pods("db", [1], { ...ownedBy("StatefulSet"), ...OVERDUE }),
    ...pods("db", [2], { ...ownedBy("StatefulSet"), name: "db-1" }),
  ];
  expect(await verdicts(items)).toBe("unknown drains");
  expect(await verdicts([...items, budget("db", { maxUnavailable: 1 })])).toBe("unknown unknown");
});

const REFUSED = {
  conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }],
};

test.each([
  [{}, REFUSED, "unknown"],
  [{ schedulingGates: [{ name: "example.com/quota" }] }, {}, "unknown"],
  [{ schedulerName: "other" }, {}, "unknown"],
  [{}, {}, "drains"],
  [{ nodeName: "n2" }, { startTime: "2027-01-10T09:00:00Z" }, "blocked"],
  [{ nodeName: "n2" }, { startTime: "2027-01-11T08:59:00Z" }, "drains"],
])("a budget that waits for a Pending pod with %j and %j: %s", async (spec, status, verdict) => {
  const late = {
    ...pods("web", [2], { name: "late" })[0],
    spec,
    status: { phase: "Pending", ...status },
  };
  const items = [...pods("web", [1]), late];
  expect(await verdicts(items)).toBe("drains drains");
  expect(await verdicts([...items, budget("web", { minAvailable: 1 })])).toBe(`${verdict} drains`);
});

test.each([
  ["shop", "db-v2", "unknown"],
  ["shop", "db", "drains"],
  ["other", "db-v2", "drains"],
])(
  "a pod of the DaemonSet shop/db, if only %s/%s is listed: %s",
  async (namespace, name, verdict) => {
    const items = [
      ...pods("db", [1], ownedBy("DaemonSet")),
      { kind: "DaemonSet", metadata: { namespace, name } },
    ];
    expect(await verdicts(items)).toBe(`${verdict} drains`);
    expect(await verdicts(items, "--force")).toBe("drains drains");
  },
);

const rules = (resource: string, operation = "CREATE") => ({
  rules: [{ apiGroups: [""], operations: [operation], resources: [resource] }],
});

test.each([
  [{}, "unknown"],
  [rules("*/*", "*"), "unknown"],
  [rules("*"), "drains"],
  [rules("pods/*", "CONNECT"), "drains"],
  [{ name: "validation.gatekeeper.sh" }, "drains"],
  [{ name: "virt-launcher-eviction-interceptor.kubevirt.io" }, "drains"],
  [{ objectSelector: { matchLabels: { app: "web" } } }, "drains"],
  [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "vms" } } }, "drains"],
  [{ namespaceSelector: { matchLabels: { guarded: "yes" } } }, "unknown"],
])("a webhook with %j: %s", async (more, verdict) => {
  const webhooks = [{ name: "gate.example.com", ...rules("pods/eviction"), ...more }];
  const items = [
    ...pods("web", [1]),
    { kind: "ValidatingWebhookConfiguration", metadata: { name: "gate" }, webhooks },
  ];
  expect(await verdicts(items)).toBe(`${verdict} drains`);
  expect(await verdicts(items, "--disable-eviction")).toBe("drains drains");
});

test("a held pod makes a rollout unknown, unless the controller reboots anyway", async () => {
  const files = { a: list(...nodes(2), ...pods("web", [1], FINALIZER)) };
  const rollout = "rollout -n 2 -w 1 --require done=7d";
  expect(await plan(rollout, files)).toEqual({
    code: 3,
    text: expect.stringMatching(/^Could not tell \(ends, done\): shop\/web-0: .*finalizer/),
  });
  expect((await plan(`${rollout} --policy fluo`, files)).code).toBe(0);
});

test("a rollout that is sure to hang also names the pod that may stop it earlier", async () => {
  const blocked = [...pods("db", [2]), budget("db", { maxUnavailable: 0 })];
  const files = { a: list(...nodes(2), ...pods("web", [1], FINALIZER), ...blocked) };
  const { text } = await plan("rollout -n 2 -w 1 --json", files);
  expect(JSON.parse(text).rollouts[0]).toMatchObject({
    verdict: "hangs",
    unknown: [expect.stringMatching(/^shop\/web-0: .*finalizer/)],
  });
});
