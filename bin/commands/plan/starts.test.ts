import { describe, expect, test } from "vitest";
import {
  budget,
  deployment,
  documents,
  type Item,
  list,
  nodes,
  plan,
  pods,
} from "./testing/cluster.js";

const ROLLOUT = "rollout -n 2 -w 1";

/** The state and the detail of the property, or "" if the plan has none. */
async function starts(words: string, ...files: (object | string)[]): Promise<string> {
  const { text } = await plan(`${words} --json`, Object.fromEntries(files.entries()));
  const properties: { name: string; state: string; detail: string }[] = JSON.parse(text).properties;
  const found = properties.find(({ name }) => name === "starts-again");
  return found ? `${found.state}: ${found.detail}` : "";
}

const object = (kind: string, name: string, more = {}): Item => ({
  kind,
  metadata: { name, namespace: "shop" },
  ...more,
});

const withContainer = (container: object, spec = {}) => ({
  containers: [{ name: "main", image: "web:1", ...container }],
  ...spec,
});

const waiting = (pod: Item | undefined, reason: string, message = ""): Item => ({
  ...(pod as Item),
  status: {
    phase: "Pending",
    containerStatuses: [{ name: "main", state: { waiting: { reason, message } } }],
  },
});

const onEks = (): Item[] =>
  nodes(3).map((node, i) => ({
    ...node,
    metadata: { name: `n${i + 1}`, labels: { "eks.amazonaws.com/nodegroup": "main" } },
  }));

const DAEMON = { ownerReferences: [{ kind: "DaemonSet", name: "web" }] };

describe("an object that a pod refers to", () => {
  const key = { env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "web", key: "url" } } }] };
  const cluster = (spec: object, ...items: Item[]) =>
    list(...nodes(3), ...pods("web", [1, 2], {}, spec), ...items);
  const [root, other] = [object("ConfigMap", "kube-root-ca.crt"), object("Secret", "other")];

  test.each([
    [withContainer(key), root, "ConfigMap shop/web doesn't exist"],
    [
      withContainer(key),
      object("ConfigMap", "web", { data: { uri: "" } }),
      "ConfigMap shop/web has no key url",
    ],
    [
      withContainer({ envFrom: [{ secretRef: { name: "db" } }] }),
      other,
      "Secret shop/db doesn't exist",
    ],
    [
      { volumes: [{ name: "tls", secret: { secretName: "tls" } }] },
      other,
      "Secret shop/tls doesn't exist",
    ],
    [
      { volumes: [{ name: "a", projected: { sources: [{ configMap: { name: "ca" } }] } }] },
      root,
      "ConfigMap shop/ca doesn't exist",
    ],
    [
      { serviceAccountName: "web" },
      object("ServiceAccount", "default"),
      "ServiceAccount shop/web doesn't exist",
    ],
  ])("is missing for %j", async (spec, item, reason) => {
    expect(await starts("drain", cluster(spec, item))).toBe(
      `broken: Deployment shop/web would not start again: its ${reason}`,
    );
  });

  test.each([
    ["is there", withContainer(key), object("ConfigMap", "web", { data: { url: "" } })],
    [
      "is optional",
      withContainer({ envFrom: [{ configMapRef: { name: "web", optional: true } }] }),
      root,
    ],
    ["is of a kind that is not listed", withContainer(key), other],
    [
      "is of a kind that was listed by name",
      withContainer(key),
      object("ConfigMap", "cluster-autoscaler-status"),
    ],
  ])("raises no alarm if it %s", async (_, spec, item) => {
    expect(await starts("drain", cluster(spec, item))).toBe("");
  });

  test("counts for the plans that move or restart the pod", async () => {
    const broken = cluster(withContainer(key), root);
    const questions = [
      "drain --node n3",
      "capacity",
      "capacity --without n3",
      "drain --node n1",
      "capacity --lose host",
      "capacity --without n1",
      ROLLOUT,
    ];
    const found = [];
    for (const words of questions) found.push((await starts(words, broken)) !== "");
    expect(found).toEqual([false, false, false, true, true, true, true]);
  });

  test("is named as unchecked without a list, and a lone manifest is no list", async () => {
    const { code, text } = await plan("drain", {
      a: cluster(withContainer(key)),
      b: documents(root),
    });
    expect([code, text.replace(/\s+/g, " ")]).toEqual([
      0,
      expect.stringContaining("doesn't list the ConfigMaps"),
    ]);
  });

  test("may come with a later file, or lose its key there", async () => {
    const map = (data: object) => documents({ kind: "ConfigMap", metadata: { name: "web" }, data });
    expect(await starts("drain", cluster(withContainer(key), root), map({ url: "" }))).toBe("");
    expect(await starts("drain", cluster(withContainer(key)), map({ uri: "" }))).toContain(
      "no key url",
    );
    expect(
      await starts("drain", cluster(withContainer(key), root), documents(deployment("web", 2))),
    ).toBe("");
  });

  test("never has its value shown", async () => {
    const secret = object("Secret", "db", { data: { password: "aHVudGVyMg==" } });
    const spec = withContainer({
      env: [{ valueFrom: { secretKeyRef: { name: "db", key: "user" } } }],
    });
    const { text } = await plan("drain --json", { a: cluster(spec, secret) });
    expect(text).toContain("has no key user");
    expect(text).not.toContain("aHVudGVy");
  });
});

