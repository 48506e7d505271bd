/** `--context` on a real API server, under the role of docs/reference/clusters.md. The pods run this machine's Redis. */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { parseAllDocuments } from "yaml";
import { scratch } from "../../bin/testing/program.js";
import { shellIn } from "../../bin/testing/shell.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { isReady } from "../../property-tests/oracles/kubernetes/api.js";
import { KubernetesLab } from "../../property-tests/oracles/kubernetes/lab.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";
import { boundClaim, deployment, node, object, service, textOf } from "./testing/objects.js";

const { folder, at, file } = scratch();
const CHECK = "--namespace shop --image app:1=box.tar --read PING --seeds 2 --workers 1";
const command = "redis-server --port 80 --protected-mode no --hz 1".split(" ");

function objectsOfShop(): object[] {
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const [, volume] = boundClaim("data-db-0", "kubernetes.io/hostname", "b2");
  const claimRef = { namespace: "shop", name: "data-db-0" };
  const annotations = { "pv.kubernetes.io/bind-completed": "yes" };
  const selected = (app: string) => ({ selector: { matchLabels: { app } } });
  const volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claim }];
  return [
    {
      ...volume,
      spec: {
        ...Object(volume).spec,
        accessModes: claim.accessModes,
        capacity: { storage: "1Gi" },
        claimRef,
      },
    },
    object("PersistentVolumeClaim", "data-db-0", {
      metadata: { annotations },
      spec: { ...claim, volumeName: "of-data-db-0" },
    }),
    object("Secret", "login", { stringData: { password: "correct-horse" } }),
    deployment({ command }, {}, { ...selected("db"), volumeClaimTemplates }, "db", "StatefulSet"),
    deployment({ command }, {}, { ...selected("web"), replicas: 2 }),
    service("db"),
  ];
}

describe.skipIf(whyNot("kubernetes") ?? whyNot("databases"))("check --context", () => {
  let lab: KubernetesLab;
  const shell = (line: string) => shellIn(folder, `${line} 2>&1`);

  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    await buildImage(at("box.tar"), { layers: [layerOfMachine("redis-server")] });
    lab = await KubernetesLab.start({ hasRoles: true });
    lab.startOwners();
    for (const [name, value] of Object.entries(lab.env)) vi.stubEnv(name, value);
    for (const name of ["a1", "a2", "b1", "b2"])
      await lab.api.create(Object(node(name, { zone: name.charAt(0) })));
    const page = readFileSync("docs/reference/clusters.md", "utf8");
    const [, role = ""] = /```yaml\n(apiVersion: rbac.*?)```/s.exec(page) ?? [];
    file("role.yaml", textOf(parseAllDocuments(role).map((each) => each.toJS())));
    file("shop.yaml", textOf(objectsOfShop()));
    const made =
      await shell(`kubectl create namespace shop && kubectl apply -n shop -f shop.yaml -f role.yaml &&
      kubectl create clusterrolebinding reader --clusterrole orrery-reader --user reader`);
    expect(made.code, made.out + made.err).toBe(0);
    await lab.until("three pods", () => [...lab.pods.values()].filter(isReady).length === 3, 100);
    const own = JSON.parse(readFileSync(lab.env.KUBECONFIG, "utf8"));
    const [{ user }] = own.users;
    const names = ["reader", "nobody"];
    const cluster = own.clusters[0].cluster;
    const crt = join(dirname(lab.env.KUBECONFIG), "crt");
    const config = {
      ...own,
      clusters: [
        { name: "lab", cluster: { ...cluster, "certificate-authority": crt } },
        { name: "down", cluster: { server: "http://127.0.0.1:1" } },
      ],
      users: names.map((name) => ({ name, user: { ...user, as: name } })),
      contexts: [
        ...names.map((name) => ({ name, context: { cluster: "lab", user: name } })),
        { name: "down", context: { cluster: "down", user: "reader" } },
      ],
      "current-context": "down",
    };
    vi.stubEnv("KUBECONFIG", file("kubeconfig", JSON.stringify(config)));
  });
  afterAll(async () => {
    await lab?.stop();
    vi.unstubAllEnvs();
  });

  test("a local volume keeps its pod waiting, and the printed command repeats that without the cluster", async () => {
    const { code, out } = await shell(
      `orrery check --context reader ${CHECK} --require failures=0`,
    );
    const cause =
      /draining b2 failed \d+ requests, because .* db must wait for b2, which alone has its volume data/;
    expect([code, out]).toEqual([1, expect.stringMatching(cause)]);
    expect(out).not.toMatch(/untested/);
    const [, words = "", dump = ""] =
      /^reproduce:\n.*? (run --manifests (\S+) .*)/m.exec(out) ?? [];
    expect(readFileSync(dump, "utf8")).not.toMatch(/"Secret"|Y29ycmVjdC/);
    const again = await shell(`KUBECONFIG=none orrery ${words} -q`);
    expect([again.code, again.out]).toEqual([1, expect.stringMatching(cause)]);
  });

  test.each([
    ["nobody", /nodes is forbidden.*Ask for a role/s],
    ["down", /connection .*refused.*kubectl --context down get nodes/s],
    ["typo", /context.*typo/s],
  ])("the context %s gets a clear error", async (context, expected) => {
    const { code, out } = await shell(`orrery check --context ${context} ${CHECK}`);
    expect([code, out]).toEqual([2, expect.stringMatching(expected)]);
  });
});
