import * as fc from "fast-check";
import { type Item, item, type Kind, pathOf } from "./api.js";
import { type KubernetesLab, runningStatus } from "./lab.js";
import {
  HOSTNAME,
  maybe,
  NAMESPACES,
  namespace,
  nodeTerms,
  podLabels,
  podSelector,
  podSpec,
  some,
  taint,
  ZONE,
  ZONES,
} from "./rules.js";

const one = fc.constantFrom;

const node = fc.record({
  labels: fc.record({
    [ZONE]: maybe(88, one(...ZONES)),
    rack: maybe(80, one("1", "2", "10", "top")),
  }),
  spec: fc.record({ taints: maybe(20, some(taint, 1)), unschedulable: maybe(10, one(true)) }),
  allocatable: fc.record({
    cpu: one("2", "3500m", "4"),
    memory: one("4Gi", "8G"),
    pods: one("3", "5", "8"),
    "lab.example/gpu": maybe(60, one("1", "2")),
  }),
});

const volume = fc.record({
  accessModes: one(["ReadWriteOnce"], ["ReadWriteOncePod"]),
  nodeAffinity: maybe(40, fc.record({ required: nodeTerms })),
  labels: maybe(
    40,
    one({ [ZONE]: "a" }, { [ZONE]: "a__b" }, { "failure-domain.beta.kubernetes.io/zone": "b" }),
  ),
});

const pod = (percent: number, cpu: fc.Arbitrary<string>) => ({
  namespace,
  labels: podLabels,
  spec: podSpec(percent, cpu),
  claim: maybe(20, one(0, 1)),
});

/** `rolling`: a Deployment in the middle of a rollout. */
const OWNERS = [
  "ReplicaSet",
  "Deployment",
  "Deployment",
  "rolling",
  "rolling",
  "StatefulSet",
  "StatefulSet",
  "DaemonSet",
  "Job",
  "Scalable",
  "Unscalable",
  "none",
] as const;

const STATES = ["unready", "pending", "terminating", "ended"] as const;

const workload = fc.record({
  ...pod(12, one("100m", "0.25", "500m", "1")),
  owner: one(...OWNERS),
  /** How many more replicas its owner wants. */
  lacking: one(0, 0, 0, 1, -1),
  pods: some(fc.record({ node: fc.nat(59), state: maybe(25, one(...STATES)) }), 4),
});

const amount = one<(number | string)[]>(0, 1, 1, 2, "0%", "25%", "50%", "67%", "100%");

const budget = fc.record({
  namespace,
  spec: fc.record({
    selector: maybe(95, podSelector),
    unhealthyPodEvictionPolicy: maybe(30, one("AlwaysAllow", "IfHealthyBudget")),
  }),
  limit: fc.oneof(fc.record({ minAvailable: amount }), fc.record({ maxUnavailable: amount })),
});

const probe = fc.record(pod(25, one("500m", "1", "1500m")));

/** A cluster whose pods are already on their nodes, whatever their rules say, and new pods to ask about. */
export const clusters = fc.record({
  nodes: fc.array(node, { minLength: 2, maxLength: 6 }),
  volumes: fc.tuple(volume, volume),
  workloads: fc.array(workload, { minLength: 2, maxLength: 5 }),
  budgets: some(budget, 3),
  probes: fc.tuple(probe, probe, probe, probe),
  /** Decides the priorities. */
  shuffle: fc.integer({ min: 1, max: 100 }),
});

type ValueOf<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;
export type Generated = ValueOf<typeof clusters>;
type Workload = ValueOf<typeof workload>;

/** Creates what all clusters share: the namespaces, and two kinds of custom owners. */
export async function prepare({ api, until }: KubernetesLab): Promise<void> {
  for (const [name, labels] of Object.entries(NAMESPACES)) {
    await api.create(item("Namespace", { name, labels }));
  }
  const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
  const schema = {
    openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  };
  for (const kind of ["Scalable", "Unscalable"] as const) {
    const plural = `${kind.toLowerCase()}s`;
    const subresources = kind === "Scalable" ? { scale } : {};
    const versions = [{ name: "v1", served: true, storage: true, schema, subresources }];
    const spec = { group: "lab.example", scope: "Namespaced", names: { kind, plural }, versions };
    await api.create(item("CustomResourceDefinition", { name: `${plural}.lab.example` }, { spec }));
    await until(kind, () => api.list(kind).catch(() => undefined), 100);
  }
}

/** Makes the objects of one generated cluster. Their names are new, so that no cache confuses two clusters. */
export class Builder {
  readonly created: Item[] = [];
  readonly #lab: KubernetesLab;
  readonly #cluster: Generated;
  readonly #id: string;
  #pods = 0;

  constructor(lab: KubernetesLab, cluster: Generated, id: string) {
    this.#lab = lab;
    this.#cluster = cluster;
    this.#id = id;
  }

