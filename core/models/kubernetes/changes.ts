import type { Blocker } from "./blockers.js";
import {
  type Budget,
  isLive,
  type Owner,
  type Pod,
  pendingPod,
  replacementSpec,
  type Snapshot,
} from "./objects.js";
import { CORDON, selects } from "./selectors.js";
import { workloadName } from "./workloads.js";

/** A change to a cluster, both as the arguments of kubectl and in the model. */
export interface Change {
  readonly command: readonly string[];
  readonly apply: (snapshot: Snapshot) => Snapshot;
}

/** Owners with the subresource `scale`, without which a budget can't have `maxUnavailable`. */
const SCALED = ["ReplicaSet", "ReplicationController", "StatefulSet"];

/** So many cordoned nodes are tried, and a budget is loosened in so many single steps. */
const STEPS_MAX = 3;

/** The changes that may remove a blocker from the drain of these nodes, the most harmless first. */
export function changesFor(
  snapshot: Snapshot,
  nodes: readonly number[],
  blocker: Blocker,
): Change[] {
  const named = (name: string): Budget[] =>
    snapshot.budgets.filter((each) => each.name === name && each.operator === undefined);
  if (blocker.cause === "two-budgets") {
    const width = (budget: Budget): number => coveredBy(snapshot, budget).length;
    // The widest one may protect other pods too.
    const budgets = blocker.budgets.flatMap(named).sort((a, b) => width(a) - width(b));
    return budgets.map(deleted);
  }
  // A refused replacement needs a repair. A looser budget would only let more pods be lost.
  if (!("budget" in blocker) || blocker.cause === "not-admitted") return [];
  const cordoned = snapshot.nodes.flatMap((node, id) =>
    node.isCordoned && node.isReady && !nodes.includes(id) ? id : [],
  );
  const needsNode = blocker.cause === "no-place" || blocker.cause === "last-replica";
  const room = needsNode ? cordoned.slice(0, STEPS_MAX) : [];
  return [
    ...room.map((id) => uncordoned(snapshot, id)),
    ...named(blocker.budget).flatMap((budget) => {
      // Its status is stricter than its pods, so it isn't understood.
      if (budget.limit.kind === "allowed") return [];
      const pods = coveredBy(snapshot, budget);
      const lacking = blocker.desired - blocker.healthy + 1;
      return [
        ...(blocker.cause === "budget-needs-all" ? scaled(snapshot, budget, pods, lacking) : []),
        ...(blocker.cause === "unready-pods" && !budget.alwaysEvictsUnready
          ? [
              patched(
                budget,
                { unhealthyPodEvictionPolicy: "AlwaysAllow" },
                { alwaysEvictsUnready: true },
              ),
            ]
          : []),
        ...loosened(snapshot, budget, pods, blocker, nodes),
      ];
    }),
  ];
}

const coveredBy = ({ pods }: Snapshot, { namespace, selector }: Budget): Pod[] =>
  pods.filter(
    (pod) =>
      isLive(pod) &&
      !pod.isTerminating &&
      pod.spec.namespace === namespace &&
      selects(selector, pod.spec.labels),
  );

/** With the kind in front and `=`, no name can be taken for a flag. */
const objectOf = (kind: string, name: string, namespace: string): string[] => [
  `${kind}/${name.slice(name.indexOf("/") + 1)}`,
  `--namespace=${namespace}`,
];

const withBudget = (snapshot: Snapshot, name: string, change: Partial<Budget>): Snapshot => ({
  ...snapshot,
  budgets: snapshot.budgets.map((each) => (each.name === name ? { ...each, ...change } : each)),
});

function patched({ name, namespace }: Budget, spec: object, change: Partial<Budget>): Change {
  return {
    command: [
      "patch",
      ...objectOf("pdb", name, namespace),
      "--type=merge",
      "-p",
      JSON.stringify({ spec }),
    ],
    apply: (snapshot) => withBudget(snapshot, name, change),
  };
}

