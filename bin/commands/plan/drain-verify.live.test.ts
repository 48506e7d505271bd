import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { whyNot } from "../../../property-tests/live/needs.js";
import { item, type Kind } from "../../../property-tests/oracles/kubernetes/api.js";
import { KubernetesLab, runningStatus } from "../../../property-tests/oracles/kubernetes/lab.js";
import { scratch } from "../../testing/program.js";
import { plan } from "./testing/cluster.js";

/** Each case has a node and a namespace of its name, with two pods. Their budget lets the second go once the first is replaced. */
const CASES: readonly (readonly [name: string, verdict: string, quoted: string | null])[] = [
  ["healthy", "drains", null],
  ["stateful", "drains", null],
  ["full-quota", "drains", null],
  ["strict-budget", "drains", null],
  ["security", "blocked", 'violates PodSecurity "restricted:latest"'],
  ["exceeded-quota", "blocked", "exceeded quota: team"],
  ["demanding-quota", "blocked", "failed quota: team: must specify limits.memory"],
  ["limit-range", "blocked", "minimum cpu usage per Container is 1"],
  ["class", "blocked", "no PriorityClass with name gold"],
  ["policy", "blocked", "denied request: pods need a team"],
  ["webhook", "blocked", "denied the request: not signed: image none"],
  ["kept", "blocked", "denied the request: not signed: image none"],
  ["busy", "unknown", "denied the request: not signed: image none"],
];

/** What the webhook answers, by namespace. */
const DENIALS: Readonly<Record<string, object>> = {
  webhook: { code: 400 },
  kept: { code: 403, reason: "Forbidden" },
  busy: { code: 429 },
};

const KINDS: readonly Kind[] = [
  "Node",
  "Namespace",
  "Pod",
  "ReplicaSet",
  "StatefulSet",
  "PodDisruptionBudget",
  "PersistentVolumeClaim",
  "ResourceQuota",
  "LimitRange",
  "PriorityClass",
  "ValidatingWebhookConfiguration",
];

const ADMISSION = "admissionregistration.k8s.io/v1";
const only = (...values: string[]) => ({
  matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "In", values }],
});
const creating = (resource: string) => [
  { apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: [resource] },
];
const containers = [{ name: "main", image: "none", resources: { requests: { cpu: "100m" } } }];
const labels = { app: "web" };
const podIn = (namespace: string) => item("Pod", { name: "web-0", namespace });

interface Answer {
  readonly drains: readonly { readonly nodes: readonly string[]; readonly verdict: string }[];
  readonly verification: {
    readonly evictions: number;
    readonly findings: readonly { readonly pods: readonly string[] }[];
  };
}

