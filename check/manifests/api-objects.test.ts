import { expect, test } from "vitest";
import { deployment, live, node, object, ownedBy, service } from "./testing/objects.js";
import { manifestReader } from "./testing/reader.js";

const { at, accepted, refusal, offerApi } = manifestReader();
const RBAC = "rbac.authorization.k8s.io/v1";

function withApi(objects: readonly object[], own = [deployment(), service()]) {
  offerApi(true);
  return accepted([...own, ...objects], { api: "on" }).pods.api?.objects ?? [];
}

const bodyIn = (objects: ReturnType<typeof withApi>, kind: string) =>
  Object(objects.find(({ body }) => body.kind === kind)?.body);

const namesIn = (objects: ReturnType<typeof withApi>) =>
  objects.map(({ path, body }) => `${path.replace(/.*\//, "")}/${Object(body.metadata).name}`);

test("the API gets the cluster's roles only if an account of the namespace is bound to them", () => {
  const bound = (name: string, namespace: string) => [
    object("ClusterRole", name, { metadata: { uid: name } }, RBAC),
    object(
      "ClusterRoleBinding",
      name,
      { roleRef: { name }, subjects: [{ kind: "ServiceAccount", namespace }] },
      RBAC,
    ),
  ];
  const objects = [
    deployment(),
    service(),
    ...bound("ours", "default"),
    ...bound("theirs", "other"),
  ];
  offerApi(true);
  const { pods } = accepted(objects, { api: "on", namespaces: ["default"] });
  expect(namesIn(pods.api?.objects ?? [])).toEqual([
    "nodes/node-1",
    "nodes/node-2",
    "nodes/node-3",
    "namespaces/default",
    "storageclasses/default",
    "serviceaccounts/default",
    "clusterroles/ours",
    "clusterrolebindings/ours",
    "services/web",
    "deployments/web",
  ]);
});

test("neither the value of a Secret nor the election of a live cluster reaches a scenario", () => {
  const metadata = { uid: "1", annotations: { leader: "db-2" } };
  const objects = withApi([
    object("Secret", "login", {
      metadata: { annotations: { applied: "correct-horse" } },
      stringData: { password: "correct-horse" },
    }),
    object("Endpoints", "db", { metadata }),
    object("ConfigMap", "db-leader", { metadata }),
  ]);
  expect(JSON.stringify(objects)).not.toMatch(/correct-horse|db-2|Endpoints/);
  expect(namesIn(objects)).toEqual(
    expect.arrayContaining(["secrets/login", "configmaps/db-leader"]),
  );
});

test("a Service that waits for a label counts once the manifests bind a role", () => {
  const objects = [deployment(), service("web", { selector: { app: "web", role: "primary" } })];
  expect(refusal(objects)).toMatch(/no Service with pods/);
  const { pods } = accepted([...objects, object("RoleBinding", "web", {}, RBAC)]);
  expect([pods.servers[0]?.host, pods.api]).toEqual(["web", undefined]);
});

test("missing programs get the command that installs them", () => {
  offerApi(false);
  expect(refusal([deployment(), service()], { api: "on" })).toMatch(
    /no kube-apiserver or .*kube-scheduler.*micromamba create/,
  );
});

const DEFINITION = object(
  "CustomResourceDefinition",
  "proxies.example.org",
  {
    spec: {
      group: "example.org",
      names: { kind: "Proxy", plural: "proxies" },
      versions: [
        { schema: { description: "long", properties: { description: { type: "string" } } } },
      ],
    },
  },
  "apiextensions.k8s.io/v1",
);
const OPERATOR = [deployment(), DEFINITION, object("Proxy", "edge", {}, "example.org/v1")];

test("manifests that lack what their operator makes get the API, and the Service is awaited", () => {
  offerApi(true);
  const user = deployment({ envFrom: [{ secretRef: { name: "made-later" } }] }, {}, {}, "user");
  expect(refusal(OPERATOR)).toMatch(/Name the Service that the operator makes/);
  const images = { "app:1": at("app.tar"), "proxy:2": at("app.tar") };
  const { pods } = accepted([...OPERATOR, user], { service: "edge", ports: [80], images });
  expect(pods).toMatchObject({
    servers: [{ host: "edge", namespace: "default", port: 80 }],
    api: { images: { given: { "app:1": { program: 0 }, "proxy:2": { program: 1 } } } },
    untested: [],
  });
  expect(pods.api?.objects.at(-1)).toMatchObject({
    path: "/apis/example.org/v1/namespaces/default/proxies",
    isCustom: true,
  });
  expect(bodyIn(pods.api?.objects ?? [], "CustomResourceDefinition").spec.versions).toEqual([
    { schema: { properties: { description: { type: "string" } } } },
  ]);
});

test("what a custom resource owns is left to its operator", () => {
  const metadata = ownedBy("Proxy", "edge");
  const objects = withApi([object("ConfigMap", "made", { metadata }), service()], OPERATOR);
  expect(namesIn(objects)).not.toContain("configmaps/made");
});

test("a webhook comes after its server, and one without a server is named", () => {
  const webhook = (name: string) =>
    object(
      "ValidatingWebhookConfiguration",
      name,
      { webhooks: [{ clientConfig: { service: { name, namespace: "default" } } }] },
      "admissionregistration.k8s.io/v1",
    );
  offerApi(true);
  const { pods } = accepted([webhook("web"), webhook("other"), deployment(), service()], {
    api: "on",
  });
  expect(namesIn(pods.api?.objects ?? []).slice(-2)).toEqual([
    "deployments/web",
    "validatingwebhookconfigurations/web",
  ]);
  expect(pods.untested).toEqual([expect.stringMatching(/^ValidatingWebhookConfiguration other/)]);
});

test("the API gets what any cluster with these pods has, and invented nodes need no labels", () => {
  const pod = {
    serviceAccountName: "robot",
    priorityClassName: "high",
    nodeSelector: { pool: "large", "topolvm.io/node": "node-2" },
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }],
  };
  const objects = withApi([], [deployment({}, pod), service()]);
  expect(namesIn(objects)).toEqual(
    expect.arrayContaining([
      "serviceaccounts/robot",
      "priorityclasses/high",
      "persistentvolumeclaims/data",
    ]),
  );
  expect(bodyIn(objects, "Deployment").spec.template.spec.nodeSelector).toEqual({
    "kubernetes.io/hostname": "node-2",
  });
});

test("of a dump, the API gets the nodes and the topmost objects, without what their cluster has chosen", () => {
  const taints = [{ key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }];
  const objects = withApi(
    [node("a", { spec: { taints } }), node("b"), service("web", { clusterIP: "10.43.0.9" })],
    live(deployment(), ["b"]),
  );
  expect(namesIn(objects).filter((name) => /^(?:nodes|deploy|replica|pods)/.test(name))).toEqual([
    "nodes/a",
    "nodes/b",
    "deployments/web",
  ]);
  expect(JSON.stringify(objects)).not.toMatch(/10\.43|unschedulable/);
});
