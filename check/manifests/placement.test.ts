import { expect, test } from "vitest";
import type { Manifests } from "./read.js";
import { boundClaim, deployment, live, node, object, ownedBy, service } from "./testing/objects.js";
import { manifestReader } from "./testing/reader.js";

const { accepted, refusal } = manifestReader();

/** The node of each pod at the start. */
const homesOf = ({ snapshot: { pods, nodes } }: Manifests) =>
  Object.fromEntries(pods.map((pod) => [pod.name, nodes[pod.node ?? -1]?.name]));

const store = (claim = {}) =>
  deployment(
    {},
    {},
    { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }] },
    "web",
    "StatefulSet",
  );

test("a dump runs each workload once, on its real nodes, and the API's defaults are not untested", () => {
  const read = accepted([
    ...["a", "b", "c", "d"].map((name) => node(name)),
    ...live(deployment(), ["d", "b"]),
    service(),
    object("Service", "kubernetes", { spec: { ports: [{ port: 443 }] } }),
  ]);
  expect(homesOf(read)).toEqual({ "default/web-0": "d", "default/web-1": "b" });
  expect([read.nodes, read.pods.untested]).toEqual([["a", "b", "c", "d"], []]);
});

test("the pods of an operator and a Job that has ended are untested, and do not run", () => {
  const { spec } = Object(deployment()).spec.template;
  const job = { ...deployment({}, {}, {}, "migrate", "Job"), apiVersion: "batch/v1" };
  const { pods } = accepted([
    deployment(),
    service(),
    object("Pod", "pg-1", { metadata: ownedBy("Cluster", "pg"), spec }),
    { ...job, status: { completionTime: "2027-01-01T00:00:00Z" } },
  ]);
  expect([pods.workloads.map(({ name }) => name), `${pods.untested}`]).toEqual([
    ["web"],
    expect.stringMatching(/^the pods of the Cluster pg .*the Job migrate, which has ended/),
  ]);
});

test("the pods of other namespaces run nothing, but keep their room", () => {
  const resources = { requests: { cpu: "3" } };
  const cluster = [
    node("a"),
    node("b"),
    ...live(deployment({ resources, image: "other" }, {}, {}, "big"), ["a"], "other"),
    service(),
  ];
  const withReplicas = (replicas: number) => [
    ...cluster,
    deployment({ resources }, {}, { replicas }),
  ];
  const options = { namespaces: ["default"] };
  const read = accepted(withReplicas(1), options);
  expect([read.pods.workloads.length, homesOf(read)["default/web-0"]]).toEqual([1, "b"]);
  expect(refusal(withReplicas(2), options)).toMatch(/no node for default\/web-1/);
  expect(refusal(cluster, { namespaces: ["othr"] })).toMatch(/--namespace, perhaps to other/);
});

test("invented nodes get the names that volumes and selectors ask for", () => {
  const read = accepted([
    store(),
    ...boundClaim("data-web-0", "kubernetes.io/hostname", "disk-host"),
    deployment({}, { nodeSelector: { "kubernetes.io/hostname": "edge", tier: "x" } }, {}, "proxy"),
    service(),
  ]);
  expect(homesOf(read)).toEqual({ "default/web-0": "disk-host", "default/proxy-0": "edge" });
  expect(`${read.pods.untested}`).toMatch(/^which nodes have the label tier [^,]*$/);
});

test.each([
  ["local-path", 1, /^$/],
  ["gp3", 0, /claim data can be attached: it was assumed to follow its pod/],
])("a claim of the class %s has %i ties to a node", (storageClassName, ties, untested) => {
  const { snapshot, pods } = accepted([store({ storageClassName }), service()]);
  expect(snapshot.pods[0]?.spec.volumes).toHaveLength(ties);
  expect(`${pods.untested}`).toMatch(untested);
});

test("the default class of the cluster decides about a claim that names none", () => {
  const metadata = { annotations: { "storageclass.kubernetes.io/is-default-class": "true" } };
  const keys = { metadata, provisioner: "rancher.io/local-path" };
  const usual = object("StorageClass", "standard", keys, "storage.k8s.io/v1");
  const { snapshot, pods } = accepted([usual, store(), service()]);
  expect([snapshot.pods[0]?.spec.volumes.length, pods.untested]).toEqual([1, []]);
});

test("a DaemonSet has no pod on a node whose taint it does not tolerate", () => {
  const spec = { taints: [{ key: "control-plane", effect: "NoSchedule" }] };
  const agent = deployment({}, {}, {}, "web", "DaemonSet");
  const read = accepted([node("a", { spec }), node("b"), agent, service()]);
  expect(Object.values(homesOf(read))).toEqual(["b"]);
});

test("a large cluster keeps the nodes of the chosen pods, and a spare one in each zone", () => {
  const nodes = Array.from({ length: 30 }, (_, i) => node(`n${i}`, { zone: `z${i % 2}` }));
  const read = accepted([...nodes, ...live(deployment(), ["n7", "n20"]), service()]);
  expect([read.nodes, read.spares]).toEqual([
    ["n0", "n1", "n7", "n20"],
    ["n0", "n1"],
  ]);
  expect(`${read.pods.untested}`).toMatch(/^26 further nodes/);
});

test("a large cluster names the webhooks that it drops", () => {
  const rules = [
    { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] },
  ];
  const clientConfig = { service: { namespace: "default", name: "hook" } };
  const hook = {
    ...object("ValidatingWebhookConfiguration", "hook", {
      webhooks: [{ name: "check.test", failurePolicy: "Fail", rules, clientConfig }],
    }),
    apiVersion: "admissionregistration.k8s.io/v1",
  };
  const untestedOn = (length: number) => {
    const nodes = Array.from({ length }, (_, i) => node(`n${i}`));
    const hookService = service("hook", { selector: { app: "web" } });
    return `${accepted([...nodes, ...live(deployment(), ["n0", "n1"]), service(), hookService, hook]).pods.untested}`;
  };
  expect(untestedOn(30)).toContain("the webhook check.test");
  expect(untestedOn(3)).not.toContain("the webhook check.test");
});
