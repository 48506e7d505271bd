import * as fc from "fast-check";

/** The labels of pods come from these few values, so that selectors often match. */
export const APPS = ["web", "db", "cache"] as const;
export const NAMESPACES = { shop: { team: "x" }, bank: { team: "x" }, tools: {} } as const;
export const ZONE = "topology.kubernetes.io/zone";
export const HOSTNAME = "kubernetes.io/hostname";
export const ZONES = ["a", "b", "c"] as const;

const one = fc.constantFrom;

/** A value with a chance in percent, and otherwise none. JSON leaves such fields out. */
export const maybe = <Value>(percent: number, value: fc.Arbitrary<Value>) =>
  fc.oneof(
    { weight: 100 - percent, arbitrary: fc.constant(undefined) },
    { weight: percent, arbitrary: value },
  );

export const some = <Value>(value: fc.Arbitrary<Value>, maxLength = 2) =>
  fc.array(value, { minLength: 1, maxLength });

export const namespace = one("shop", "shop", "shop", "bank", "tools");

export const podLabels = fc.record({
  app: maybe(90, one(...APPS)),
  rev: maybe(50, one("1", "2")),
});

const requirement = (key: string, values: readonly string[]) =>
  fc.oneof(
    fc.record({
      key: one(key),
      operator: one("In", "In", "NotIn"),
      values: fc.subarray([...values], { minLength: 1 }),
    }),
    fc.record({ key: one(key), operator: one("Exists", "Exists", "DoesNotExist") }),
  );

export const podSelector = fc.oneof(
  { weight: 6, arbitrary: fc.record({ matchLabels: fc.record({ app: one(...APPS) }) }) },
  { weight: 3, arbitrary: fc.record({ matchExpressions: some(requirement("app", APPS)) }) },
  { weight: 1, arbitrary: fc.constant({}) },
);

const nodeRequirement = fc.oneof(
  requirement(ZONE, ZONES),
  requirement("rack", ["1", "2", "10"]),
  fc.record({ key: one("rack"), operator: one("Gt", "Lt"), values: one(["1"], ["2"], ["9"]) }),
);

/** `@1` stands for the name of the first node, which is new in each cluster. */
const nodeName = fc.record({
  key: one("metadata.name"),
  operator: one("In", "NotIn", "NotIn"),
  values: one(["@1"], ["@2"]),
});

export const nodeTerms = fc.record({
  nodeSelectorTerms: some(
    fc.record({
      matchExpressions: maybe(90, some(nodeRequirement)),
      matchFields: maybe(15, some(nodeName, 1)),
    }),
  ),
});

const effect = one("NoSchedule", "NoExecute", "PreferNoSchedule");

export const taint = fc.record({ key: one("gpu", "spot"), value: one("", "yes"), effect });

const toleration = fc.oneof(
  fc.record({ key: one("gpu", "spot"), value: one("", "yes"), effect: maybe(50, effect) }),
  fc.record({
    key: maybe(80, one("gpu", "spot", "node.kubernetes.io/unschedulable")),
    operator: one("Exists"),
    effect: maybe(40, effect),
  }),
);

const topologyKey = one(HOSTNAME, ZONE, ZONE, "rack");

const affinityTerm = fc
  .record({
    topologyKey,
    labelSelector: maybe(95, podSelector),
    namespaces: maybe(20, fc.subarray(Object.keys(NAMESPACES))),
    namespaceSelector: maybe(
      25,
      one(
        {},
        { matchLabels: { team: "x" } },
        { matchExpressions: [{ key: "team", operator: "DoesNotExist" }] },
        { matchLabels: { "kubernetes.io/metadata.name": "bank" } },
      ),
    ),
    keys: maybe(30, one("matchLabelKeys", "mismatchLabelKeys")),
  })
  .map(({ keys, ...term }) => (keys && term.labelSelector ? { ...term, [keys]: ["rev"] } : term));

const policy = maybe(50, one("Honor", "Ignore"));

const spread = fc
  .record({
    topologyKey,
    labelSelector: maybe(95, podSelector),
    maxSkew: one(1, 1, 2),
    nodeAffinityPolicy: policy,
    nodeTaintsPolicy: policy,
    whenUnsatisfiable: one("DoNotSchedule", "DoNotSchedule", "DoNotSchedule", "ScheduleAnyway"),
    minDomains: maybe(20, one(2, 3, 4)),
    matchLabelKeys: maybe(25, one(["rev"])),
  })
  .map(({ minDomains, matchLabelKeys, ...rest }) => ({
    ...rest,
    ...(rest.whenUnsatisfiable === "DoNotSchedule" && { minDomains }),
    ...(rest.labelSelector && { matchLabelKeys }),
  }));

const required = <Value>(value: fc.Arbitrary<Value>) =>
  fc.record({ requiredDuringSchedulingIgnoredDuringExecution: value });

const amounts = (cpu: fc.Arbitrary<string>) =>
  fc.record({ cpu: maybe(90, cpu), memory: maybe(50, one("256Mi", "1G", "1.5Gi")) });

const port = fc.record({
  containerPort: one(80),
  hostPort: one(80, 80, 443),
  protocol: maybe(20, one("UDP")),
  hostIP: maybe(40, one("0.0.0.0", "127.0.0.1", "127.0.0.2")),
});

const container = (name: string, cpu: fc.Arbitrary<string>) => ({
  name: one(name),
  image: one("none"),
  ports: maybe(15, some(port, 1)),
  resources: fc.oneof(
    { weight: 4, arbitrary: fc.record({ requests: amounts(cpu) }) },
    fc.record({ limits: amounts(cpu) }),
    fc.record({ requests: amounts(cpu), limits: maybe(50, one({ "lab.example/gpu": "1" })) }),
  ),
});

/** The spec of a pod. Each of its rules has the given chance, in percent. */
export function podSpec(percent: number, cpu: fc.Arbitrary<string>) {
  const init = (name: string) =>
    maybe(50, fc.record({ ...container(name, cpu), restartPolicy: maybe(50, one("Always")) }));
  return fc.record({
    containers: fc.tuple(fc.record(container("main", cpu))),
    initContainers: maybe(
      percent,
      fc.tuple(init("first"), init("second")).map((all) => all.filter(Boolean)),
    ),
    nodeSelector: maybe(percent >> 1, fc.record({ [ZONE]: one(...ZONES) })),
    tolerations: maybe(2 * percent, some(toleration)),
    affinity: fc.record({
      nodeAffinity: maybe(percent, required(nodeTerms)),
      podAffinity: maybe(percent, required(some(affinityTerm))),
      podAntiAffinity: maybe(percent, required(some(affinityTerm))),
    }),
    topologySpreadConstraints: maybe(
      2 * percent,
      fc.uniqueArray(spread, { minLength: 1, maxLength: 2, selector: (each) => each.topologyKey }),
    ),
  });
}
