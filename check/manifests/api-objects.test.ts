import { mkdirSync, writeFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { deployment, object, service } from "./testing/objects.js";
import { manifestReader } from "./testing/reader.js";

const { at, accepted, refusal } = manifestReader();
const RBAC = "rbac.authorization.k8s.io/v1";

function withApi(objects: readonly object[]) {
  mkdirSync(at("bin"), { recursive: true });
  for (const name of ["kube-apiserver", "etcd", "kubectl"])
    writeFileSync(at(`bin/${name}`), name, { mode: 0o755 });
  vi.stubEnv("ORRERY_KUBERNETES", at("bin"));
  return accepted([deployment(), service(), ...objects], { api: "on" }).pods.api?.objects ?? [];
}

const namesIn = (objects: ReturnType<typeof withApi>) =>
  objects.map(({ path, body }) => `${path.replace(/.*\//, "")}/${Object(body.metadata).name}`);

test("the API gets the cluster's roles only if an account of the namespace is bound to them", () => {
  const bound = (name: string, namespace: string) => [
    object("ClusterRole", name, {}, RBAC),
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
  withApi([]);
  const { pods } = accepted(objects, { api: "on", namespaces: ["default"] });
  expect(namesIn(pods.api?.objects ?? [])).toEqual([
    "namespaces/default",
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
  vi.stubEnv("ORRERY_KUBERNETES", "");
  vi.stubEnv("PATH", at("none"));
  expect(refusal([deployment(), service()], { api: "on" })).toMatch(
    /no kube-apiserver or etcd or kubectl.*micromamba create/,
  );
});
