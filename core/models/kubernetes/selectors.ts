import {
  type Labels,
  NODE_NAME,
  type Node,
  type NodeTerms,
  type PodSpec,
  type Requirement,
  type Selector,
  type Taint,
  type Toleration,
} from "./objects.js";

/** A label's value. Keys come from users, so those of `Object.prototype` must not count. */
export const labelOf = (labels: Labels, key: string): string | null =>
  Object.hasOwn(labels, key) ? (labels[key] as string) : null;

export const nodeLabelOf = (node: Node, key: string): string | null =>
  key === NODE_NAME ? node.name : labelOf(node.labels, key);

/** Returns the selector of `matchLabels`. */
export const selectorOf = (labels: Labels): Selector =>
  Object.entries(labels).map(([key, value]) => ({ key, operator: "In", values: [value] }));

const TERM = /^(!?)([\w./-]+)\s*(?:(==?|!=)\s*([\w.-]*)|\s(in|notin)\s*\(([^)]*)\))?$/;

/** Reads a selector as `kubectl -l` takes it; null if the text is none. */
export function parseSelector(text: string): Selector | null {
  const requirements: Requirement[] = [];
  for (const term of text.match(/(?:[^,(]|\([^)]*\)?)+/g) ?? []) {
    const [, not, key, sign, value = "", word, list = ""] = TERM.exec(term.trim()) ?? [];
    if (key === undefined) return null;
    const values = word === undefined ? [value] : list.split(",").map((each) => each.trim());
    requirements.push(
      sign === undefined && word === undefined
        ? { key, operator: not === "" ? "Exists" : "DoesNotExist", values: [] }
        : { key, operator: sign === "!=" || word === "notin" ? "NotIn" : "In", values },
    );
  }
  return requirements;
}

export const selects = (selector: Selector | null, labels: Labels): boolean =>
  selector?.every((each) => holds(each, labelOf(labels, each.key))) ?? false;

export function selectsNode(all: readonly NodeTerms[], node: Node): boolean {
  return all.every((terms) =>
    terms.some((term) => term.every((each) => holds(each, nodeLabelOf(node, each.key)))),
  );
}

function holds({ operator, values }: Requirement, value: string | null): boolean {
  switch (operator) {
    case "In":
      return value !== null && values.includes(value);
    case "NotIn":
      return value === null || !values.includes(value);
    case "Exists":
      return value !== null;
    case "DoesNotExist":
      return value === null;
    case "Gt":
      return integerOf(value) > integerOf(values[0]);
    case "Lt":
      return integerOf(value) < integerOf(values[0]);
    default:
      return operator satisfies never;
  }
}

const integerOf = (text: string | null | undefined): number =>
  /^[+-]?\d+$/.test(text ?? "") ? Number(text) : Number.NaN;

export function covers({ effect, key, value }: Toleration, taint: Taint): boolean {
  return (
    (key === "" || key === taint.key) &&
    (value === null || value === taint.value) &&
    (effect === null || effect === taint.effect)
  );
}

export const tolerates = (tolerations: readonly Toleration[], taint: Taint): boolean =>
  tolerations.some((each) => covers(each, taint));

/** The first taint that keeps a pod with these tolerations from being scheduled. */
export function barringTaint(node: Node, tolerations: readonly Toleration[]): Taint | null {
  for (const taint of node.taints) {
    if (taint.effect !== "PreferNoSchedule" && !tolerates(tolerations, taint)) return taint;
  }
  return null;
}

/** Whether a DaemonSet with such pods wants one on a node, with or without room for it. */
export const runsDaemon = (
  node: Node,
  { nodeAffinity, tolerations }: Pick<PodSpec, "nodeAffinity" | "tolerations">,
): boolean => selectsNode(nodeAffinity, node) && barringTaint(node, tolerations) === null;

/** Kubernetes adds it to a cordoned node. */
export const CORDON: Taint = {
  key: "node.kubernetes.io/unschedulable",
  value: "",
  effect: "NoSchedule",
};

/** Keys of the taints of a node that isn't ready: the second if its kubelet is silent. */
export const NOT_READY = "node.kubernetes.io/not-ready";
export const UNREACHABLE = "node.kubernetes.io/unreachable";
