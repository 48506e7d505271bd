/** The nodes of a rehearsal, and where its pods begin. It invents only what the input lacks. */
import { createGenerator } from "../../core/kernel/index.js";
import {
  Cluster,
  ControlPlane,
  Fit,
  homelessOf,
  NODE_NAME,
  type Pod,
  type PodSpec,
  type Snapshot,
  selectsNode,
} from "../../core/models/kubernetes/index.js";
import { counted, homelessText } from "../../core/view/index.js";
import type { Named, Workload } from "../../sim/manifests/index.js";
import type { WorkloadSpec } from "../../sim/scenario/index.js";
import { claimNameOf, claimsOf, Storage } from "./claims.js";
import { excerptOf, onlyNodes } from "./excerpt.js";
import { ignoredLabelsOf, inventedNode, namesAskedBy, onInventedNodes } from "./invented-nodes.js";
import {
  type Dumped,
  dumpedAsGiven,
  dumpedWorkload,
  livePodsOf,
  type Slots,
  snapshotOf,
} from "./snapshot.js";

const NODES = { least: 3, most: 12 } as const;
/** Each container is a real process. */
export const PODS_MAX = 100;

const OF_VOLUMES = /^(?:PersistentVolume|PersistentVolumeClaim|StorageClass)$/;

export interface Placement {
  readonly nodes: readonly string[];
  /** The nodes that no rollout updates. */
  readonly spares: readonly string[];
  readonly workloads: readonly WorkloadSpec[];
  /** Besides the pods of the workloads, it may have pods that run no program. */
  readonly snapshot: Snapshot;
  /** Whether the snapshot has the node of each pod. Otherwise each run draws them. */
  readonly arePlaced: boolean;
}

/** What `place` reads. */
export interface Site {
  readonly workloads: readonly Workload[];
  /** All objects of the manifests. */
  readonly all: readonly Named[];
}

/** A pod that runs its containers. */
interface OwnPod {
  readonly workload: Workload;
  /** Without the namespace. */
  readonly name: string;
  /** The node that it must begin on, if it is in the cluster. */
  readonly home: string | undefined;
}

/** A cluster whose own pods are yet to be placed. */
interface Draft {
  readonly snapshot: Snapshot;
  readonly slots: readonly Slots[];
  /** By their names in the snapshot. */
  readonly own: ReadonlyMap<string, OwnPod>;
}

/** Objects of different kinds may have one name, but their pods must not. */
function slotsOf(workloads: readonly Workload[], nodeCount: number): Slots[] {
  return workloads.map((workload) => {
    const { family: _, object, template: _template, replicas, firstOrdinal, ...spec } = workload;
    const { kind, name, namespace } = spec;
    const hasTwin = workloads.some(
      (other) => other.object !== object && other.name === name && other.namespace === namespace,
    );
    const stem = hasTwin && kind !== "StatefulSet" ? `${name}-${kind.toLowerCase()}` : name;
    const length = kind === "DaemonSet" ? nodeCount : replicas;
    const pods =
      kind === "Pod" ? [name] : Array.from({ length }, (_each, i) => `${stem}-${firstOrdinal + i}`);
    return { workload, spec: { ...spec, pods } };
  });
}

const nodeNameOf = (pod: Named | undefined): string | undefined =>
  pod?.item.get("spec", "nodeName").text("") || undefined;

/** The objects beside the workloads that the scheduler and a drain look at. */
function surroundingsOf({ all, workloads }: Site, hasNodes: boolean): Dumped[] {
  const running = new Set(workloads.flatMap(({ family }) => family.members));
  const namespaces = new Set(workloads.map(({ namespace }) => namespace));
  return all.flatMap((object): Dumped[] => {
    const { kind, namespace } = object;
    if (kind === "PodDisruptionBudget")
      return hasNodes || namespaces.has(namespace)
        ? [dumpedAsGiven(object, !namespaces.has(namespace))]
        : [];
    const isRead = hasNodes
      ? !running.has(object) && !/^(?:Node|Secret|ConfigMap|CustomResourceDefinition)$/.test(kind)
      : OF_VOLUMES.test(kind);
    return isRead && (kind !== "Pod" || nodeNameOf(object)) ? [dumpedAsGiven(object, true)] : [];
  });
}

