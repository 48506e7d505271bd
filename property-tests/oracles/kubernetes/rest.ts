import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { conditionOf, type Item, isLive, isReady, item, type Kind, nameOf } from "./api.js";
import { type KubernetesLab, PROBE } from "./lab.js";
import { NAMESPACE, OWNER } from "./workloads.js";

/** What changes during a rollout. */
export interface State {
  readonly nodes: readonly Item[];
  readonly pods: readonly Item[];
  readonly budgets: readonly Item[];
  readonly quotas: readonly Item[];
}

export async function stateOf({ api }: KubernetesLab): Promise<State> {
  const [nodes, pods, budgets, quotas] = await Promise.all([
    api.list("Node"),
    api.list("Pod"),
    api.list("PodDisruptionBudget"),
    api.list("ResourceQuota"),
  ]);
  return { nodes, pods, budgets, quotas };
}

export const isUnchanged = async (lab: KubernetesLab, state: State): Promise<boolean> =>
  textOf(await stateOf(lab)) === textOf(state);

/** Quotas are left out, because each probe changes them. */
const textOf = ({ nodes, pods, budgets }: State): string => JSON.stringify([nodes, pods, budgets]);

/**
 * Waits until no controller, kubelet or scheduler has anything left to do. That is read from the objects: a quiet time would
 * prove nothing on a busy machine. A pod that a finalizer holds is at rest, and so is an owner whose next pod is refused.
 */
export function atRest(lab: KubernetesLab, objects: readonly Item[]): Promise<State> {
  const ask = async (): Promise<State | false> => {
    const state = await stateOf(lab);
    const isDone =
      state.nodes.every(hasItsTaints) &&
      state.pods.every(
        (pod) => isStarted(pod) || isHeld(pod) || lab.deadNodes.has(pod.spec?.nodeName ?? ""),
      ) &&
      state.quotas.every((quota) => isReleased(quota, state));
    if (!isDone) return false;
    const lacking = objects.filter(
      (each) => HAS_ITS_PODS[each.kind as Kind]?.(each, state) === false,
    );
    const areRefused = await Promise.all(lacking.map((owner) => isRefused(lab, owner)));
    if (!areRefused.every(Boolean)) return false;
    const stale = state.budgets.filter((budget) => !isCounted(budget, state));
    await Promise.all(stale.map((budget) => recount(lab, budget)));
    if (stale.length > 0) return false;
    const waiting = state.pods.filter((pod) => pod.spec?.nodeName === undefined && !isHeld(pod));
    const areStuck = await Promise.all(waiting.map((pod) => fitsNowhere(lab, pod, state)));
    return areStuck.every(Boolean) && (await isUnchanged(lab, state)) && state;
  };
  return lab.until("the cluster to come to rest", ask, 100);
}

const isCordoned = (node: Item): boolean => node.spec?.unschedulable === true;

const isDead = (node: Item): boolean => conditionOf(node, "Ready")?.status === "Unknown";

/** A dead node has one taint against new pods, and one that evicts. */
const hasItsTaints = (node: Item): boolean =>
  ((node.spec?.taints ?? []) as unknown[]).length ===
  Number(isCordoned(node)) + (isDead(node) ? 2 : 0);

/** Whether the kubelet is done with a deleted pod, and only a finalizer keeps it. */
export const isHeld = ({ metadata }: Item): boolean =>
  metadata.deletionGracePeriodSeconds === 0 && (metadata.finalizers ?? []).length > 0;

const isStarted = ({ metadata, spec, status }: Item): boolean =>
  metadata.deletionTimestamp === undefined &&
  (spec?.nodeName === undefined || status?.phase === "Running");

function selectedBy({ spec }: Item, { pods }: State): Item[] {
  const selector = spec?.selector as { matchLabels: Record<string, string> };
  return pods.filter(({ metadata }) => metadata.labels?.[OWNER] === selector.matchLabels[OWNER]);
}

const hasItsReplicas = (owner: Item, state: State): boolean =>
  selectedBy(owner, state).filter(isLive).length === owner.spec?.replicas;

