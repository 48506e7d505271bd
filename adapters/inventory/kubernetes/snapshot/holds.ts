import {
  type Hold,
  type Labels,
  type Selector,
  selects,
} from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { nameOf, readSelector, readTexts } from "./values.js";

/** Finalizers that the controller manager of Kubernetes itself removes. */
const BUILT_IN_FINALIZERS = new Set([
  "batch.kubernetes.io/job-tracking",
  "foregroundDeletion",
  "orphan",
]);

/** The finalizers of a pod or a template that some other program has to remove. */
export function finalizerHolds(pod: Field): Hold[] {
  return readTexts(pod.get("metadata", "finalizers"))
    .filter((name) => !BUILT_IN_FINALIZERS.has(name))
    .map((name) => ({ on: "deletion", reason: `it stays until its finalizer ${name} is removed` }));
}

/** `deletionTimestamp` is the end of the grace period. This much more allows for unmounting, and for clocks that differ. */
const OVERDUE_MS = 5 * 60_000;

/** @param deadline - the pod's `deletionTimestamp`, or "" */
export function overdueHold(deadline: string, nowMs: number): Hold | null {
  const isOverdue = deadline !== "" && Date.parse(deadline) + OVERDUE_MS < nowMs;
  if (!isOverdue) return null;
  return {
    on: "deletion",
    reason: `it is still terminating, although its grace period ended at ${deadline}`,
  };
}

/** Webhooks that ask for all evictions, with the only pods whose eviction they refuse. */
const KNOWN_WEBHOOKS: ReadonlyMap<string, Selector | null> = new Map([
  // Gatekeeper lists every subresource, whatever its constraints are about.
  ["validation.gatekeeper.sh", null],
  // `OperatedPods` knows what it answers.
  ["virt-launcher-eviction-interceptor.kubevirt.io", null],
  [
    "strimzi-drain-cleaner.strimzi.io",
    [{ key: "strimzi.io/kind", operator: "In", values: ["Kafka"] }],
  ],
]);

export const NAMESPACE_NAME = "kubernetes.io/metadata.name";

interface Webhook {
  readonly name: string;
  readonly namespaces: Selector;
}

/** The admission webhooks that the API server asks before it evicts a pod. Their `matchConditions` count as true. */
export class EvictionWebhooks {
  readonly #byConfiguration = new Map<string, readonly Webhook[]>();

  add(kind: string, configuration: Field): void {
    const webhooks = configuration
      .get("webhooks")
      .items()
      .filter((webhook) => webhook.get("rules").items().some(coversEvictions))
      // The object of the request is the Eviction, which has no labels.
      .filter((webhook) => selects(readSelector(webhook.get("objectSelector")) ?? [], {}))
      .map((webhook) => ({
        name: webhook.get("name").text(),
        namespaces: readSelector(webhook.get("namespaceSelector")) ?? [],
      }));
    const key = `${kind} ${nameOf(configuration)}`;
    if (webhooks.length === 0) this.#byConfiguration.delete(key);
    else this.#byConfiguration.set(key, webhooks);
  }

  /** @param ofNamespace - the labels of the namespace. If it isn't listed, it may have any. */
  holdsOf(labels: Labels, namespace: string, ofNamespace: Labels | undefined): Hold[] {
    return [...this.#byConfiguration.values()].flat().flatMap(({ name, namespaces }): Hold[] => {
      const pods = KNOWN_WEBHOOKS.get(name);
      const decidable = namespaces.filter(
        ({ key }) => ofNamespace !== undefined || key === NAMESPACE_NAME,
      );
      if (pods !== undefined && !selects(pods, labels)) return [];
      if (!selects(decidable, { ...ofNamespace, [NAMESPACE_NAME]: namespace })) return [];
      return [{ on: "eviction", reason: `the webhook ${name} may refuse its eviction` }];
    });
  }
}

/** A plain `*` among the resources covers no subresource. */
const coversEvictions = (rule: Field): boolean =>
  coversCreation(rule, /^(?:pods|\*)\/(?:eviction|\*)$/);

/** Whether a webhook's rule covers the creation of one of these namespaced resources of the core group. */
export function coversCreation(rule: Field, resources: RegExp): boolean {
  const has = (key: string, form: RegExp): boolean =>
    readTexts(rule.get(key)).some((each) => form.test(each));
  return (
    has("apiGroups", /^\*?$/) &&
    has("operations", /^(?:CREATE|\*)$/) &&
    has("resources", resources) &&
    rule.get("scope").text() !== "Cluster"
  );
}