/** Null after a mistake, which it has reported. */
function draftOn(nodes: readonly Dumped[], site: Site, hasNodes: boolean): Draft | null {
  const names = nodes.map(([node]): string => Object(node).metadata.name);
  const slots = slotsOf(site.workloads, nodes.length);
  const own = new Map<string, OwnPod>();
  const dumped = slots.flatMap((each) => {
    const { workload, spec } = each;
    const live = hasNodes ? livePodsOf(workload) : [];
    const liveOf = (name: string): Named | undefined => {
      const index = spec.pods.indexOf(name);
      if (spec.kind === "StatefulSet") return live.find((pod) => pod.name === name);
      if (spec.kind !== "DaemonSet") return live[index];
      return live.find((pod) => nodeNameOf(pod) === names[index]);
    };
    for (const [i, name] of spec.pods.entries()) {
      const home = spec.kind === "DaemonSet" ? names[i] : nodeNameOf(liveOf(name));
      own.set(`${spec.namespace}/${name}`, { workload, name, home });
    }
    return dumpedWorkload(each, liveOf);
  });
  const dump = [...nodes, ...dumped, ...surroundingsOf(site, hasNodes)];
  const snapshot = snapshotOf(dump, site.workloads[0]?.object);
  return snapshot && { snapshot, slots, own };
}

/** Equal pods go on sharing one spec. */
function withOwnSpecs(draft: Draft, change: (spec: PodSpec) => PodSpec): Draft {
  const changed = new Map<PodSpec, PodSpec>();
  const pods = draft.snapshot.pods.map((pod) => {
    if (!draft.own.has(pod.name)) return pod;
    const spec = changed.getOrInsertComputed(pod.spec, () => change(pod.spec));
    return { ...pod, spec, requests: spec.requests };
  });
  return { ...draft, snapshot: { ...draft.snapshot, pods } };
}

/** A rehearsal names what it does not know, where a plan would doubt that the pod finds a place. */
const withoutDoubts = ({ next, ...spec }: PodSpec): PodSpec => ({
  ...spec,
  doubts: [],
  ...(next && { next: withoutDoubts(next) }),
});

/** Binds the pods that have a home. A DaemonSet has no pod on a node that it does not select or tolerate. */
function atHome(draft: Draft, hasNodes: boolean): Draft {
  const { snapshot, own } = draft;
  const cluster = new Cluster(snapshot);
  const pods = snapshot.pods.flatMap((pod) => {
    const { home, workload } = own.get(pod.name) ?? {};
    const node = snapshot.nodes.findIndex(({ name }) => name === home);
    if (workload?.kind !== "DaemonSet") return node < 0 ? pod : { ...pod, node };
    const live = hasNodes ? livePodsOf(workload).map(nodeNameOf) : [];
    const isWanted =
      node >= 0 &&
      (live.includes(home) ||
        (new Fit(cluster, pod.spec).isWelcome(node) &&
          selectsNode(pod.spec.nodeAffinity, cluster.node(node))));
    return isWanted ? { ...pod, node } : [];
  });
  return { ...draft, snapshot: { ...snapshot, pods } };
}

/** The cluster when all pods that find a place are ready. */
function settled({ snapshot }: Draft): Cluster {
  const plane = new ControlPlane(new Cluster(snapshot), {
    choice: "emptiest",
    random: createGenerator(0, "placement"),
    startTime: () => 0,
    stopTime: () => 0,
  });
  plane.settle();
  return plane.cluster;
}