const deleted = ({ name, namespace }: Budget): Change => ({
  command: ["delete", ...objectOf("pdb", name, namespace)],
  apply: (snapshot) => ({
    ...snapshot,
    budgets: snapshot.budgets.filter((each) => each.name !== name),
  }),
});

const uncordoned = ({ nodes }: Snapshot, id: number): Change => ({
  command: ["uncordon", `node/${nodes[id]?.name}`],
  apply: (snapshot) => ({
    ...snapshot,
    nodes: snapshot.nodes.map((node, i) => {
      const taints = node.taints.filter(({ key }) => key !== CORDON.key);
      return i === id ? { ...node, isCordoned: false, taints } : node;
    }),
  }),
});

/** Lets the budget need fewer pods, down to those that stay ready on other nodes. */
function loosened(
  { owners }: Snapshot,
  budget: Budget,
  pods: readonly Pod[],
  { cause, desired }: Extract<Blocker, { budget: string }>,
  nodes: readonly number[],
): Change[] {
  const staying = pods.filter(({ isReady, node }) => isReady && !nodes.includes(node ?? -1)).length;
  const most = cause === "budget-uncounted" ? pods.length : Math.min(desired, pods.length);
  const steps = Array.from({ length: STEPS_MAX }, (_, i) => most - 1 - i);
  const needed = new Set([
    ...steps.filter((count) => count > staying),
    Math.min(staying, most - 1),
  ]);
  // `maxUnavailable` still protects the workload when it is scaled up.
  const isScaled = pods.every(({ owner }) => SCALED.includes(owners[owner ?? -1]?.kind ?? ""));
  const scales = new Map(
    pods
      .map(({ owner }) => owners[owner ?? -1]?.scale)
      .map((scale) => [scale?.name, scale?.replicas ?? 0]),
  );
  const replicas = [...scales.values()].reduce((sum, each) => sum + each, 0);
  const expected = Math.max(pods.length, replicas, budget.expectedPods ?? 0);
  return [...needed].flatMap((count) => {
    if (count < 0) return [];
    const [kind, value] = isScaled
      ? (["maxUnavailable", expected - count] as const)
      : (["minAvailable", count] as const);
    const spec = { minAvailable: null, maxUnavailable: null, [kind]: value };
    return patched(budget, spec, { limit: { kind, value, isPercent: false } });
  });
}

/** Adds replicas, if the budget's pods are those of one Deployment or ReplicaSet without claims. */
function scaled(
  { owners }: Snapshot,
  budget: Budget,
  pods: readonly Pod[],
  more: number,
): Change[] {
  const [first] = pods;
  const owner = owners[first?.owner ?? -1];
  if (first === undefined || owner?.kind !== "ReplicaSet" || owner.isConfined) return [];
  const [kind = "", name = ""] = workloadName(owner, first.spec.labels).split(" ");
  if (kind === "Rollout" || pods.some((pod) => pod.owner !== first.owner)) return [];
  const replicas = (owner.scale?.replicas ?? pods.length) + more;
  const grown: Owner = { ...owner, scale: owner.scale && { ...owner.scale, replicas } };
  const spec = replacementSpec(first.spec);
  // An owner that lacks pods already, or whose next pod is in doubt, may not get another.
  const isDoubted = spec.doubts.length > 0 || spec.gates?.some(({ doubt }) => doubt !== undefined);
  if (isDoubted || replicas - more > pods.length) return [];
  const added = Array.from({ length: more }, (_, i) => ({
    ...pendingPod(`${owner.name}-new-${replicas - i}`, spec, first.owner),
    ...(spec.gates !== undefined && { isGated: true }),
  }));
  const command = [
    "scale",
    ...objectOf(kind.toLowerCase(), name, budget.namespace),
    `--replicas=${replicas}`,
  ];
  const apply = (snapshot: Snapshot): Snapshot => ({
    ...withBudget(snapshot, budget.name, { expectedPods: null }),
    owners: snapshot.owners.map((each, id) => (id === first.owner ? grown : each)),
    pods: [...snapshot.pods, ...added],
  });
  return [{ command, apply }];
}
