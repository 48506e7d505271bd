import * as fc from "fast-check";
import { type Item, item } from "./api.js";
import { CRASHES } from "./lab.js";
import { HOSTNAME, maybe, ZONE, ZONES } from "./rules.js";

const one = fc.constantFrom;

export const NAMESPACE = "shop";

/** Owners and budgets select by this label, and the scheduler's rules by `app`. So a probe can have the one without the other. */
export const OWNER = "owner";

export const FINALIZER = "lab.example/hold";

export const CPU_GROWTH_MILLIS = 200;

/** By the strictest level of Pod Security that admits it, a part of a pod's spec. */
export const SECURITY = {
  privileged: { hostPID: true },
  baseline: {},
  restricted: {
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
  },
} as const;

const apart = (topologyKey: string) => (labelSelector: object) => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector }],
    },
  },
});

const spread = (topologyKey: string) => (labelSelector: object) => ({
  topologySpreadConstraints: [
    { topologyKey, labelSelector, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" },
  ],
});

const RULES = {
  none: () => ({}),
  "one on a node": apart(HOSTNAME),
  "one in a zone": apart(ZONE),
  "spread over nodes": spread(HOSTNAME),
  "spread over zones": spread(ZONE),
  "first zone": () => ({ nodeSelector: { [ZONE]: ZONES[0] } }),
} as const satisfies Record<string, (selector: object) => object>;

/** The fields of a workload that is likely to block a drain by its size, its rules or its budgets. */
export const CROWDED = {
  kind: one("Deployment", "Deployment", "ReplicaSet", "StatefulSet", "StatefulSet"),
  isParallel: fc.boolean(),
  replicas: one(1, 2, 2, 3, 3, 3, 4, 5),
  cpu: one<string[]>("250m", "500m", "900m", "1300m"),
  rule: one("none", "none", ...(Object.keys(RULES) as (keyof typeof RULES)[])),
  crashes: maybe(4, one(true)),
  budget: maybe(
    85,
    one<object[]>(
      ...[1, 1, 1, 1, 2, "25%", "50%"].map((maxUnavailable) => ({ maxUnavailable })),
      ...[1, 2, "50%"].map((minAvailable) => ({ minAvailable })),
    ),
  ),
  hasSecondBudget: maybe(3, one(true)),
  security: one("restricted", "restricted", "restricted", "baseline", "privileged"),
  /** Of the template, once the pods run. */
  change: maybe(
    35,
    one(
      "more cpu",
      "too much cpu",
      "unknown label",
      "no rule",
      "missing class",
      "host PID",
      "secured",
    ),
  ),
  /** Whether one of its pods has a finalizer. */
  isHeld: maybe(5, one(true)),
};

/** These drain unless their replacements are refused, so that nothing else hides a refusal. */
const MODEST = {
  ...CROWDED,
  replicas: one(1, 2, 2, 3, 4),
  cpu: one<string[]>("100m", "250m"),
  rule: one<(keyof typeof RULES)[]>("none", "none", "spread over nodes"),
  budget: maybe(85, one<object[]>({ maxUnavailable: 1 }, { maxUnavailable: "50%" })),
  hasSecondBudget: fc.constant(undefined),
};

const crowded = fc.record(CROWDED);

export type Workload = typeof crowded extends fc.Arbitrary<infer Value> ? Value : never;

const sizes = { minLength: 2, maxLength: 4 };

/** A cluster whose pods the real controllers create, and the real scheduler places. Admission begins once they run. */
export const runningClusters = fc.record({
  cpus: fc.array(one("2", "3", "4"), { minLength: 3, maxLength: 5 }),
  zones: one(2, 3, 3),
  hasDaemon: fc.boolean(),
  workloads: fc.oneof(
    { weight: 1, arbitrary: fc.array<Workload>(crowded, sizes) },
    { weight: 2, arbitrary: fc.array<Workload>(fc.record(MODEST), sizes) },
  ),
  level: maybe(40, one("baseline", "baseline", "restricted")),
  quota: maybe(35, one("roomy", "full", "full of cpu", "exceeded")),
  webhook: maybe(
    50,
    fc.record({
      kind: one("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"),
      /** Modulo their number, the workload whose pods answer. */
      server: fc.nat(11),
      failurePolicy: one("Fail", "Fail", "Fail", "Ignore"),
      sparesItself: fc.boolean(),
    }),
  ),
});

export type RunningCluster =
  typeof runningClusters extends fc.Arbitrary<infer Value> ? Value : never;

export const workloadName = (id: string, index: number): string => `${id}-w${index}`;

/** Returns the objects to create, in order. Their names begin with `id`. @param specs - by workload, more fields for its pods */
export function objectsOf(
  cluster: Pick<RunningCluster, "cpus" | "zones" | "hasDaemon" | "workloads">,
  id: string,
  specs: readonly object[] = [],
): Item[] {
  const nodes = cluster.cpus.map((cpu, i) => {
    const name = `${id}-n${i + 1}`;
    const labels = { [HOSTNAME]: name, [ZONE]: ZONES[i % cluster.zones] as string };
    const allocatable = { cpu, memory: "8Gi", pods: "110" };
    const conditions = [{ type: "Ready", status: "True" }];
    const status = { allocatable, capacity: allocatable, conditions };
    return item("Node", { name, labels }, { status });
  });
  const workloads = cluster.workloads.flatMap((each, i) => {
    const name = workloadName(id, i);
    const rule = RULES[each.rule]({ matchLabels: { app: name } });
    const pods = podsOf(
      name,
      each.cpu,
      { ...rule, ...SECURITY[each.security], ...specs[i] },
      each.crashes ? { [CRASHES]: "" } : {},
    );
    const isParallel = each.kind === "StatefulSet" && each.isParallel;
    const policy = isParallel ? { podManagementPolicy: "Parallel" } : {};
    const limits = [each.budget, each.hasSecondBudget && { maxUnavailable: 1 }].filter(Boolean);
    return [
      named(each.kind, name, { ...pods, ...policy, replicas: each.replicas }),
      ...limits.map((limit, j) =>
        named("PodDisruptionBudget", `${name}-b${j}`, { ...limit, selector: pods.selector }),
      ),
    ];
  });
  const daemon = named("DaemonSet", `${id}-agent`, podsOf(`${id}-agent`, "100m", {}, {}));
  return [...nodes, ...(cluster.hasDaemon ? [daemon] : []), ...workloads];
}

const named = (kind: Parameters<typeof item>[0], name: string, spec: object): Item =>
  item(kind, { name, namespace: NAMESPACE }, { spec });

/** The container itself passes each level of Pod Security. */
export function containersOf(cpu: string): { containers: object[] } {
  const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  return {
    containers: [
      { name: "main", image: "none", resources: { requests: { cpu } }, securityContext },
    ],
  };
}

function podsOf(name: string, cpu: string, spec: object, annotations: object) {
  const metadata = { labels: { app: name, [OWNER]: name }, annotations };
  const selector = { matchLabels: { [OWNER]: name } };
  return { selector, template: { metadata, spec: { ...containersOf(cpu), ...spec } } };
}
