import { selects } from "../../../../core/models/kubernetes/index.js";
import { counted } from "../../../../core/text/words/index.js";
import type { Field } from "../../field.js";
import { namespaceOf } from "../names.js";
import { readBudget } from "./budgets.js";
import { applyDaemonSet } from "./daemon-sets.js";
import { type DraftedPod, type Drafts, keyOf, waitingPod } from "./drafts.js";
import { differsFor, rollsPods } from "./new-template.js";
import { readSpec, type SpecDraft } from "./pod-spec.js";
import { readTemplate, type Template } from "./templates.js";
import { nameOf, readInteger } from "./values.js";
import { WORKLOAD_KINDS } from "./workloads.js";

/** The kinds whose manifests make pods, by their names in lower case. */
export const CHANGED_KINDS: ReadonlyMap<string, string> = new Map([
  ...WORKLOAD_KINDS,
  ["daemonset", "DaemonSet"],
]);

/** The manifest of a budget or a workload, with its kind in lower case. */
export type Change = readonly [kind: string, manifest: Field];

/** Kubernetes supports no more pods in a whole cluster. */
const REPLICAS_MAX = 150_000;

/** The pods that count as replicas, by the title of their workload. */
export function replicasIn({ pods, workloads }: Drafts): Map<string, DraftedPod[]> {
  const replicas = new Map<string, DraftedPod[]>();
  for (const pod of pods.values()) {
    if (pod.owner === null || pod.phase === "Ended") continue;
    if (pod.isTerminating && pod.owner.kind !== "StatefulSet") continue;
    const title = workloads.titleOf(pod.owner, pod.spec.labels);
    if (replicas.get(title)?.push(pod) === undefined) replicas.set(title, [pod]);
  }
  return replicas;
}

/** Applies manifests to a cluster, as `kubectl apply` and the controllers would. */
export class Changes {
  /** What has changed, in clauses. */
  readonly remarks: string[] = [];
  /** Why a manifest could not be applied, in clauses. */
  readonly doubts: string[] = [];
  readonly #drafts: Drafts;
  readonly #replicas: Map<string, DraftedPod[]>;
  /** Where the manifests without a namespace may belong. */
  readonly #namespaces: readonly string[];

  /** @param namespace - of manifests that name none */
  constructor(drafts: Drafts, changes: readonly Change[], namespace: string | undefined) {
    this.#drafts = drafts;
    this.#replicas = changes.length === 0 ? new Map() : replicasIn(drafts);
    this.#namespaces = namespace === undefined ? this.#guessNamespaces(changes) : [namespace];
    for (const [kind, manifest] of changes) this.#apply(kind, manifest);
  }