const HAS_ITS_PODS: Partial<Record<Kind, (owner: Item, state: State) => boolean>> = {
  Deployment: hasItsReplicas,
  ReplicaSet: hasItsReplicas,
  DaemonSet: (owner, state) => selectedBy(owner, state).length === state.nodes.length,
  StatefulSet: (owner, state) => {
    // A held pod keeps its name, so it is not replaced.
    if (selectedBy(owner, state).length === owner.spec?.replicas) return true;
    if (owner.spec?.podManagementPolicy === "Parallel") return false;
    // The first missing pod waits for an earlier one that isn't ready.
    for (let ordinal = 0; ; ordinal++) {
      const name = `${owner.metadata.name}-${ordinal}`;
      const pod = state.pods.find(({ metadata }) => metadata.name === name);
      if (pod === undefined || !isReady(pod)) return pod !== undefined;
    }
  },
};

/** Asks admission about the owner's next pod. The owner's condition could be left from an earlier refusal, and a StatefulSet has none. */
async function isRefused({ api }: KubernetesLab, owner: Item): Promise<boolean> {
  // The template of a paused Deployment isn't the one in use.
  const sets = owner.kind === "Deployment" ? await api.list("ReplicaSet") : [];
  const set = sets.find(({ metadata }) => metadata.labels?.[OWNER] === owner.metadata.name);
  const template = (set ?? (await api.get(owner))).spec?.template as Pick<
    Item,
    "metadata" | "spec"
  >;
  const metadata = {
    ...template.metadata,
    name: `${owner.metadata.name}-next`,
    namespace: NAMESPACE,
  };
  return (await api.submit(item("Pod", metadata, { spec: template.spec }), "?dryRun=All")) === null;
}

/** A quota that still counts a pod that is gone refuses only for a moment. So each quota in the lab must limit `pods`. */
function isReleased({ status }: Item, { pods }: State): boolean {
  const used = status?.used as { pods?: string } | undefined;
  return Number(used?.pods) <= pods.length;
}

/** A change of a pod wakes only one of its budgets. A change of the budget itself always does. */
const recount = ({ api }: KubernetesLab, budget: Item): Promise<Item> =>
  api.patch(budget, { metadata: { annotations: { "lab.example/recount": randomUUID() } } });

function isCounted(budget: Item, state: State): boolean {
  const { currentHealthy, disruptedPods, expectedPods = 0 } = budget.status ?? {};
  const pods = selectedBy(budget, state);
  const hasAll = Number(expectedPods) >= pods.filter(isLive).length && disruptedPods === undefined;
  return hasAll && currentHealthy === pods.filter(isReady).length;
}

/** Nothing shows whether the scheduler will try a pod again, so it is asked about a copy. */
async function fitsNowhere(lab: KubernetesLab, pod: Item, { nodes }: State): Promise<boolean> {
  if (conditionOf(pod, "PodScheduled") === undefined) return false;
  const { [OWNER]: _, ...labels } = pod.metadata.labels ?? {};
  const name = `${pod.metadata.name}-probe`;
  const metadata = { name, namespace: NAMESPACE, labels, annotations: { [PROBE]: "" } };
  const probe = await lab.api.submit(item("Pod", metadata, { spec: pod.spec }));
  if (probe === null) {
    // Admission refuses the copy. What is left is the pod's own condition, if it outlasts the scheduler's backoff.
    await sleep(3_000);
    return isCurrent(conditionOf(pod, "PodScheduled")?.message ?? "", nodes);
  }
  const { message = "" } = await lab.until(`the scheduler's look at ${name}`, () => {
    const seen = lab.pods.get(nameOf(probe));
    return seen?.metadata.uid === probe.metadata.uid && conditionOf(seen, "PodScheduled");
  });
  await lab.api.remove(probe);
  return isCurrent(message, nodes) && !lab.fitting.has(probe.metadata.uid ?? "");
}

/** The scheduler may not know of a new or uncordoned node yet. */
const isCurrent = (message: string, nodes: readonly Item[]): boolean =>
  message.startsWith(`0/${nodes.length} `) &&
  (nodes.some(isCordoned) || nodes.some(isDead) || !/unschedulable|untolerated/.test(message));
