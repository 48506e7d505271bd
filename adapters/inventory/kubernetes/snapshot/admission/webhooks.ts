import {
  type Gate,
  type Labels,
  type Selector,
  selectorOf,
  selects,
} from "../../../../../core/models/kubernetes/index.js";
import type { Field } from "../../../field.js";
import { coversCreation, NAMESPACE_NAME } from "../holds.js";
import { mapOf, type PodJson } from "../replacement.js";
import type { Replacement } from "../templates.js";
import { nameOf, namespaceIn, readLabels, readSelector, readTexts } from "../values.js";
import { matchesCondition } from "./match-conditions.js";

interface Webhook {
  readonly name: string;
  readonly isMutating: boolean;
  /** `namespace/name` */
  readonly service: string;
  readonly serviceNamespace: string;
  readonly namespaces: Selector;
  readonly objects: Selector;
  readonly conditions: readonly string[];
}

/** For the API server `pods/*` covers the pod itself too. */
const PODS = /^(?:pods|\*)(?:\/\*)?$/;

/** The webhooks without whose answer the API server creates no pod, and their Services. One with a `url` is taken to answer. */
export class CreationWebhooks {
  readonly #byConfiguration = new Map<string, readonly Webhook[]>();
  readonly #selectors = new Map<string, Selector>();
  #hasAllServices = false;

  add(kind: string, configuration: Field): void {
    const usual = configuration.get("apiVersion").text().endsWith("/v1beta1") ? "Ignore" : "Fail";
    const webhooks = configuration
      .get("webhooks")
      .items()
      .filter((webhook) => (webhook.get("failurePolicy").text() || usual) === "Fail")
      .filter((webhook) => webhook.get("clientConfig", "service", "name").text() !== "")
      .filter((webhook) => webhook.get("rules").items().some(coversPods))
      .map((webhook) => readWebhook(webhook, kind.startsWith("mutating")));
    this.#byConfiguration.set(`${kind} ${nameOf(configuration)}`, webhooks);
  }

  /** @param isAlone - whether it is in no list. A chart's Service says nothing about the other Services of a cluster. */
  addService(object: Field, isAlone: boolean): void {
    // Knative has a Service of its own.
    if (object.get("apiVersion").text().includes("/")) return;
    const isExternal = object.get("spec", "type").text() === "ExternalName";
    const labels = isExternal ? {} : readLabels(object.get("spec", "selector"));
    this.#selectors.set(`${namespaceIn(object)}/${nameOf(object)}`, selectorOf(labels));
    this.#hasAllServices ||= !isAlone;
  }

  /** The kinds, in lower case, that the input lacks to check all of them. */
  missingKinds(hasNamespaces: boolean): ("service" | "namespace")[] {
    const all = [...this.#byConfiguration.values()].flat();
    const lacksServices =
      !this.#hasAllServices && all.some(({ service }) => !this.#selectors.has(service));
    if (lacksServices) return ["service"];
    return !hasNamespaces && all.some(readsNamespaceLabels) ? ["namespace"] : [];
  }

  /**
   * @param ofNamespace - the labels of the namespace, if it is listed
   * @param hasPods - whether the input has a pod of a Service
   */
  gatesOf(
    { admitted, submitted }: Replacement,
    namespace: string,
    ofNamespace: Labels | undefined,
    hasPods: (service: string, pods: Gate["pods"]) => boolean,
  ): Gate[] {
    return [...this.#byConfiguration.values()].flat().flatMap((webhook): Gate[] => {
      const { name, service, serviceNamespace } = webhook;
      const selector = this.#selectors.get(service) ?? null;
      // The endpoints of a Service without a selector are not pods.
      if (selector === null ? !this.#hasAllServices : selector.length === 0) return [];
      if (!selects(webhook.namespaces, { ...ofNamespace, [NAMESPACE_NAME]: namespace })) return [];
      // A mutating webhook doesn't see the labels that it adds.
      const labels = labelsOf(webhook.isMutating ? (submitted ?? admitted) : admitted);
      if (!selects(webhook.objects, labels)) return [];
      const matches = webhook.conditions.map((each) => matchesCondition(each, namespace, labels));
      if (matches.includes(false)) return [];
      const pods = { selector, namespaces: [serviceNamespace], namespaceSelector: null };
      const doubts = [
        [selector === null, "the Service isn't in the inventory"],
        [!hasPods(service, pods), "no pod of the Service is in the inventory"],
        [matches.includes(undefined), "its matchConditions can't be evaluated"],
        [
          ofNamespace === undefined && readsNamespaceLabels(webhook),
          `the namespace ${namespace} isn't in the inventory`,
        ],
      ] as const;
      const doubt = doubts.find(([applies]) => applies)?.[1];
      return [{ webhook: name, service, pods, ...(doubt !== undefined && { doubt }) }];
    });
  }
}

const labelsOf = ({ metadata }: PodJson): Labels =>
  Object.fromEntries(Object.entries(mapOf(metadata.labels)).map(([key, each]) => [key, `${each}`]));

const readsNamespaceLabels = ({ namespaces }: Webhook): boolean =>
  namespaces.some(({ key }) => key !== NAMESPACE_NAME);

const coversPods = (rule: Field): boolean =>
  coversCreation(rule, PODS) &&
  readTexts(rule.get("apiVersions")).some((each) => each === "v1" || each === "*");

function readWebhook(webhook: Field, isMutating: boolean): Webhook {
  const service = webhook.get("clientConfig", "service");
  const serviceNamespace = service.get("namespace").text() || "default";
  return {
    name: webhook.get("name").text(),
    isMutating,
    service: `${serviceNamespace}/${service.get("name").text()}`,
    serviceNamespace,
    namespaces: readSelector(webhook.get("namespaceSelector")) ?? [],
    objects: readSelector(webhook.get("objectSelector")) ?? [],
    conditions: webhook
      .get("matchConditions")
      .items()
      .map((each) => each.get("expression").text()),
  };
}
