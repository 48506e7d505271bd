import type { Micros } from "../../../../core/kernel/index.js";
import {
  Cluster,
  type Gate,
  type Labels,
  type Node,
  nodesFor,
  type Owner,
  type Pod,
  type PodSpec,
  type Quantities,
  type Snapshot,
  selects,
  workloadName,
} from "../../../../core/models/kubernetes/index.js";
import type { Manifest } from "../../../../core/operate/capacity/index.js";
import type { Field } from "../../field.js";
import { readAmounts } from "../amounts.js";
import { Admission, type Candidate } from "./admission/admission.js";
import { CreationWebhooks } from "./admission/webhooks.js";
import { type BudgetDraft, checkedBudgets, keptBy, readBudget, staleHolds } from "./budgets.js";
import { type Change, Changes, replicasIn } from "./changes.js";
import { asDaemon } from "./daemon-sets.js";
import { type DraftedPod, type Drafts, keyOf } from "./drafts.js";
import { EvictionWebhooks, overdueHold } from "./holds.js";
import { Metrics } from "./metrics.js";
import { afterUpdates } from "./new-template.js";
import { Ceph } from "./operators/ceph.js";
import { steeredBudgets } from "./operators/labels.js";
import { OperatedPods } from "./operators/pods.js";
import { operatedBudgets } from "./operators/table.js";
import { DYNAMIC_RESOURCES, readSpec, type SpecDraft } from "./pod-spec.js";
import { isStartOverdue, readPod } from "./pods.js";
import { Pools } from "./pools.js";
import { heritageOf, mapOf, type PodJson } from "./replacement.js";
import { nextSpec, replacementOf } from "./templates.js";
import {
  type Controller,
  conditionOf,
  nameOf,
  namespaceIn,
  readEffect,
  readInteger,
  readLabels,
} from "./values.js";
import { Volumes } from "./volumes.js";
import { WORKLOAD_KINDS, Workloads } from "./workloads.js";

const REFUSED =
  "the scheduler refuses such a pod now, for a reason that the inventory doesn't show";

type ReadSpec = Required<Pick<DraftedPod, "heritage" | "spec">>;