/** Ties each claim of a local class to the first node of its pod. */
function withLocalClaims(draft: Draft, storage: Storage): Draft {
  const localClaimsOf = ({ name }: Pod): string[] => {
    const pod = draft.own.get(name);
    return (pod ? claimsOf(pod.workload) : []).flatMap((claim) =>
      pod && storage.kindOf(pod.workload, claim, pod.name) === "local"
        ? `${pod.workload.namespace}/${claimNameOf(claim, pod.name)}`
        : [],
    );
  };
  if (draft.snapshot.pods.every((pod) => localClaimsOf(pod).length === 0)) return draft;
  const cluster = settled(draft);
  const homes = new Map<string, string>();
  const pods = draft.snapshot.pods.map((pod, id) => {
    const { node } = cluster.pod(id);
    const claims = node === null ? [] : localClaimsOf(pod);
    const first = claims.map((claim) => homes.get(claim)).find(Boolean);
    if (node === null || claims.length === 0) return pod;
    const home = first ?? cluster.node(node).name;
    for (const claim of claims) homes.set(claim, home);
    const term = [{ key: NODE_NAME, operator: "In" as const, values: [home] }];
    const tied = ({ next, ...spec }: PodSpec): PodSpec => ({
      ...spec,
      volumes: [...spec.volumes, [term]],
      ...(next && { next: tied(next) }),
    });
    return { ...pod, spec: tied(pod.spec), ...(first === undefined && { node }) };
  });
  return { ...draft, snapshot: { ...draft.snapshot, pods } };
}

/** The cluster with the nodes of the input. One that is down stays so, and so is no part of it. */
function draftOnGivenNodes(nodes: readonly Named[], site: Site): Draft | null {
  const dumped = nodes.map((node) => dumpedAsGiven(node, true));
  const draft = draftOn(dumped, site, true);
  if (draft === null) return null;
  const { snapshot } = draft;
  const up = snapshot.nodes.flatMap(({ isReady }, i) => (isReady ? i : []));
  for (const [i, { item, name }] of nodes.entries())
    if (!up.includes(i)) item.untested(`the node ${name}, which is not ready`);
  for (const { title } of snapshot.pools ?? []) nodes[0]?.item.untested(`new nodes from ${title}`);
  return { ...draft, snapshot: onlyNodes(snapshot, new Set(up)) };
}

/** The cluster with invented nodes. They have the names that the manifests ask for. */
function draftOnInventedNodes(count: number, site: Site): Draft | null {
  const draftWith = (asked: readonly string[]): Draft | null => {
    const usual = Array.from({ length: count }, (_, i) => `node-${i + 1}`);
    const chosen = [...new Set([...asked, ...usual])].slice(0, Math.max(count, asked.length));
    const names = chosen.sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
    return draftOn(
      names.map((name): Dumped => [inventedNode(name), undefined]),
      site,
      false,
    );
  };
  const first = draftWith([]);
  const asked = namesAskedBy(first?.snapshot.pods.map(({ spec }) => spec) ?? []);
  const draft = asked.length > 0 ? draftWith(asked.slice(0, NODES.most)) : first;
  if (draft === null) return null;
  for (const { name, spec } of draft.snapshot.pods)
    for (const label of ignoredLabelsOf(spec))
      draft.own.get(name)?.workload.template.untested(`which nodes have the label ${label}`);
  return withOwnSpecs(draft, onInventedNodes);
}

