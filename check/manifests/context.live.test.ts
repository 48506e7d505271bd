/** `--context` on a real API server, under the role of docs/reference/containers.md. The pods run this machine's Redis. */

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { parseAllDocuments } from "yaml";
import { scratch } from "../../bin/testing/program.js";
import { shellIn } from "../../bin/testing/shell.js";
import { IS_FULL, sampled } from "../../core/kernel/testing/sample.js";
import { whyNot } from "../../property-tests/live/needs.js";
import { isReady } from "../../property-tests/oracles/kubernetes/api.js";
import { KubernetesLab } from "../../property-tests/oracles/kubernetes/lab.js";
import { buildImage, layerOfMachine } from "../../sim/images/testing.js";
import { apiPath } from "../../sim/scenario/api-programs.js";
import { boundClaim, deployment, node, object, service, textOf } from "./testing/objects.js";
import { customOf, definitionOf, inNamespace, madeBy, operatorOf } from "./testing/operator.js";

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

/** The operator is a shell with kubectl. Once the Site exists, it creates the objects of its ConfigMap. */
function objectsOfOperator(): object[] {
  const selector = { matchLabels: { app: "made" } };
  const items = [deployment({ command }, {}, { selector, replicas: 2 }, "made"), service("made")];
  const data = { "site.json": JSON.stringify({ apiVersion: "v1", kind: "List", items }) };
  const script = `until kubectl get --raw /apis/example.org/v1/namespaces/blog/sites/web; do sleep 2; done
    kubectl create -n blog --validate=false -f /settings/site.json; exec ${command.join(" ")}`;
  const container = {
    command: ["sh", "-c", script],
    volumeMounts: [{ name: "settings", mountPath: "/settings" }],
  };
  const pod = { volumes: [{ name: "settings", configMap: { name: "settings" } }] };
  return [
    ...["blog", "sites"].map((name) => object("Namespace", name, {})),
    definitionOf("Site"),
    ...operatorOf("sites", "operator", ["", "apps", "example.org"], { container, pod }),
    // Nobody has this image, so the check fails if it runs.
    ...operatorOf("sites", "neighbour", [""], { container: { image: "neighbour:1" } }),
    inNamespace("sites", object("ConfigMap", "settings", { data })),
    inNamespace("sites", object("Secret", "key", { stringData: { password: "correct-horse" } })),
  ];
}

/** What the operator would have made in the live cluster, where no pod runs a program. */
function objectsOfSite(uid: string): object[] {
  const selector = { matchLabels: { app: "made" } };
  return [deployment({ command }, {}, { selector, replicas: 2 }, "made"), service("made")].map(
    (each) => inNamespace("blog", each, madeBy("Site", "web", uid)),
  );
}

describe.skipIf(whyNot("kubernetes") ?? whyNot("databases"))("check --context", () => {
  let lab: KubernetesLab;
  const shell = (line: string) => shellIn(folder, `${line} 2>&1`);

  beforeAll(async () => {
    vi.stubEnv("XDG_CACHE_HOME", at("cache"));
    vi.stubEnv("PATH", apiPath());
    const layer = layerOfMachine("redis-server", "sh", "sleep", "kubectl");
    const kubectl = Object.keys(layer).find((path) => path.endsWith("/kubectl")) ?? "";
    const settings = { Env: [`PATH=/usr/bin:${dirname(kubectl)}`, "HOME=/tmp"] };
    await buildImage(at("box.tar"), { layers: [layer, { "/tmp": {} }], settings });
    lab = await KubernetesLab.start({ hasRoles: true });
    lab.startOwners();
    for (const [name, value] of Object.entries(lab.env)) vi.stubEnv(name, value);
    for (const name of ["a1", "a2", "b1", "b2"])
      await lab.api.create(Object(node(name, { zone: name.charAt(0) })));
    const page = readFileSync("docs/reference/containers.md", "utf8");
    const [, role = ""] = /```yaml\n(apiVersion: rbac.*?)```/s.exec(page) ?? [];
    file("role.yaml", textOf(parseAllDocuments(role).map((each) => each.toJS())));
    file("shop.yaml", textOf(objectsOfShop()));
    const made =
      await shell(`kubectl create namespace shop && kubectl apply -n shop -f shop.yaml -f role.yaml &&
      kubectl create clusterrolebinding reader --clusterrole orrery-reader --user reader`);
    expect(made.code, made.out + made.err).toBe(0);
    await lab.until("three pods", () => [...lab.pods.values()].filter(isReady).length === 3, 100);
    file("operator.yaml", textOf(objectsOfOperator()));
    file("site.yaml", textOf([customOf("Site", "web", { namespace: "blog" })]));
    // The user `wide` has followed the manual's advice to add the operator's group.
    file(
      "wide.yaml",
      role.replace("orrery-reader", "wide").replace("postgresql.cnpg.io", "example.org"),
    );
    const site = await shell(`kubectl apply -f operator.yaml -f wide.yaml >/dev/null &&
      kubectl create clusterrolebinding wide --clusterrole wide --user wide >/dev/null &&
      kubectl wait --for condition=established crd --all >/dev/null &&
      kubectl create -f site.yaml -o 'jsonpath={.metadata.uid}'`);
    expect(site.code, site.out + site.err).toBe(0);
    file("made.yaml", textOf(objectsOfSite(site.out.trim())));
    expect((await shell("kubectl apply -f made.yaml")).code).toBe(0);
    await lab.until("seven pods", () => [...lab.pods.values()].filter(isReady).length === 7, 100);
    const own = JSON.parse(readFileSync(lab.env.KUBECONFIG, "utf8"));
    const [{ user }] = own.users;
    const names = ["reader", "wide", "nobody"];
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

  const BLOG = "--namespace blog --image app:1=box.tar --read PING";

  test.runIf(IS_FULL)(
    "with --api the operator of another namespace makes the pods, also in the printed command",
    async () => {
      const { code, out } = await shell(
        `orrery check --context wide --api ${BLOG} --seeds 1 --workers 1 --require failures=0`,
      );
      // The pods have no preStop hook, and their workload has no line in the file.
      const cause = /failed \d+ requests?, because .*made through the API/;
      expect([code, out]).toEqual([1, expect.stringMatching(cause)]);
      expect(out).not.toMatch(/operator of the Site/);
      const [, words = "", dump = ""] =
        /^reproduce:\n.*? (run --manifests (\S+) .*)/m.exec(out) ?? [];
      expect(readFileSync(dump, "utf8")).not.toMatch(/"Secret"|Y29ycmVjdC|of-yesterday/);
      const again = await shell(`KUBECONFIG=none orrery ${words} -q`);
      expect([again.code, again.out]).toEqual([1, expect.stringMatching(cause)]);
    },
  );

  test.each(
    sampled([
      ["wide", "", "to run it, add --api to --context"],
      ["reader", "--api", "kubectl may not list sites.example.org"],
    ]),
  )("as %s with '%s', the operator's Deployment runs alone", async (context, flag, why) => {
    const { code, out } = await shell(`orrery run --context ${context} ${flag} ${BLOG}`);
    expect([code, out]).toEqual([0, expect.stringContaining(`operator of the Site web: ${why}`)]);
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
