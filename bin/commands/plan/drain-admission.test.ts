import { expect, test } from "vitest";
import { budget, list, nodes, plan, pods } from "./testing/cluster.js";

interface Shop {
  readonly pod?: object;
  readonly template?: object;
  /** Whether the template is another than the one that the pods came from. */
  readonly isChanged?: boolean;
  readonly others: readonly object[];
}

/** Two pods of 100m are on n1, and their budget lets the second go only when the first runs on n2. */
function clusterOf({ isChanged, others, pod = {}, template = pod }: Shop): object {
  const labels = { app: "web", "pod-template-hash": isChanged ? "new" : "7f9" };
  const spec = { ...main({ resources: { requests: { cpu: "100m" } } }), ...template };
  const owner = inShop("ReplicaSet", { replicas: 2, template: { metadata: { labels }, spec } });
  const web = pods("web", [1, 1], {}, pod);
  return list(...nodes(2), ...web, owner, budget("web", { minAvailable: 1 }), ...others);
}

const main = (container: object) => ({ containers: [{ name: "main", ...container }] });
const inShop = (kind: string, spec: object, status?: object) => ({
  kind,
  metadata: { name: kind === "ReplicaSet" ? "web-7f9" : "team", namespace: "shop" },
  spec,
  status,
});
const enforce = (level: string, version = "latest", mode = "enforce") => [
  {
    kind: "Namespace",
    metadata: {
      name: "shop",
      labels: {
        [`pod-security.kubernetes.io/${mode}`]: level,
        [`pod-security.kubernetes.io/${mode}-version`]: version,
      },
    },
  },
];
const quota = (hard: object, used?: object, more = {}) => [
  inShop("ResourceQuota", { hard, ...more }, { used }),
];
const range = (limit: object) => [
  inShop("LimitRange", { limits: [{ type: "Container", ...limit }] }),
];
const priorityClass = (name: string) => ({ kind: "PriorityClass", metadata: { name }, value: 1 });

const HOST = { hostNetwork: true };
const HOST_PATH = { volumes: [{ name: "logs", hostPath: { path: "/var/log" } }] };
const PROBED = main({ livenessProbe: { tcpSocket: { host: "db", port: 80 } } });
const HARDENED = {
  securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
  ...main({
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
  }),
};
const INJECTED = {
  initContainers: [{ name: "mesh", securityContext: { capabilities: { add: ["NET_ADMIN"] } } }],
};
const LARGER = main({ resources: { requests: { cpu: "200m" } } });
const GOLD = { priorityClassName: "gold" };
const [BASELINE, RESTRICTED] = [enforce("baseline"), enforce("restricted")];

test.each<[string, string, Shop]>([
  ["a plain pod under baseline", "drains", { others: BASELINE }],
  ["the host's network under baseline", "blocked", { pod: HOST, others: BASELINE }],
  [
    "a level that only warns",
    "drains",
    { pod: HOST, others: enforce("baseline", "latest", "warn") },
  ],
  [
    "a template that newly violates",
    "blocked",
    { template: HOST, isChanged: true, others: BASELINE },
  ],
  ["a repaired template", "drains", { pod: HOST, template: {}, isChanged: true, others: BASELINE }],
  [
    "a volume that may be injected",
    "unknown",
    { pod: HOST_PATH, template: {}, isChanged: true, others: BASELINE },
  ],
  [
    "an injected container that violates",
    "blocked",
    { pod: INJECTED, template: {}, others: BASELINE },
  ],
  ["a probe of another host", "blocked", { pod: PROBED, others: BASELINE }],
  ["a version before that rule", "drains", { pod: PROBED, others: enforce("baseline", "v1.33") }],
  ["a plain pod under restricted", "blocked", { others: RESTRICTED }],
  ["a pod that a webhook hardens", "drains", { pod: HARDENED, template: {}, others: RESTRICTED }],
  [
    "a pod that a webhook may harden",
    "unknown",
    { pod: HARDENED, template: {}, isChanged: true, others: RESTRICTED },
  ],
  [
    "a quota that is just full",
    "drains",
    { others: quota({ pods: "2", cpu: "200m" }, { pods: "2", cpu: "200m" }) },
  ],
  ["an exceeded quota", "blocked", { others: quota({ pods: "2" }, { pods: "3" }) }],
  ["an exceeded quota without a status", "blocked", { others: quota({ "requests.cpu": "150m" }) }],
  [
    "an exceeded quota of other things",
    "drains",
    { others: quota({ secrets: "1" }, { secrets: "3" }) },
  ],
  [
    "a quota of another scope",
    "drains",
    { others: quota({ pods: "0" }, {}, { scopes: ["BestEffort"] }) },
  ],
  [
    "a template that outgrows a quota",
    "blocked",
    { template: LARGER, others: quota({ cpu: "250m" }) },
  ],
  ["a quota that demands limits", "blocked", { others: quota({ "limits.cpu": "9" }) }],
  [
    "default limits for that quota",
    "drains",
    { others: [...quota({ "limits.cpu": "9" }), ...range({ max: { cpu: "1" } })] },
  ],
  ["a request below the minimum", "blocked", { others: range({ min: { cpu: "200m" } }) }],
  ["a request above the default limit", "blocked", { others: range({ default: { cpu: "50m" } }) }],
  [
    "too high a ratio",
    "blocked",
    { others: range({ default: { cpu: "1" }, maxLimitRequestRatio: { cpu: "2" } }) },
  ],
  [
    "a maximum for pods without limits",
    "blocked",
    { others: range({ type: "Pod", max: { cpu: "1" } }) },
  ],
  [
    "a default that fits on no node",
    "blocked",
    { others: range({ defaultRequest: { memory: "9Gi" } }) },
  ],
  [
    "a default that was lowered",
    "drains",
    {
      pod: main({ resources: { limits: { cpu: "2" } } }),
      template: main({}),
      others: range({ max: { cpu: "1" } }),
    },
  ],
  ["a deleted priority class", "blocked", { pod: GOLD, others: [priorityClass("tin")] }],
  [
    "a quota that another eviction may free",
    "unknown",
    { others: [...quota({ pods: "2" }), ...pods("job", [1])] },
  ],
  [
    "a request that a webhook may set",
    "unknown",
    { pod: LARGER, template: main({}), isChanged: true, others: quota({ cpu: "150m" }) },
  ],
  ["an existing priority class", "drains", { pod: GOLD, others: [priorityClass("gold")] }],
  ["nothing to check against", "drains", { pod: { ...GOLD, ...HOST }, others: [] }],
])("with %s the verdict is %s", async (_, verdict, shop) => {
  const { text } = await plan("drain --node n1 --json", { "cluster.json": clusterOf(shop) });
  expect(JSON.parse(text).drains[0].verdict).toBe(verdict);
});