/** @param cluster - the draft when it has settled */
function placementOf(draft: Draft, cluster: Cluster, hasNodes: boolean): Placement {
  const isOwn = ({ name }: Pod): boolean => draft.own.has(name);
  const isTied = ({ spec }: Pod): boolean => spec.nodeAffinity.length + spec.volumes.length > 0;
  // In another order, a pod could take the only place of one that is tied to its node.
  const arePlaced = hasNodes || draft.snapshot.pods.some(isTied);
  const pods = draft.snapshot.pods.map((pod, id) =>
    arePlaced && isOwn(pod) ? { ...pod, node: cluster.pod(id).node } : pod,
  );
  const whole = { ...draft.snapshot, pods };
  const { snapshot, spares } =
    whole.nodes.length > NODES.most ? excerptOf(whole, isOwn) : { snapshot: whole, spares: [] };
  const present = new Set(snapshot.pods.map(({ name }) => name));
  const workloads = draft.slots.map(({ spec }) => ({
    ...spec,
    pods: spec.pods.filter((pod) => present.has(`${spec.namespace}/${pod}`)),
  }));
  return { nodes: snapshot.nodes.map(({ name }) => name), spares, workloads, snapshot, arePlaced };
}

/** Takes the nodes of the input, or else three, or as many as the rules of the pods need. Null after a mistake, which it has reported. */
export function place(site: Site): Placement | null {
  const { all } = site;
  const storage = new Storage(all);
  const nodes = all.filter(({ kind, item }) => {
    const isUsable = !item.get("status", "allocatable").isMissing;
    if (kind === "Node" && !isUsable) item.untested("the Nodes of the manifests");
    return kind === "Node" && isUsable;
  });
  const hasNodes = nodes.length > 0;
  for (let count: number = NODES.least; ; count++) {
    const read = hasNodes ? draftOnGivenNodes(nodes, site) : draftOnInventedNodes(count, site);
    if (read === null) return null;
    const free = atHome(withOwnSpecs(read, withoutDoubts), hasNodes);
    const draft = withLocalClaims(free, storage);
    const cluster = settled(draft);
    const id = draft.snapshot.pods.findIndex(
      ({ name }, i) => draft.own.has(name) && cluster.pod(i).node === null,
    );
    if (id < 0) {
      const placement = placementOf(draft, cluster, hasNodes);
      noteAssumptions(draft, placement, storage, site);
      noteAdmissions(read, placement);
      return placement;
    }
    if (!hasNodes && count < NODES.most) continue;
    const { name } = cluster.pod(id);
    const { object } = (draft.own.get(name) as OwnPod).workload;
    object.refuse(
      `no node for ${name} (${homelessText(homelessOf(cluster, id))})`,
      `a place on one of ${counted(cluster.nodes.length, hasNodes ? "node" : "equal node")}`,
      `Loosen its rules, or ${object.leaveOut}.`,
    );
    return null;
  }
}

function noteAssumptions(draft: Draft, { nodes }: Placement, storage: Storage, site: Site): void {
  for (const { workload, name } of draft.own.values())
    for (const claim of claimsOf(workload))
      if (storage.kindOf(workload, claim, name) === "unknown")
        workload.object.untested(
          `where the claim ${claim.claim} can be attached: it was assumed to follow its pod`,
        );
  const lacking = draft.snapshot.nodes.length - nodes.length;
  if (lacking > 0)
    site.all
      .find(({ kind }) => kind === "Node")
      ?.item.untested(`${counted(lacking, "further node")}, and the drains of other workloads`);
}

/** Names what `withoutDoubts` and `excerptOf` drop about the replacement of a pod. Its other doubts are keys or claims that have their own notes. */
function noteAdmissions({ snapshot, own }: Draft, { nodes }: Placement): void {
  const isExcerpt = nodes.length < snapshot.nodes.length;
  for (const { name, spec } of snapshot.pods) {
    const workload = own.get(name)?.workload;
    if (workload === undefined || spec.next === undefined) continue;
    const { doubts, gates = [] } = spec.next;
    for (const doubt of doubts.filter((each) => !spec.doubts.includes(each)))
      workload.object.untested(`whether a pod of ${workload.name} comes back: ${doubt}`);
    for (const { webhook } of isExcerpt ? gates : [])
      workload.object.untested(
        `the webhook ${webhook}, and the admission of new pods of ${workload.name}`,
      );
  }
}
