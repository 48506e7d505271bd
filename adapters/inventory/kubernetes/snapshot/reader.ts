import {
  Cluster,
  type Labels,
  type Node,
  nodesFor,
  type Owner,
  type Pod,
  type PodSpec,
  type Snapshot,
} from "../../../../core/kubernetes/index.js";
import type { Field } from "../../field.js";
import { readAmounts } from "../amounts.js";
import { type BudgetDraft, checkedBudgets, readBudget } from "./budgets.js";
import {
  type Change,
  Changes,
  type DraftedPod,
  type Drafts,
  keyOf,
  replicasIn,
} from "./changes.js";
import { EvictionWebhooks, overdueHold } from "./holds.js";
import { readSpec, type SpecDraft } from "./pod-spec.js";
import { readPod } from "./pods.js";
import { heritageOf } from "./replacement.js";
import { nextSpec, replacementOf, TEMPLATE_KINDS } from "./templates.js";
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

const BUILT_IN_PRIORITIES = [
  ["system-cluster-critical", { value: 2_000_000_000, mayPreempt: true }],
  ["system-node-critical", { value: 2_000_001_000, mayPreempt: true }],
] as const;

const REFUSED =
  "the scheduler refuses such a pod now, for a reason that the inventory doesn't show";

/** Keeps only what decisions need of each object, so that the object can be dropped at once. An object replaces an earlier one of its name. */
export class SnapshotReader {
  readonly #nodes: Node[] = [];
  readonly #pods = new Map<string, DraftedPod>();
  readonly #specs = new Map<string, SpecDraft>();
  readonly #heritages = new Map<string, string>();
  readonly #budgets = new Map<string, BudgetDraft>();
  readonly #namespaces = new Map<string, Labels>();
  readonly #workloads = new Workloads();
  readonly #drafts: Drafts = {
    pods: this.#pods,
    budgets: this.#budgets,
    workloads: this.#workloads,
  };
  /** By name; the default class also under "". */
  readonly #priorities = new Map<string, { value: number; mayPreempt: boolean }>(
    BUILT_IN_PRIORITIES,
  );
  readonly #webhooks = new EvictionWebhooks();
  /** The nodes' last heartbeat. The answer must not depend on when the file is read. */
  #nowMs = 0;
  readonly #volumes = new Volumes();
  /** Specs for which the real scheduler has found no place, although the objects show one. */
  readonly #refused = new Set<SpecDraft>();

  /** By kind, in lower case. */
  readonly #readers = new Map<string, (object: Field) => void>([
    ["node", (object) => this.#nodes.push(this.#readNode(object))],
    ["pod", (object) => this.#addPod(object)],
    [
      "poddisruptionbudget",
      (object) => this.#budgets.set(`${namespaceIn(object)}/${nameOf(object)}`, readBudget(object)),
    ],
    ["persistentvolumeclaim", (object) => this.#volumes.addClaim(object)],
    ["persistentvolume", (object) => this.#volumes.addVolume(object)],
    ["csinode", (object) => this.#volumes.addLimits(object)],
    ["namespace", (object) => this.#namespaces.set(nameOf(object), labelsOf(object))],
    ["priorityclass", (object) => this.#addPriority(object)],
    ...[...WORKLOAD_KINDS.keys()].map(
      (kind) => [kind, (object: Field) => this.#workloads.add(kind, object)] as const,
    ),
    ...["mutatingwebhookconfiguration", "validatingwebhookconfiguration"].map(
      (kind) => [kind, (object: Field) => this.#webhooks.add(kind, object)] as const,
    ),
    // Their pods say all about them.
    ["daemonset", () => {}],
    ["job", () => {}],
  ]);

  /** Returns false for a kind that no decision depends on. @param kind - in lower case */
  add(kind: string, object: Field): boolean {
    const read = this.#readers.get(kind);
    read?.(object);
    return read !== undefined;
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

  /** The workloads that should have pods, and have none. */
  withoutPods(): string[] {
    const wanted = this.#workloads.wanted();
    const replicas = wanted.length === 0 ? null : replicasIn(this.#drafts);
    return wanted.filter((title) => !replicas?.has(title));
  }

  /** Pods on nodes that aren't listed are left out. `cluster` has the budgets before their status is considered. */
  finish(): { readonly snapshot: Snapshot; readonly cluster: Cluster } {
    const numbers = new Map(this.#nodes.map(({ name }, i) => [name, i]));
    const nodes = this.#nodes.map((node) => ({
      ...node,
      allocatable: { ...node.allocatable, ...this.#volumes.limitsOf(node.name) },
    }));
    const drafts = [...this.#pods.values()];
    const budgets = [...this.#budgets.values()];
    const specs = this.#specsOf(drafts);
    const owners = new Map<string, { readonly id: number; readonly owner: Owner }>();
    const ownerId = (controller: Controller, labels: Labels): number => {
      const key = `${controller.kind} ${controller.name}`;
      const known = owners.get(key) ?? {
        id: owners.size,
        owner: this.#workloads.ownerOf(controller, labels),
      };
      owners.set(key, known);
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
      const pod: Pod = {
        name: draft.name,
        generation: 0,
        spec,
        requests: draft.held === null ? spec.requests : { ...spec.requests, ...draft.held },
        node,
        owner: draft.owner === null ? null : ownerId(draft.owner, spec.labels),
        phase: draft.phase,
        isReady: draft.isReady,
        isFailing: draft.isFailing && isUp,
        isTerminating: draft.isTerminating,
        due: null,
      };
      return [pod];
    });
    const snapshot: Snapshot = {
      nodes,
      pods,
      owners: [...owners.values()].map(({ owner }) => owner),
      budgets: budgets.map(({ budget }) => budget),
      namespaces: [...this.#namespaces].map(([name, labels]) => ({ name, labels })),
    };
    const cluster = new Cluster(snapshot);
    const doubted = this.#refused.size;
    for (const draft of drafts) {
      const { isTerminating, isUnschedulable, spec } = draft;
      if (!isUnschedulable || isTerminating || this.#refused.has(spec)) continue;
      if (nodesFor(cluster, specs.get(draft) as PodSpec).length > 0) this.#refused.add(spec);
    }
    if (this.#refused.size > doubted) return this.finish();
    return { snapshot: { ...snapshot, budgets: checkedBudgets(cluster, budgets) }, cluster };
  }

  /** The pods that `finish` leaves out, unless they have ended. */
  strays(): { readonly name: string; readonly node: string }[] {
    const names = new Set(this.#nodes.map(({ name }) => name));
    return [...this.#pods.values()].filter(
      ({ node, phase }) => node && !names.has(node) && phase !== "Ended",
    );
  }

  /** The spec of a manifest in this cluster: of a pod, or of the template of a workload or a CronJob. */
  specOf(manifest: Field): PodSpec {
    const templates = [
      manifest.get("spec", "jobTemplate", "spec", "template"),
      manifest.get("spec", "template"),
    ];
    const pod = templates.find((each) => !each.isMissing) ?? manifest;
    return this.#resolve(readSpec(pod, namespaceIn(manifest)));
  }

  #readNode(object: Field): Node {
    const heartbeat = conditionOf(object, "Ready")?.get("lastHeartbeatTime").text() ?? "";
    this.#nowMs = Math.max(this.#nowMs, Date.parse(heartbeat) || 0);
    return readNode(object);
  }

  #addPod(object: Field): void {
    const spec = this.#shared(readSpec(object, namespaceIn(object)));
    const pod = Object.assign(readPod(object, spec.requests), { spec });
    if (TEMPLATE_KINDS.includes(pod.owner?.kind ?? "")) {
      // Its owner may come later in the input.
      const text = JSON.stringify(heritageOf(object));
      Object.assign(pod, { heritage: cached(this.#heritages, text, () => text) });
    }
    this.#pods.set(keyOf(pod), pod);
  }

  #shared(draft: SpecDraft): SpecDraft {
    return cached(this.#specs, JSON.stringify(draft), () => draft);
  }

  /** Pods share a spec if they and their replacements are equal. */
  #specsOf(pods: readonly DraftedPod[]): Map<DraftedPod, PodSpec> {
    const plain = new Map<SpecDraft, PodSpec>();
    const resolved = (draft: SpecDraft): PodSpec =>
      cached(plain, draft, () => this.#resolve(draft));
    const pairs = new Map<SpecDraft, Map<SpecDraft, PodSpec>>();
    const known = new Map<string, Map<string, PodSpec>>();
    const specOf = ({ heritage, name, owner, spec }: DraftedPod): PodSpec => {
      const template = owner && this.#workloads.templateOf(owner);
      if (heritage === undefined || owner === null || template === null) return resolved(spec);
      // Only in a StatefulSet does the name of a pod matter.
      const key = `${owner.kind} ${owner.kind === "StatefulSet" ? name : owner.name}`;
      return cached(
        cached(known, heritage, () => new Map()),
        key,
        () => {
          const next = nextSpec(replacementOf(name, JSON.parse(heritage), template), spec);
          if (next === spec) return resolved(spec);
          const shared = this.#shared(next);
          return cached(
            cached(pairs, spec, () => new Map()),
            shared,
            () => ({ ...resolved(spec), next: resolved(shared) }),
          );
        },
      );
    };
    return new Map(pods.map((pod) => [pod, specOf(pod)]));
  }

  #addPriority(object: Field): void {
    const priority = {
      value: readInteger(object.get("value")) ?? 0,
      mayPreempt: object.get("preemptionPolicy").text() !== "Never",
    };
    this.#priorities.set(nameOf(object), priority);
    if (object.get("globalDefault").flag()) this.#priorities.set("", priority);
  }

  #resolve(draft: SpecDraft): PodSpec {
    const { claims, priority, priorityClass, runtimeClass } = draft;
    const volumes = this.#volumes.of(draft.namespace, claims);
    const ofClass = priority === null ? this.#priorities.get(priorityClass) : undefined;
    const doubts = [...draft.doubts, ...volumes.doubts];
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
      requests: Object.assign({}, draft.requests, volumes.requests),
      priority: priority ?? ofClass?.value ?? 0,
      mayPreempt: draft.mayPreempt && ofClass?.mayPreempt !== false,
      doubts,
      ...(holds.length > 0 && { holds }),
    };
  }
}

function cached<Key, Value>(map: Map<Key, Value>, key: Key, make: () => Value): Value {
  const value = map.get(key) ?? make();
  map.set(key, value);
  return value;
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