test.each(["drain --node n1", "rollout"])("plan %s names the violated control", async (words) => {
  const { code, text } = await plan(words, {
    "cluster.json": clusterOf({ pod: HOST, others: BASELINE }),
  });
  expect(text.replace(/\s+/g, " ")).toContain('violates Pod Security "baseline" (host namespaces)');
  expect(code).toBe(1);
});

test("a chart's one priority class doesn't make the others missing", async () => {
  const files = {
    "cluster.json": clusterOf({ pod: GOLD, others: [] }),
    "chart.json": priorityClass("tin"),
  };
  expect((await plan("drain --node n1", files)).code).toBe(0);
});

test("the answer names only the checks that it could not make", async () => {
  const { text } = await plan("drain --node n1", {
    "cluster.json": clusterOf({ others: BASELINE }),
  });
  expect(text).toContain("the input lists no quotas, limit ranges or priority classes");
});

const CLAIMS = {
  volumeClaimTemplates: [{ spec: { resources: { requests: { storage: "1Gi" } } } }],
};
const TWO_DISKS = ["n1", "n2"].map((name) => ({
  kind: "CSINode",
  metadata: { name },
  spec: { drivers: [{ name: "disk", allocatable: { count: 2 } }] },
}));

test.each<[RegExp, object[], object]>([
  [/^Passed.*\n6 of 6 replicas fit: 39 more/, quota({ cpu: "99" }), {}],
  [
    /^Failed \(fit\).*\n2 of 6 replicas fit.*requests.cpu of the quota team/,
    quota({ cpu: "1" }, { cpu: "600m" }),
    {},
  ],
  [/^Failed \(fit\).*\n3 of 6 .*pods of the quota/, quota({ pods: "5" }), {}],
  [/^Failed \(fit\).*\n0 of 6 .*sets no limits.cpu/, quota({ "limits.cpu": "9" }), {}],
  [/^Failed \(fit\).*\n0 of 6 .*violates Pod Security/, RESTRICTED, {}],
  [/^Failed \(fit\).*\n2 of 6 .*memory=5Gi/, range({ defaultRequest: { memory: "5Gi" } }), {}],
  [/ 4 of 6 .*attachable-volumes/s, TWO_DISKS, CLAIMS],
  [/ 3 of 6 .*requests.storage/, quota({ "requests.storage": "3Gi" }), CLAIMS],
])("--fit passes admission: %s", async (expected, others, more) => {
  const { text } = await plan("capacity --fit", {
    "new.json": inShop("StatefulSet", { replicas: 6, template: { spec: LARGER }, ...more }),
    "cluster.json": clusterOf({ others }),
  });
  expect(text).toMatch(expected);
});
