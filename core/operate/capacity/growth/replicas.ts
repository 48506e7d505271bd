import {
  Cluster,
  isLive,
  newNodeFit,
  type Pod,
  type PodSpec,
  pendingPod,
  replacementSpec,
  type Snapshot,
  selects,
} from "../../../models/kubernetes/index.js";
import type { CapacityQuestion } from "../forecast.js";
import type { Inventory } from "../inventory.js";
import { rescheduled } from "../resize.js";
import { countEach } from "../typical.js";
import type { Replica } from "./demand.js";

/** A cluster with further replicas and hosts, at rest. */
export interface Grown {
  readonly inventory: Inventory;
  /** The replicas that were left out, because their own rules allow them on no host, however many there are. */
  readonly refused: readonly Replica[];
}

/** Adds the hosts of a question, and schedules further replicas. */
export function grown(
  before: Inventory,
  replicas: readonly Replica[],
  question: CapacityQuestion,
): Grown {
  const { kubernetes } = before;
  const { inventory } = rescheduled(
    {
      ...before,
      pods: [
        ...before.pods,
        ...replicas.map(({ model, name }) => ({ ...model, name, host: null })),
      ],
      ...(kubernetes && { kubernetes: withReplicas(kubernetes, replicas) }),
    },
    question,
  );
  const names = inventory.kubernetes ? refusedPods(inventory.kubernetes) : surplusPods(inventory);
  const refused = replicas.filter(({ name }) => names.has(name));
  if (refused.length === 0) return { inventory, refused };
  const allowed = replicas.filter(({ name }) => !names.has(name));
  const rest = grown(before, allowed, question);
  return { inventory: rest.inventory, refused: [...refused, ...rest.refused] };
}

/** Scales the owners up as `kubectl scale` does, so that budgets count the new pods. */
function withReplicas(snapshot: Snapshot, replicas: readonly Replica[]): Snapshot {
  const { usage } = snapshot;
  const present = new Map(snapshot.pods.filter(isLive).map((pod) => [pod.name, pod]));
  const used = { ...usage?.pods };
  const added = replicas.map(({ model, name }) => {
    const { owner, spec } = present.get(model.name) as Pod;
    if (Object.hasOwn(used, model.name)) used[name] = used[model.name] as number;
    return pendingPod(name, withOwnVolumes(replacementSpec(spec), name), owner);
  });
  const byScale = countEach(added.map(({ owner }) => snapshot.owners[owner ?? -1]?.scale?.name));
  const owners = snapshot.owners.map((owner) => {
    const { scale } = owner;
    if (scale === null) return owner;
    const more = byScale.get(scale.name) ?? 0;
    return { ...owner, scale: { ...scale, replicas: scale.replicas + more } };
  });
  const bySpec = [...countEach(added.map(({ spec }) => spec))];
  const budgets = snapshot.budgets.map((budget) => {
    const { expectedPods, namespace, selector } = budget;
    if (expectedPods === null || selector === null) return budget;
    const covered = bySpec.filter(
      ([spec]) => spec.namespace === namespace && selects(selector, spec.labels),
    );
    return { ...budget, expectedPods: covered.reduce((all, [, pods]) => all + pods, expectedPods) };
  });
  const pods = [...snapshot.pods, ...added];
  return { ...snapshot, pods, owners, budgets, ...(usage && { usage: { ...usage, pods: used } }) };
}

const OF_AREA = /(?:zone|region)$/;

/** A new replica gets volumes of its own, in the zone of its model but not on its node. */
function withOwnVolumes(spec: PodSpec, name: string): PodSpec {
  const { disks, exclusiveClaims, replicated, volumes, ...others } = spec;
  if (!disks && !replicated && volumes.length + exclusiveClaims.length === 0) return spec;
  return {
    ...others,
    volumes: volumes.filter((terms) => terms.flat().every(({ key }) => OF_AREA.test(key))),
    exclusiveClaims: [],
    ...(disks && { disks: disks.map((disk) => ({ ...disk, name: `${disk.name} of ${name}` })) }),
  };
}

/** The pods without a place that no new node would take either. */
function refusedPods(snapshot: Snapshot): ReadonlySet<string> {
  const waiting = snapshot.pods.filter((pod) => pod.node === null && isLive(pod));
  if (waiting.length === 0) return new Set();
  const cluster = new Cluster(snapshot);
  const specs = [...new Set(waiting.map(({ spec }) => spec))];
  const refused = new Set(
    specs.filter(
      (spec) => spec.refusal !== undefined || !newNodeFit(cluster, spec, new Set()).fits,
    ),
  );
  return new Set(waiting.filter(({ spec }) => refused.has(spec)).map(({ name }) => name));
}

/** Without Kubernetes, the pods of a set that has one in each zone or rack already. */
function surplusPods({ hosts, pods }: Inventory): ReadonlySet<string> {
  const free = new Map<string, number>();
  const surplus = new Set<string>();
  for (const { name, rules } of pods) {
    for (const { domain, set } of rules.apart) {
      if (domain === "host") continue;
      const key = `${domain} ${set}`;
      const left = free.get(key) ?? new Set(hosts.map((host) => host[domain])).size;
      free.set(key, left - 1);
      if (left <= 0) surplus.add(name);
    }
  }
  return surplus;
}