  /**
   * Most charts leave the namespace to `helm install`. In `default` their budgets would select no pod, and every change would
   * look harmless. So they belong where objects of their names are, or else pods that they select.
   */
  #guessNamespaces(changes: readonly Change[]): string[] {
    const { budgets, pods } = this.#drafts;
    const open = changes.filter(([, manifest]) => namespaceOf(manifest) === "");
    if (open.length === 0) return [];
    const specs = [...new Set([...pods.values()].map(({ spec }) => spec))];
    const named = [...new Set(specs.map(({ namespace }) => namespace))].filter((namespace) =>
      open.some(([kind, manifest]) => {
        const name = `${namespace}/${nameOf(manifest)}`;
        const title = CHANGED_KINDS.get(kind);
        return title === undefined ? budgets.has(name) : this.#replicas.has(`${title} ${name}`);
      }),
    );
    if (named.length > 0) return named;
    const selectors = open.flatMap(([kind, manifest]) =>
      CHANGED_KINDS.has(kind) ? [] : [readBudget(manifest).budget.selector],
    );
    const selected = specs.filter(({ labels }) => selectors.some((each) => selects(each, labels)));
    return [...new Set(selected.map(({ namespace }) => namespace))];
  }

  #apply(kind: string, manifest: Field): void {
    const own = namespaceOf(manifest);
    const [namespace = "default", other] = own === "" ? this.#namespaces : [own];
    const title = CHANGED_KINDS.get(kind);
    if (other !== undefined) {
      this.doubts.push(
        `${title ?? "budget"} ${nameOf(manifest)} may belong to the namespace ${namespace} or ${other} (pass --namespace)`,
      );
    } else if (title === undefined) this.#applyBudget(namespace, manifest);
    else if (title === "DaemonSet") this.#applyDaemonSet(namespace, manifest);
    else this.#applyWorkload(title, namespace, manifest);
  }

  #applyDaemonSet(namespace: string, manifest: Field): void {
    const name = `${namespace}/${nameOf(manifest)}`;
    if (readTemplate(manifest, null) === null) return;
    const { added, removed } = applyDaemonSet(this.#drafts, name, namespace, manifest);
    if (added > 0) this.remarks.push(`DaemonSet ${name} gets ${counted(added, "new pod")}`);
    if (removed > 0) this.remarks.push(`DaemonSet ${name} leaves ${counted(removed, "node")}`);
  }

  /** Marks the pods that differ from the template of a manifest. @param templates - of their controllers, before the manifest */
  #update(
    title: string,
    manifest: Field,
    templates: ReadonlyMap<DraftedPod, Template | null>,
  ): void {
    const { pods, workloads } = this.#drafts;
    const updated: SpecDraft[] = [];
    for (const [pod, old] of templates) {
      const written = readTemplate(manifest, old);
      if (written === null || written === old || !pods.has(keyOf(pod))) continue;
      const edited: Template = { ...written, isEdited: true };
      if (pod.owner === null || !differsFor(pod, old, edited)) continue;
      workloads.edit(pod.owner, edited);
      pods.set(keyOf(pod), { ...pod, isUpdated: true });
      updated.push(pod.spec);
    }
    if (updated.length === 0) return;
    this.#forgetStatus(updated);
    this.remarks.push(`${title} replaces ${counted(updated.length, "pod")} with its new template`);
  }

  #applyBudget(namespace: string, manifest: Field): void {
    const name = `${namespace}/${nameOf(manifest)}`;
    const { budget } = readBudget(manifest);
    const { budget: old, owner = null } = this.#drafts.budgets.get(name) ?? {};
    const isSame = (key: keyof typeof budget): boolean =>
      JSON.stringify(old?.[key]) === JSON.stringify(budget[key]);
    // An unchanged budget keeps its status, which may know of pods that the input lacks.
    if (isSame("selector") && isSame("limit") && isSame("alwaysEvictsUnready")) return;
    const expectedPods = isSame("selector") ? (old?.expectedPods ?? null) : null;
    const changed = { ...budget, name, namespace, expectedPods };
    this.#drafts.budgets.set(name, { budget: changed, allowed: null, owner });
    this.remarks.push(`budget ${name} is ${old === undefined ? "added" : "replaced"}`);
  }

  #applyWorkload(kind: string, namespace: string, manifest: Field): void {
    const { pods, workloads } = this.#drafts;
    const name = `${namespace}/${nameOf(manifest)}`;
    const title = `${kind} ${name}`;
    const own = this.#replicas.get(title) ?? [];
    const before = workloads.replicasOf(title) ?? (own.length || null);
    const field = manifest.get("spec", "replicas");
    // A chart with an autoscaler leaves the number out, and so keeps it.
    const replicas = readInteger(field) ?? before ?? 1;
    if (replicas < 0 || replicas > REPLICAS_MAX) {
      field.refuse(`0 to ${REPLICAS_MAX} replicas`, "Correct the number.");
      return;
    }
    const templates = new Map(
      own.map((pod) => [pod, pod.owner && workloads.templateOf(pod.owner)]),
    );
    workloads.set(title, manifest, replicas);
    const isScaled = replicas !== (before ?? 0);
    const ranked = kind === "StatefulSet" ? own.toSorted(byOrdinal) : spreadFirst(own);
    for (const pod of isScaled ? ranked.splice(replicas) : []) pods.delete(keyOf(pod));
    if (rollsPods(kind, manifest)) this.#update(title, manifest, templates);
    if (!isScaled) return;
    const next = nextPod(kind, name, namespace, manifest, own[0]);
    for (let i = 0; ranked.length < replicas; i++) {
      const pod = { ...next, name: `${name}-${kind === "StatefulSet" ? i : `new-${i + 1}`}` };
      if (pods.has(pod.name)) continue;
      pods.set(pod.name, pod);
      ranked.push(pod);
    }
    this.#replicas.set(title, ranked);
    this.#forgetStatus([next.spec, ...own.map(({ spec }) => spec)]);
    this.remarks.push(
      own.length === 0
        ? `${title} has no pods yet, so the plan adds ${replicas}`
        : `${title} is scaled from ${before} to ${counted(replicas, "pod")}`,
    );
  }

  /** The status of their budgets has counted other pods. */
  #forgetStatus(specs: readonly SpecDraft[]): void {
    const { budgets } = this.#drafts;
    for (const [name, { budget, owner = null }] of budgets) {
      const covers = ({ labels, namespace }: SpecDraft): boolean =>
        namespace === budget.namespace && selects(budget.selector, labels);
      if (!specs.some(covers)) continue;
      budgets.set(name, { budget: { ...budget, expectedPods: null }, allowed: null, owner });
    }
  }
}

const byOrdinal = ({ name: a }: DraftedPod, { name: b }: DraftedPod): number =>
  a.length - b.length || (a < b ? -1 : 1);

/** A ReplicaSet deletes unready pods first, then those that share a node (`ActivePodsWithRanks`). */
function spreadFirst(pods: readonly DraftedPod[]): DraftedPod[] {
  const counts = new Map<string, number>();
  for (const { node } of pods) counts.set(node, (counts.get(node) ?? 0) + 1);
  const rank = ({ isReady, node }: DraftedPod): number =>
    isReady ? (counts.get(node) ?? 0) : pods.length + 1;
  return pods.toSorted((a, b) => rank(a) - rank(b));
}

/** A further pod of a workload, which waits for the scheduler. */
function nextPod(
  kind: string,
  name: string,
  namespace: string,
  manifest: Field,
  sibling: DraftedPod | undefined,
): DraftedPod {
  const template = manifest.get("spec", "template");
  const spec = template.isMissing && sibling ? sibling.spec : readSpec(template, namespace);
  const needsVolume = manifest.get("spec", "volumeClaimTemplates").items().length > 0;
  // The pods of a Deployment belong to a ReplicaSet, whose name ends with this label.
  const hash = kind === "Deployment" ? { "pod-template-hash": "new" } : null;
  const doubts = needsVolume ? [...spec.doubts, "it needs a new volume"] : spec.doubts;
  const owner = hash === null ? { kind, name } : { kind: "ReplicaSet", name: `${name}-new` };
  return waitingPod(name, { ...spec, labels: { ...spec.labels, ...hash }, doubts }, owner);
}
