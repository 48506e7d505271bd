import {
  budgetStatus,
  type Cluster,
  isLive,
  NODE_NAME,
  ownerOf,
  PLAIN_SPEC,
  type Pod,
  type PodSpec,
  pendingPod,
  type Quantities,
  type Snapshot,
} from "../../../core/models/kubernetes/index.js";
import type { PlacementRules } from "../../../core/operate/capacity/index.js";
import { START } from "../problems.js";
import type { PodRow, Rows, Sizes } from "../rows.js";
import { sizesOf } from "./amounts.js";

/**
 * The pods and budgets of a snapshot in the form that all inventories have, and the labels of hosts that they ask for. These rows
 * say what is used and free. Only the snapshot decides where a pod fits.
 */
export function podRows(
  snapshot: Snapshot,
  cluster: Cluster,
  gpu: string | null,
): Pick<Rows, "pods" | "budgets"> & { readonly labelKeys: ReadonlySet<string> } {
  const rules = new Map<PodSpec, PlacementRules>();
  const sizes = new Map<Quantities, Sizes>();
  const pods = snapshot.pods.filter(isLive).map((pod): PodRow => {
    const { name, node, requests, spec } = pod;
    if (!rules.has(spec)) rules.set(spec, plainRules(spec));
    if (!sizes.has(requests)) sizes.set(requests, sizesOf(requests, gpu));
    return {
      name,
      host: node === null ? null : cluster.node(node).name,
      sizes: sizes.get(requests) as Sizes,
      isBound: /^(?:DaemonSet|Node)$/.test(ownerOf(cluster, pod)?.kind ?? ""),
      budgets: cluster.rulesOf(spec).budgets,
      rules: rules.get(spec) as PlacementRules,
      spot: START,
    };
  });
  return {
    pods,
    budgets: snapshot.budgets.map(({ limit, name }, i) => {
      const { allowed } = budgetStatus(cluster, i);
      return { name, allowed: limit.kind === "allowed" ? Math.min(limit.value, allowed) : allowed };
    }),
    labelKeys: new Set([...rules.values()].flatMap(({ labels }) => labels.map(({ key }) => key))),
  };
}

/** Tolerations, and the labels that a node must have in any case. */
function plainRules({ nodeAffinity, tolerations }: PodSpec): PlacementRules {
  const needed = nodeAffinity.flatMap((terms) => (terms.length === 1 ? (terms[0] ?? []) : []));
  return {
    labels: needed
      .filter(({ key, operator }) => key !== NODE_NAME && /^(?:In|Exists)$/.test(operator))
      .map(({ key, operator, values }) => ({ key, values: operator === "In" ? values : null })),
    tolerates: tolerations.map(({ effect, key, value }) => ({ key, value, effect })),
    apart: [],
  };
}

/** Adds the pods of a table to the rows, and to their snapshot if they have one. There a ReplicaSet owns them. */
export function withTablePods(rows: Rows, added: readonly PodRow[]): Rows {
  const { gpu = "gpu", kubernetes } = rows;
  // Kubernetes knows by itself what becomes of the pods of a dead node.
  const down = new Set(
    rows.hosts.flatMap(({ isDown, name }) => (isDown && !kubernetes ? name : [])),
  );
  const placed = added.map((pod) => (down.has(pod.host ?? "") ? { ...pod, host: null } : pod));
  const pods = [...rows.pods, ...placed];
  if (kubernetes === undefined || added.length === 0) return { ...rows, pods };
  const numbers = new Map(kubernetes.nodes.map(({ name }, i) => [name, i]));
  const specs = new Map<string, PodSpec>();
  const more = added.map(({ host, name, rules, sizes }): Pod => {
    const id = JSON.stringify([[...sizes], rules.labels]);
    const { gpu: cards = 0, ...others } = Object.fromEntries(sizes);
    const selector = rules.labels.map(({ key, values }) => {
      return { key, operator: "In" as const, values: values ?? [] };
    });
    const spec = specs.getOrInsertComputed(id, () => ({
      ...PLAIN_SPEC,
      requests: { ...others, [gpu]: Math.ceil(cards / 1_000), pods: 1 },
      nodeAffinity: selector.length === 0 ? [] : [[selector]],
    }));
    const pod = pendingPod(name, spec, kubernetes.owners.length);
    const node = host === null ? undefined : numbers.get(host);
    return node === undefined ? pod : { ...pod, node, phase: "Running", isReady: true };
  });
  const owner = { kind: "ReplicaSet", name: "workload", scale: null, isOrdered: false };
  const owners = [...kubernetes.owners, owner];
  return {
    ...rows,
    pods,
    kubernetes: { ...kubernetes, pods: [...kubernetes.pods, ...more], owners },
  };
}