  async build(): Promise<void> {
    const { budgets, nodes, probes, workloads } = this.#cluster;
    const claims = new Map(
      [...workloads, ...probes].map((each) => [`${each.namespace} ${each.claim}`, each]),
    );
    await Promise.all([
      ...nodes.map(({ labels, spec, allocatable }, i) => {
        const name = `@${i + 1}`;
        const conditions = [{ type: "Ready", status: "True" }];
        const status = { allocatable, capacity: allocatable, conditions };
        const metadata = { name, labels: { ...labels, [HOSTNAME]: name } as object };
        return this.create(item("Node", metadata as Item["metadata"], { spec, status }));
      }),
      ...[...claims.values()].map((each) => this.#claim(each)),
    ]);
    const admitted = withoutConflicts(this.#cluster);
    await Promise.all(admitted.map((each, i) => this.#workload(each, `${this.#id}-w${i}`, i)));
    await Promise.all(
      budgets.map(({ namespace, spec, limit }, i) => {
        const metadata = { namespace, name: `${this.#id}-b${i}` };
        return this.create(item("PodDisruptionBudget", metadata, { spec: { ...spec, ...limit } }));
      }),
    );
  }

  async create(object: Item): Promise<Item> {
    const named = JSON.stringify(object).replaceAll('"@', `"${this.#id}-n`);
    const created = await this.#lab.api.create(JSON.parse(named) as Item);
    this.created.push(created);
    return created;
  }

  /** Returns a pod that isn't created yet. */
  pod(from: Generated["probes"][0], spec: object, metadata: object = {}): Item {
    const { claim, labels, namespace } = from;
    const persistentVolumeClaim = { claimName: `${this.#id}-${namespace}-${claim}` };
    const volumes = claim === undefined ? [] : [{ name: "data", persistentVolumeClaim }];
    const name = `${this.#id}-p${this.#pods++}`;
    return item(
      "Pod",
      { name, namespace, labels: labels as Record<string, string>, ...metadata },
      {
        spec: { ...from.spec, volumes, ...spec },
      },
    );
  }

  /** No two pods get the same, because the scheduler breaks ties by the times at which pods have started. */
  priority(index: number): number {
    return (index * this.#cluster.shuffle) % 101;
  }

  async remove(): Promise<void> {
    await Promise.all(this.created.map((each) => this.#lab.api.remove(each)));
  }

  async #claim({ namespace, claim }: Pick<Workload, "namespace" | "claim">): Promise<void> {
    if (claim === undefined) return;
    const { accessModes, labels = {}, nodeAffinity } = this.#cluster.volumes[claim];
    const name = `${this.#id}-${namespace}-${claim}`;
    const size = { storage: "1Gi" };
    const source = { csi: { driver: "lab.example", volumeHandle: name } };
    const spec = { ...source, accessModes, nodeAffinity, capacity: size };
    await this.create(
      item(
        "PersistentVolume",
        { name, labels },
        { spec: { ...spec, claimRef: { namespace, name } } },
      ),
    );
    const annotations = { "pv.kubernetes.io/bind-completed": "yes" };
    const wanted = { accessModes, volumeName: name, resources: { requests: size } };
    const created = await this.create(
      item("PersistentVolumeClaim", { name, namespace, annotations }, { spec: wanted }),
    );
    await this.#lab.api.patch(created, { status: { phase: "Bound" } }, "/status");
  }

  async #workload(workload: Workload, name: string, index: number): Promise<void> {
    const { api } = this.#lab;
    const owners = await this.#owners(workload, name);
    const made = workload.pods.map(async ({ node, state }, i) => {
      const nodeName = `@${(node % this.#cluster.nodes.length) + 1}`;
      // Nothing shows when the scheduler preempts a terminating pod, so none is a victim.
      const priority = state === "terminating" ? 1_000 : this.priority(4 * index + i);
      const owner = owners[i % owners.length];
      const metadata = { name: `${name}-${i}`, ownerReferences: owner && [referenceTo(owner)] };
      const created = await this.create(this.pod(workload, { nodeName, priority }, metadata));
      if (state === "pending") return;
      const status = state === "ended" ? { phase: "Failed" } : runningStatus(state !== "unready");
      await api.patch(created, { status }, "/status");
      if (state === "terminating") await api.send("DELETE", pathOf(created));
    });
    await Promise.all(made);
  }

  async #owners({ owner, namespace, lacking, pods }: Workload, name: string): Promise<Item[]> {
    const make = (kind: Kind, name: string, replicas: number, parent?: Item): Promise<Item> => {
      const labels = { owner: name };
      const containers = [{ name: "main", image: "none" }];
      const template = { metadata: { labels }, spec: { containers } };
      const spec =
        kind === "Job"
          ? { template: { spec: { containers, restartPolicy: "Never" } } }
          : { replicas, template, selector: { matchLabels: labels } };
      const ownerReferences = parent === undefined ? [] : [referenceTo(parent)];
      return this.create(item(kind, { name, namespace, ownerReferences }, { spec }));
    };
    const replicas = Math.max(1, pods.length + lacking);
    if (owner === "none") return [];
    if (owner !== "Deployment" && owner !== "rolling") return [await make(owner, name, replicas)];
    const parent = await make("Deployment", name, replicas);
    const sizes = owner === "rolling" ? [replicas - 1, 2] : [replicas];
    return Promise.all(sizes.map((size, i) => make("ReplicaSet", `${name}-r${i}`, size, parent)));
  }
}

/**
 * No kubelet admits a second pod with the same host port, and a `ReadWriteOncePod` claim has one user. The scheduler relies on both
 * when it preempts.
 */
function withoutConflicts({ nodes, volumes, workloads }: Generated): Workload[] {
  const taken = new Set<string>();
  return workloads.map((workload) => {
    const { containers, initContainers = [] } = workload.spec;
    const ports = [...containers, ...initContainers].flatMap((each) => each?.ports ?? []);
    const { claim, namespace } = workload;
    const modes: readonly string[] = claim === undefined ? [] : volumes[claim].accessModes;
    const isExclusive = modes.includes("ReadWriteOncePod");
    const pods = workload.pods.filter(({ node }) => {
      const keys = ports.map((port) => `${node % nodes.length} ${port.hostPort} ${port.protocol}`);
      if (isExclusive) keys.push(`claim ${namespace} ${claim}`);
      if (keys.some((key) => taken.has(key))) return false;
      for (const key of keys) taken.add(key);
      return true;
    });
    return { ...workload, pods };
  });
}

function referenceTo({ apiVersion, kind, metadata: { name, uid } }: Item): object {
  return { apiVersion, kind, name, uid, controller: true };
}