describe.skipIf(whyNot("kubernetes") !== null)("plan drain --verify", () => {
  const { at, folder } = scratch();
  const dryRunFlags: boolean[] = [];
  let lab: KubernetesLab;
  let webhook: Server;
  let before: object[];
  let answer: Answer;

  async function addNode(name: string): Promise<void> {
    const allocatable = { cpu: "64", memory: "64Gi", pods: "110" };
    const status = { allocatable, conditions: [{ type: "Ready", status: "True" }] };
    await lab.api.create(item("Node", { name }, { status }));
  }

  /** No controller of workloads runs, so nothing changes by itself. */
  async function addCase(namespace: string): Promise<void> {
    const { api } = lab;
    await addNode(namespace);
    await api.create(item("Namespace", { name: namespace }));
    const metadata = { name: "web", namespace };
    const selector = { matchLabels: labels };
    const spec = { containers, ...(namespace === "class" && { priorityClassName: "gold" }) };
    const kind = namespace === "stateful" ? "StatefulSet" : "ReplicaSet";
    const template = { metadata: { labels }, spec };
    const owner = await api.create(
      item(kind, metadata, { spec: { replicas: 2, selector, template } }),
    );
    const { uid } = owner.metadata;
    const ownerReferences = [{ apiVersion: "apps/v1", kind, name: "web", uid, controller: true }];
    // This budget allows nothing until a third pod is ready, which is still starting.
    const isStrict = namespace === "strict-budget";
    for (const name of ["web-0", "web-1", ...(isStrict ? ["web-2"] : [])]) {
      const own = { spec: { containers, nodeName: name === "web-2" ? "spare" : namespace } };
      const pod = await api.create(item("Pod", { name, namespace, labels, ownerReferences }, own));
      if (name !== "web-2") await api.patch(pod, { status: runningStatus(true) }, "/status");
    }
    const limit = { spec: { selector, minAvailable: isStrict ? 2 : 1 } };
    const budget = await api.create(item("PodDisruptionBudget", metadata, limit));
    await lab.until(
      "a budget",
      async () => (await api.get(budget)).status?.currentHealthy === 2,
      50,
    );
  }

  async function addQuota(namespace: string, hard: object, used: object): Promise<void> {
    const quota = item("ResourceQuota", { name: "team", namespace }, { spec: { hard } });
    await lab.api.patch(await lab.api.create(quota), { status: { hard, used } }, "/status");
  }

  async function addPolicy(): Promise<void> {
    const specs = {
      validatingadmissionpolicies: {
        matchConstraints: { namespaceSelector: only("policy"), resourceRules: creating("pods") },
        validations: [
          { expression: "'team' in object.metadata.labels", message: "pods need a team" },
        ],
      },
      validatingadmissionpolicybindings: { policyName: "team", validationActions: ["Deny"] },
    };
    for (const [resource, spec] of Object.entries(specs)) {
      const body = { metadata: { name: "team" }, spec };
      const reply = await lab.api.send("POST", `/apis/${ADMISSION}/${resource}`, body);
      expect(reply).toMatchObject({ code: 201 });
    }
  }

  /** The server would dial the cluster address of a Service, so the webhook has only a URL on loopback. */
  async function addWebhook(): Promise<void> {
    const subject = "-subj /CN=hook -addext subjectAltName=IP:127.0.0.1";
    const words = `req -x509 -newkey rsa:2048 -nodes -keyout key -out crt -days 2 ${subject}`;
    execFileSync("openssl", words.split(" "), { cwd: folder, stdio: "pipe" });
    const cert = readFileSync(at("crt"));
    webhook = createServer({ key: readFileSync(at("key")), cert }, async (request, response) => {
      const body = await json(request);
      const asked = (body as { request: { uid: string; namespace: string; dryRun: boolean } })
        .request;
      dryRunFlags.push(asked.dryRun);
      const status = { ...DENIALS[asked.namespace], message: "not signed:\n  image none" };
      const review = { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview" };
      response.setHeader("content-type", "application/json");
      response.end(
        JSON.stringify({ ...review, response: { uid: asked.uid, allowed: false, status } }),
      );
    });
    await once(webhook.listen(0, "127.0.0.1"), "listening");
    const url = `https://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
    const hook = (name: string, resource: string, namespaceSelector: object) => ({
      name,
      namespaceSelector,
      rules: creating(resource),
      clientConfig: { url, caBundle: cert.toString("base64") },
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
      timeoutSeconds: 30,
    });
    const webhooks = [
      hook("pods.lab.example", "pods", only("webhook")),
      hook("evictions.lab.example", "pods/eviction", only("kept", "busy")),
    ];
    await lab.api.create(item("ValidatingWebhookConfiguration", { name: "lab" }, { webhooks }));
  }

  /** With their resource versions. */
  const allObjects = async (): Promise<object[]> =>
    (await Promise.all(KINDS.map((kind) => lab.api.list(kind)))).flat();

  beforeAll(async () => {
    lab = await KubernetesLab.start({ hasPriorityClasses: true });
    const { api } = lab;
    await addNode("spare");
    await Promise.all(CASES.map(([name]) => addCase(name)));
    await addQuota("full-quota", { pods: "2", cpu: "200m" }, { pods: "2", cpu: "200m" });
    await addQuota("exceeded-quota", { pods: "1" }, { pods: "2" });
    await addQuota("demanding-quota", { "limits.memory": "1Gi" }, { "limits.memory": "0" });
    const limits = [{ type: "Container", min: { cpu: "1" } }];
    await api.create(
      item("LimitRange", { name: "team", namespace: "limit-range" }, { spec: { limits } }),
    );
    const enforced = { labels: { "pod-security.kubernetes.io/enforce": "restricted" } };
    await api.patch(item("Namespace", { name: "security" }), { metadata: enforced });
    await addWebhook();
    await addPolicy();
    // Admission reads its rules from caches.
    for (const namespace of ["full-quota", "security", "limit-range", "webhook", "policy"]) {
      const probe = item("Pod", { name: "probe", namespace, labels }, { spec: { containers } });
      const path = `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
      await lab.until(
        namespace,
        async () => (await api.send("POST", path, probe)).code >= 400,
        100,
      );
    }
    before = await allObjects();
    for (const [name, value] of Object.entries(lab.env)) vi.stubEnv(name, value);
    answer = JSON.parse((await plan("drain --context lab --verify --json", {})).text);
  }, 300_000);

  afterAll(async () => {
    vi.unstubAllEnvs();
    webhook?.close().closeAllConnections();
    await lab?.stop();
  });

  test.each(CASES)("says of the node %s: %s", (name, verdict, quoted) => {
    const drain = answer.drains.find(({ nodes }) => nodes.includes(name));
    const findings = answer.verification.findings.filter(({ pods }) =>
      pods.includes(`${name}/web-0`),
    );
    const result = verdict === "blocked" && name !== "exceeded-quota" ? "refused" : "refused-now";
    expect(findings).toMatchObject(
      quoted === null ? [] : [{ result, message: expect.stringContaining(quoted) }],
    );
    expect(drain).toMatchObject({ verdict });
    if (quoted !== null)
      expect(JSON.stringify(drain)).toContain(JSON.stringify(quoted).slice(1, -1));
  });

  test("gets an answer for each eviction, also where a budget refuses it", async () => {
    expect(await lab.api.tryEviction(podIn("strict-budget"))).toBe(429);
    expect(answer.verification.evictions).toBe(2 * CASES.length + 1);
  });

  test("changes no object, and tells webhooks that it is a dry run", async () => {
    expect(before[0]).toHaveProperty("metadata.resourceVersion");
    expect(await allObjects()).toEqual(before);
    expect(new Set(dryRunFlags)).toEqual(new Set([true]));
  });
});