/** Keeps only what decisions need of each object, so that the object can be dropped at once. An object replaces an earlier one of its name. */
export class SnapshotReader {
  readonly #nodes: Node[] = [];
  readonly #pods = new Map<string, DraftedPod>();
  readonly #specs = new Map<string, SpecDraft>();
  /** By namespace and heritage. */
  readonly #read = new Map<string, Map<string, ReadSpec>>();
  readonly #heritages = new Map<string, string>();
  readonly #budgets = new Map<string, BudgetDraft>();
  #staleBudgets: readonly BudgetDraft[] = [];
  readonly #namespaces = new Map<string, Labels>();
  readonly #workloads = new Workloads();
  readonly #drafts: Drafts = {
    nodes: this.#nodes,
    pods: this.#pods,
    budgets: this.#budgets,
    workloads: this.#workloads,
  };
  readonly #admission = new Admission();
  readonly #webhooks = new EvictionWebhooks();
  readonly #gates = new CreationWebhooks();
  /** The nodes' last heartbeat. The answer must not depend on when the file is read. */
  #nowMs = 0;
  readonly #volumes = new Volumes();
  readonly #ceph = new Ceph();
  readonly #pools = new Pools();
  readonly #metrics = new Metrics();
  readonly #operated = new OperatedPods();
  /** Specs for which the real scheduler has found no place, although the objects show one. */
  readonly #refused = new Set<SpecDraft>();
  /** Extended resources, such as GPUs, that some pod has got through a claim. The nodes that serve them so don't list them. */
  readonly #dynamic = new Set<string>();

  readonly #daemonSets = new Set<string>();
  /** The namespaces of the DaemonSets in lists and dumps. A single manifest says nothing about its neighbours. */
  readonly #daemonSetNamespaces = new Set<string>();
  /** The kinds that a live cluster has just listed for all namespaces. A file may be old, or have only some objects. */
  readonly liveKinds = new Set<string>();

  /** By kind, in lower case. */
  readonly #readers = new Map<string, (object: Field, isAlone: boolean) => void>([
    ["node", (object) => this.#nodes.push(this.#readNode(object))],
    ["pod", (object) => this.#addPod(object)],
    [
      "poddisruptionbudget",
      (object) => this.#budgets.set(`${namespaceIn(object)}/${nameOf(object)}`, readBudget(object)),
    ],
    ["persistentvolumeclaim", (object) => this.#volumes.addClaim(object)],
    ["persistentvolume", (object) => this.#volumes.addVolume(object)],
    ["storageclass", (object) => this.#volumes.addClass(object)],
    ["csinode", (object) => this.#volumes.addLimits(object)],
    ["namespace", (object) => this.#namespaces.set(nameOf(object), labelsOf(object))],
    ["priorityclass", (object, isAlone) => this.#admission.addPriority(object, isAlone)],
    ["resourcequota", (object) => this.#admission.addQuota(object)],
    ["limitrange", (object) => this.#admission.addLimitRange(object)],
    ...[...WORKLOAD_KINDS.keys()].map(
      (kind) => [kind, (object: Field) => this.#addWorkload(kind, object)] as const,
    ),
    ...["mutatingwebhookconfiguration", "validatingwebhookconfiguration"].map(
      (kind) => [kind, (object: Field) => this.#addWebhooks(kind, object)] as const,
    ),
    ["service", (object, isAlone) => this.#gates.addService(object, isAlone)],
    ["cephcluster", (object) => this.#ceph.addCluster(object)],
    ["podmetrics", (object) => this.#metrics.addPodMetrics(object)],
    ["nodemetrics", (object) => this.#metrics.addNodeMetrics(object)],
    ["virtualmachineinstance", (object) => this.#operated.addMachine(object)],
    [
      "daemonset",
      (object, isAlone) => {
        this.#daemonSets.add(`${namespaceIn(object)}/${object.get("metadata", "name").text()}`);
        if (!isAlone) this.#daemonSetNamespaces.add(namespaceIn(object));
      },
    ],
    // Their pods say all about them.
    ["job", () => {}],
  ]);

  /**
   * Returns false for a kind that no decision depends on.
   *
   * @param kind - in lower case
   * @param isAlone - whether it is in neither a list nor a dump
   */
  add(kind: string, object: Field, isAlone = false): boolean {
    if (kind === "nodepool") return this.#pools.addPool(object);
    if (kind === "configmap") return this.#pools.addStatus(object);
    const read = this.#readers.get(kind);
    read?.(object, isAlone);
    return read !== undefined || this.#volumes.longhorn.add(kind, object);
  }

  /** Replaces a node. A manifest has no status, and changes only what it names. */
  changeNode(number: number, object: Field): void {
    const [old, node] = [this.#nodes[number] as Node, this.#readNode(object)];
    const source = (...path: string[]): Node => (object.get(...path).isMissing ? old : node);
    this.#nodes[number] =
      source("status", "allocatable") === node
        ? node
        : {
            ...old,
            labels: { ...old.labels, ...node.labels },
            taints: source("spec", "taints").taints,
            isCordoned: source("spec", "unschedulable").isCordoned,
          };
  }

  /** Call it after the last `add`. @param namespace - of manifests that name none */
  apply(changes: readonly Change[], namespace: string | undefined): Changes {
    return new Changes(this.#drafts, changes, namespace);
  }

  /** The workloads that should have pods, and have none in the input. The status of an `unlisted` one shows that some run. */
  withoutPods(): { readonly idle: string[]; readonly unlisted: string[] } {
    const wanted = this.#workloads.wanted();
    const replicas = wanted.length === 0 ? null : replicasIn(this.#drafts);
    const empty = wanted.filter((title) => !replicas?.has(title));
    const { idle = [], unlisted = [] } = Object.groupBy(empty, (title) =>
      this.#workloads.isRunning(title) ? "unlisted" : "idle",
    );
    return { idle, unlisted };
  }

  /**
   * Pods on nodes that aren't listed are left out. `cluster` has the budgets before their status is considered, and `homeless` the
   * pods that a changed template leaves without a place.
   */
  finish(): {
    readonly snapshot: Snapshot;
    readonly cluster: Cluster;
    readonly homeless: readonly string[];
  } {
    const numbers = new Map(this.#nodes.map(({ name }, i) => [name, i]));
    const nodes = this.#nodes.map((node) => ({
      ...node,
      allocatable: { ...node.allocatable, ...this.#volumes.limitsOf(node.name) },
    }));
    const drafts = [...this.#pods.values()];
    const operated = operatedBudgets([...this.#budgets.values()], drafts);
    const claims = new Set(
      drafts.flatMap(({ spec }) => spec.claims.map((name) => `${spec.namespace}/${name}`)),
    );
    const budgets = this.#volumes.longhorn.budgets(
      steeredBudgets(operated, drafts, this.#workloads),
      this.#volumes.mayHaveLonghorn(claims),
    );
    this.#staleBudgets = budgets.filter(({ isStale }) => isStale);
    const specs = this.#specsOf(drafts, budgets);
    const owners = new Map<string, { readonly id: number; readonly owner: Owner }>();
    const startTimes = leastStartTimes(drafts);
    const ownerId = (controller: Controller, { claims, labels, namespace }: SpecDraft): number => {
      const isConfined = claims.length > 0 || this.#admission.hasQuota(namespace);
      const key = ownerKey(controller);
      const startTime = startTimes.get(key) ?? 0;
      const known = owners.getOrInsertComputed(key, () => ({
        id: owners.size,
        owner: {
          ...this.#workloads.ownerOf(controller, labels),
          ...(isConfined && { isConfined }),
          ...(startTime > 0 && { startTime }),
          ...this.#absenceOf(controller, namespace),
        },
      }));
      return known.id;
    };
    const pods = drafts.flatMap((draft): Pod[] => {
      const node = draft.node === "" ? null : numbers.get(draft.node);
      if (node === undefined) return [];
      const shared = specs.get(draft) as PodSpec;
      const overdue = overdueHold(draft.deadline, this.#nowMs);
      const spec =
        overdue === null ? shared : { ...shared, holds: [...(shared.holds ?? []), overdue] };
      const isUp = node === null || nodes[node]?.isReady === true;
      const deadlineMs = this.liveKinds.has("pod") ? Date.parse(draft.deadline) : 0;
      const startingSinceMs = this.liveKinds.has("pod") ? Date.parse(draft.startingSince ?? "") : 0;
      const pod: Pod = {
        name: draft.name,
        generation: 0,
        spec,
        requests: this.#takenBy(draft, spec, nodes[node ?? -1]),
        node,
        owner: draft.owner === null ? null : ownerId(draft.owner, draft.spec),
        phase: draft.phase,
        isReady: draft.isReady,
        isFailing: (draft.isFailing || isStartOverdue(draft, this.#nowMs)) && isUp,
        ...(this.#isStuck(draft, spec) && { isStuck: true }),
        isTerminating: draft.isTerminating,
        ...(deadlineMs > 0 && { deadlineMs }),
        ...(startingSinceMs > 0 && { startingSinceMs }),
        due: null,
      };
      return [pod];
    });
    const pools = this.#pools.finish(nodes, drafts);
    const replication = this.#volumes.replication(claims);
    const rebuilds = [...(replication.rebuilds ?? []), ...this.#ceph.finish(this.#nowMs)];
    const read: Snapshot = {
      ...(pools.length > 0 && { pools }),
      ...replication,
      ...(rebuilds.length > 0 && { rebuilds }),
      ...this.#metrics.finish(nodes, pods),
      nodes,
      pods: this.#volumes.longhorn.withAttachments(pods, nodes, budgets),
      owners: [...owners.values()].map(({ owner }) => owner),
      budgets: budgets.map(({ budget }) => budget),
      namespaces: [...this.#namespaces].map(([name, labels]) => ({ name, labels })),
    };
    const updated = new Set(drafts.filter(({ isUpdated }) => isUpdated).map(({ name }) => name));
    const { snapshot, homeless } =
      updated.size === 0 ? { snapshot: read, homeless: [] } : afterUpdates(read, updated);
    const cluster = new Cluster(snapshot);
    const doubted = this.#refused.size;
    for (const draft of drafts) {
      const { isTerminating, isUnschedulable, spec } = draft;
      if (!isUnschedulable || isTerminating || draft.isUpdated || this.#refused.has(spec)) continue;
      if (nodesFor(cluster, specs.get(draft) as PodSpec).length > 0) this.#refused.add(spec);
    }
    if (this.#refused.size > doubted) return this.finish();
    const checked = { ...snapshot, budgets: checkedBudgets(cluster, budgets) };
    return { snapshot: { ...checked, ...this.#podlessIn(snapshot) }, cluster, homeless };
  }

  /** A node that lists a dynamic resource serves it with a device plugin, so there the pod takes it. */
  #takenBy(draft: DraftedPod, { requests }: PodSpec, node: Node | undefined): Quantities {
    let taken = draft.held === null ? requests : { ...requests, ...draft.held };
    for (const name of this.#dynamic) {
      const amount = draft.spec.requests[name];
      if (amount && node?.allocatable[name]) taken = { ...taken, [name]: amount };
    }
    return taken;
  }

  /** A file may lack the pods of a workload that has some. */
  #podlessIn({ owners, pods }: Snapshot): Pick<Snapshot, "podless"> {
    if (!this.liveKinds.has("pod")) return {};
    const wanted = this.#workloads.replicasWanted();
    const labels = new Map(pods.map(({ owner, spec }) => [owner, spec.labels]));
    for (const [id, owner] of owners.entries())
      wanted.delete(workloadName(owner, labels.get(id) ?? {}));
    return wanted.size === 0 ? {} : { podless: Object.fromEntries(wanted) };
  }

  /** The pods that `finish` leaves out, unless they have ended. */
  strays(): { readonly name: string; readonly node: string }[] {
    const names = new Set(this.#nodes.map(({ name }) => name));
    return [...this.#pods.values()].filter(
      ({ node, phase }) => node && !names.has(node) && phase !== "Ended",
    );
  }

  /** What admission makes of a pod, or of the template of a workload or a CronJob. */
  manifestOf(manifest: Field, namespace: string): Omit<Manifest, "name"> {
    const templates = [
      manifest.get("spec", "jobTemplate", "spec", "template"),
      manifest.get("spec", "template"),
    ];
    const pod = templates.find((each) => !each.isMissing) ?? manifest;
    const written = readSpec(pod, namespace);
    const claims = this.#volumes.newClaims(manifest, pod);
    const charged = this.#admission.hasQuota(namespace) ? [...this.#pods.values()] : [];
    const present = charged.flatMap(({ heritage, phase, spec }): PodJson[] =>
      heritage && phase !== "Ended" && spec.namespace === namespace ? [JSON.parse(heritage)] : [],
    );
    // A pod that was saved from a cluster names its node, which says nothing about its copies.
    const unbound = pod === manifest && { nodeName: undefined };
    const submitted = {
      metadata: mapOf(pod.get("metadata").value),
      spec: { ...mapOf(pod.get("spec").value), ...unbound },
    };
    const labels = this.#namespaces.get(namespace) ?? {};
    const { allowance, review } = this.#admission.reviewNew(
      namespace,
      labels,
      submitted,
      claims,
      present,
    );
    const isDaemonSet = manifest.get("kind").text() === "DaemonSet";
    const admitted = nextSpec(review, written);
    const spec = this.#resolve(isDaemonSet ? asDaemon(admitted) : admitted);
    const doubts = new Set(spec.doubts);
    if (claims.length > 0) doubts.add("it needs a new volume");
    const replicas = readInteger(manifest.get("spec", "replicas")) ?? 0;
    return {
      spec: {
        ...spec,
        requests: this.#volumes.withAttachments(spec.requests, claims),
        doubts: [...doubts],
      },
      ...(replicas > 0 && { replicas }),
      ...(isDaemonSet && { isDaemonSet }),
      ...(allowance && { admitted: allowance }),
    };
  }

  /** The kinds that the input lacks to tell which replacements wait for a webhook. */
  missingForWebhooks(): string[] {
    return this.#gates.missingKinds(this.#namespaces.size > 0);
  }

  #absenceOf(
    { kind, name }: Controller,
    namespace: string,
  ): Pick<Owner, "isMissing" | "mayBeMissing"> {
    if (kind !== "DaemonSet" || this.#daemonSets.has(name)) return {};
    if (this.liveKinds.has("daemonset")) return { isMissing: true };
    return this.#daemonSetNamespaces.has(namespace) ? { mayBeMissing: true } : {};
  }

  /** A refusal that the objects explain is left to the model, in which new room can end it. */
  #isStuck(draft: DraftedPod, { doubts }: PodSpec): boolean {
    if (draft.isUnschedulable) return this.#refused.has(draft.spec) && doubts.length > 0;
    return draft.node === "" && draft.pendingSince !== null && doubts.length > 0;
  }

  #addWorkload(kind: string, workload: Field): void {
    this.#workloads.add(kind, workload);
    this.#pools.addWorkload(workload);
  }

  #addWebhooks(kind: string, configuration: Field): void {
    this.#webhooks.add(kind, configuration);
    this.#gates.add(kind, configuration);
  }

  #readNode(object: Field): Node {
    const heartbeat = conditionOf(object, "Ready")?.get("lastHeartbeatTime").text() ?? "";
    this.#nowMs = Math.max(this.#nowMs, Date.parse(heartbeat) || 0);
    this.#admission.addNode(object);
    this.#pools.addNode(object);
    this.#volumes.addNode(object);
    const node = readNode(object);
    this.#metrics.addNode(object, node);
    return node;
  }

  #addPod(object: Field): void {
    this.#pools.addPod(object);
    const claimed = object.get("status", "extendedResourceClaimStatus", "requestMappings");
    for (const each of claimed.items()) this.#dynamic.add(each.get("resourceName").text());
    const namespace = namespaceIn(object);
    // Its owner and its namespace may come later in the input.
    const whole = heritageOf(object);
    const text = JSON.stringify(whole);
    // The heritage has all that a spec is read from, and most pods share it with others.
    const known = this.#read.getOrInsert(namespace, new Map<string, ReadSpec>());
    const { heritage, spec } = known.getOrInsertComputed(text, () => ({
      spec: this.#shared(readSpec(object, namespace)),
      heritage: text,
    }));
    const pod = Object.assign(readPod(object, spec.requests), { spec, heritage });
    if (!isReplaced(pod) && whole.spec.affinity !== undefined) {
      // Each pod of a DaemonSet has an affinity for its own node, which would keep them from sharing one text.
      const shared = JSON.stringify({ ...whole, spec: { ...whole.spec, affinity: undefined } });
      pod.heritage = this.#heritages.getOrInsert(shared, shared);
      known.delete(text);
    }
    this.#pods.set(keyOf(pod), pod);
    this.#ceph.addPod(object, pod);
  }

  #shared(draft: SpecDraft): SpecDraft {
    return this.#specs.getOrInsert(JSON.stringify(draft), draft);
  }

  /** Pods share a spec if they and their replacements are equal. */
  #specsOf(pods: readonly DraftedPod[], budgets: readonly BudgetDraft[]): Map<DraftedPod, PodSpec> {
    const plain = new Map<SpecDraft, PodSpec>();
    const resolved = (draft: SpecDraft): PodSpec =>
      plain.getOrInsertComputed(draft, () => this.#resolve(draft));
    const pairs = new Map<SpecDraft, Map<SpecDraft, PodSpec>>();
    const nexts = this.#nextSpecs(pods, budgets);
    const specOf = (pod: DraftedPod): PodSpec => {
      const traits = this.#operated.traitsOf(pod);
      const operated = (draft: SpecDraft): SpecDraft =>
        traits === null ? draft : this.#shared({ ...draft, ...traits });
      const [spec, next] = [operated(pod.spec), operated(nexts.get(pod) ?? pod.spec)];
      if (next === spec) return resolved(spec);
      return pairs
        .getOrInsert(spec, new Map())
        .getOrInsertComputed(next, () => ({ ...resolved(spec), next: resolved(next) }));
    };
    return new Map(pods.map((pod) => [pod, specOf(pod)]));
  }

  /** The specs of the replacements, after admission. */
  #nextSpecs(
    pods: readonly DraftedPod[],
    budgets: readonly BudgetDraft[],
  ): Map<DraftedPod, SpecDraft> {
    const nexts = new Map<DraftedPod, SpecDraft>();
    const served = new Map<string, boolean>();
    const hasPods = (service: string, { namespaces, selector }: Gate["pods"]): boolean =>
      served.getOrInsertComputed(service, () =>
        pods.some(
          ({ spec }) => namespaces.includes(spec.namespace) && selects(selector, spec.labels),
        ),
      );
    for (const [namespace, groups] of equalPods(pods)) {
      const candidates = groups.map(({ first: { name, owner }, heritage, members }): Candidate => {
        const pod: PodJson = JSON.parse(heritage);
        const template = owner && this.#workloads.templateOf(owner);
        return { count: members.length, pod, replacement: replacementOf(name, pod, template) };
      });
      const labels = this.#namespaces.get(namespace);
      const kept = this.#admission.hasQuota(namespace)
        ? keptBy(
            budgets,
            groups.map(({ members }) => members),
          )
        : [];
      this.#admission.review(namespace, labels ?? {}, candidates, kept).forEach((review, i) => {
        const { first, members } = groups[i] as EqualPods;
        if (!isReplaced(first)) return;
        const { refusal } = review;
        const gates = this.#gates.gatesOf(review, namespace, labels, hasPods);
        const next = nextSpec(review, first.spec);
        const shared = this.#shared({
          ...next,
          ...(refusal !== undefined && { refusal }),
          ...(gates.length > 0 && { gates }),
        });
        if (shared !== first.spec) for (const pod of members) nexts.set(pod, shared);
      });
    }
    return nexts;
  }

  #resolve(draft: SpecDraft): PodSpec {
    const { priority, priorityClass, runtimeClass } = draft;
    const volumes = this.#volumes.of(draft);
    const ofClass = priority === null ? this.#admission.priorityOf(priorityClass) : undefined;
    const doubts = [...draft.doubts, ...volumes.doubts];
    const requests: Record<string, number> = Object.assign({}, draft.requests, volumes.requests);
    const dynamic = [...this.#dynamic].filter((name) => requests[name]);
    for (const name of dynamic) delete requests[name];
    if (dynamic.length > 0 && !doubts.includes(DYNAMIC_RESOURCES)) doubts.push(DYNAMIC_RESOURCES);
    if (this.#refused.has(draft)) doubts.push(REFUSED);
    if (runtimeClass !== "") doubts.push(`its runtime class ${runtimeClass} may add rules`);
    const asksForNamespaces = [...draft.affinity, ...draft.antiAffinity].some((term) =>
      term.namespaceSelector?.some(({ key }) => key !== "kubernetes.io/metadata.name"),
    );
    if (asksForNamespaces && this.#namespaces.size === 0) {
      doubts.push("its affinity selects namespaces, which aren't in the inventory (add ns)");
    }
    const ofNamespace = this.#namespaces.get(draft.namespace);
    const holds = [
      ...draft.holds,
      ...staleHolds(this.#staleBudgets, draft),
      ...this.#webhooks.holdsOf(draft.labels, draft.namespace, ofNamespace),
    ];
    return {
      namespace: draft.namespace,
      labels: draft.labels,
      tolerations: draft.tolerations,
      nodeAffinity: draft.nodeAffinity,
      ports: draft.ports,
      affinity: draft.affinity,
      antiAffinity: draft.antiAffinity,
      spread: draft.spread,
      hasEmptyDir: draft.hasEmptyDir,
      gracePeriod: draft.gracePeriod,
      volumes: volumes.volumes,
      exclusiveClaims: volumes.exclusiveClaims,
      requests,
      priority: priority ?? ofClass?.value ?? 0,
      mayPreempt: draft.mayPreempt && ofClass?.mayPreempt !== false,
      doubts,
      ...(draft.preferences !== undefined && { preferences: draft.preferences }),
      ...(volumes.disks !== undefined && { disks: volumes.disks }),
      ...(volumes.replicated !== undefined && { replicated: volumes.replicated }),
      ...(volumes.deletedClaim !== undefined && { deletedClaim: volumes.deletedClaim }),
      ...(draft.startDelay !== undefined && { startDelay: draft.startDelay }),
      ...(draft.preStop !== undefined && { preStop: draft.preStop }),
      ...(draft.autoscaler !== undefined && { autoscaler: draft.autoscaler }),
      ...(draft.onDrain !== undefined && { onDrain: draft.onDrain }),
      ...(draft.evictionRefusal !== undefined && { evictionRefusal: draft.evictionRefusal }),
      ...(holds.length > 0 && { holds }),
      ...(draft.refusal !== undefined && { refusal: draft.refusal }),
      ...(draft.gates !== undefined && { gates: draft.gates }),
    };
  }
}

/** Whether a controller replaces the pod on another node. */
const isReplaced = ({ owner }: Pick<DraftedPod, "owner">): boolean =>
  owner !== null && owner.kind !== "DaemonSet" && owner.kind !== "Node";

const ownerKey = ({ kind, name }: Controller): string => `${kind} ${name}`;

/** By owner, the start of its fastest pod, since the others may have waited for an image or failed a probe later. */
function leastStartTimes(pods: readonly DraftedPod[]): Map<string, Micros> {
  const times = new Map<string, Micros>();
  for (const { owner, startTime = null } of pods.filter(isReplaced)) {
    if (owner === null || startTime === null) continue;
    const key = ownerKey(owner);
    times.set(key, Math.min(startTime, times.get(key) ?? startTime));
  }
  return times;
}

interface EqualPods {
  readonly first: DraftedPod;
  readonly heritage: string;
  readonly members: DraftedPod[];
}

/** By namespace, the groups of pods that have the same replacement. Pods that have ended get none, and use no quota. */
function equalPods(pods: readonly DraftedPod[]): Map<string, EqualPods[]> {
  const namespaces = new Map<string, EqualPods[]>();
  const known = new Map<string, Map<string, EqualPods>>();
  for (const pod of pods) {
    const { heritage, name, owner, phase, spec } = pod;
    if (heritage === undefined || phase === "Ended") continue;
    // Only in a StatefulSet does the name of a pod matter.
    const key = `${spec.namespace} ${owner?.kind} ${owner?.kind === "StatefulSet" ? name : owner?.name}`;
    const groups = known.getOrInsert(heritage, new Map<string, EqualPods>());
    const group = groups.getOrInsertComputed(key, () => ({ first: pod, heritage, members: [] }));
    if (group.members.push(pod) === 1) namespaces.getOrInsert(spec.namespace, []).push(group);
  }
  return namespaces;
}

const labelsOf = (object: Field): Labels => readLabels(object.get("metadata", "labels"));

function readNode(node: Field): Node {
  const allocatable = readAmounts(node.get("status", "allocatable"));
  return {
    name: nameOf(node),
    labels: labelsOf(node),
    taints: node
      .get("spec", "taints")
      .items()
      .map((taint) => ({
        key: taint.get("key").text(),
        value: taint.get("value").text(),
        effect: readEffect(taint.get("effect")),
      })),
    // Files written by hand often leave out the kubelet's default.
    allocatable: { pods: 110, ...Object.fromEntries(allocatable) },
    isCordoned: node.get("spec", "unschedulable").flag(),
    isReady: (conditionOf(node, "Ready")?.get("status").text() ?? "True") === "True",
  };
}