describe("an image that another pod cannot pull", () => {
  const cluster = (message: string, spec = {}, metadata = {}, all = nodes(3)) => {
    const failing = waiting(
      pods("job", [3], {}, withContainer({}, spec))[0],
      "ImagePullBackOff",
      message,
    );
    return list(...all, ...pods("web", [1, 2], metadata, withContainer({})), failing);
  };

  test("is gone if the registry refuses it, and in doubt otherwise", async () => {
    expect(await starts("drain", cluster("manifest unknown"))).toMatch(
      /^broken: Deployment shop.web .*web:1.*shop.job-0/,
    );
    expect(await starts("drain", cluster("i/o timeout"))).toMatch(/^open: /);
  });

  test("says nothing if that pod has other secrets to pull with", async () => {
    expect(
      await starts("drain", cluster("unauthorized", { imagePullSecrets: [{ name: "old" }] })),
    ).toBe("");
  });

  test("harms a DaemonSet only if its nodes are replaced", async () => {
    expect(await starts(ROLLOUT, cluster("not found", {}, DAEMON))).toBe("");
    expect(await starts(ROLLOUT, cluster("not found", {}, DAEMON, onEks()))).toMatch(
      /^broken: DaemonSet/,
    );
  });

  test("is like one that is never pulled", async () => {
    const web = pods("web", [1, 2], {}, withContainer({ imagePullPolicy: "Never" }));
    expect(await starts(ROLLOUT, list(...nodes(3), ...web))).toBe("");
    expect(await starts(ROLLOUT, list(...onEks(), ...web))).toMatch(/^open: .* never pulled/);
  });
});

describe("a template", () => {
  const member = (node: number, revision: string) =>
    pods("db", [node], {
      name: `db-${node - 1}`,
      labels: { "controller-revision-hash": revision },
      ownerReferences: [{ kind: "StatefulSet", name: "db" }],
    })[0] as Item;
  const cluster = (last: Item, partition = 0) =>
    list(
      ...nodes(3),
      member(1, "old"),
      member(2, "old"),
      last,
      object("StatefulSet", "db", {
        spec: { replicas: 3, updateStrategy: { rollingUpdate: { partition } } },
        status: { updateRevision: "new" },
      }),
    );

  test("that no pod has run is in doubt, and fails if its first pod does", async () => {
    expect(await starts("drain", cluster(member(3, "new")))).toBe("");
    expect(await starts("drain", cluster(member(3, "old"), 3))).toBe("");
    expect(await starts("drain", cluster(member(3, "old")))).toMatch(/^open: .*no pod has run/);
    expect(await starts("drain", cluster(waiting(member(3, "new"), "CrashLoopBackOff")))).toMatch(
      /^broken: .*db-2/,
    );
  });

  test.each([
    ["CrashLoopBackOff", "2027-01-02", true],
    ["CrashLoopBackOff", "2027-01-01", false],
    ["CreateContainerConfigError", "2027-01-01", true],
    ["CreateContainerConfigError", "2026-12-31", false],
  ])("with a pod in %s of %s is in doubt: %s", async (reason, creationTimestamp, isDoubted) => {
    const old = pods("web", [1, 2], { creationTimestamp: "2027-01-01" });
    const failing = waiting(pods("web", [3], { name: "web-2", creationTimestamp })[0], reason);
    expect((await starts("drain", list(...nodes(3), ...old, failing))).startsWith("open")).toBe(
      isDoubted,
    );
  });
});

test.each([
  [{ minAvailable: 1 }, 1, true],
  [{ minAvailable: 1 }, 2, false],
  [{ minAvailable: "60%" }, 2, true],
  [{ minAvailable: "50%" }, 2, false],
  [{ maxUnavailable: "10%" }, 1, false],
])(
  "the budget %j blocks a rollout at the autoscaler's minimum of %d: %s",
  async (limit, minReplicas, blocks) => {
    const scaler = object("HorizontalPodAutoscaler", "web", {
      spec: { minReplicas, scaleTargetRef: { kind: "Deployment", name: "web" } },
    });
    const cluster = list(...nodes(3), ...pods("web", [1, 2, 3]), budget("web", limit), scaler);
    expect(
      (await starts(ROLLOUT, cluster)).startsWith("open: a drain of Deployment shop/web"),
    ).toBe(blocks);
    expect(await starts("drain", cluster)).toBe("");
  },
);
