import { type Micros, SECOND } from "../../../../core/kernel/index.js";
import {
  type AffinityTerm,
  type Autoscaler,
  type Hold,
  type HostPort,
  type Labels,
  type PodSpec,
  type Preferences,
  type Requirement,
  type Selector,
  type Spread,
  selectorOf,
  type Toleration,
} from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { requestsOf } from "../requests.js";
import { INLINE_DISKS } from "./fields.js";
import { finalizerHolds } from "./holds.js";
import { joinHooks, readHook } from "./pre-stop.js";
import {
  readEffect,
  readInteger,
  readLabels,
  readNodeTerm,
  readNodeTerms,
  readSelector,
  readTexts,
  readWord,
} from "./values.js";

/** A spec before the objects that it names are looked up. */
export interface SpecDraft extends Omit<PodSpec, "volumes" | "exclusiveClaims" | "priority"> {
  readonly holds: readonly Hold[];
  readonly claims: readonly string[];
  /** Null in a manifest, where only the class says it. */
  readonly priority: number | null;
  readonly priorityClass: string;
  /** A class whose overhead and rules the API hasn't added yet; otherwise "". */
  readonly runtimeClass: string;
}

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";
const PREFERRED = "preferredDuringSchedulingIgnoredDuringExecution";

/** Reads a pod, or the template of pods. */
export function readSpec(pod: Field, namespace: string): SpecDraft {
  const spec = pod.get("spec");
  const labels = readLabels(pod.get("metadata", "labels"));
  const selector = selectorOf(readLabels(spec.get("nodeSelector")));
  const volumes = spec.get("volumes").items();
  const priority = readInteger(spec.get("priority"));
  const preStop = joinHooks(
    lastingContainers(spec).flatMap(
      (each) => readHook(each.get("lifecycle", "preStop").value) ?? [],
    ),
  );
  const startDelay = readStartDelay(spec);
  const autoscaler = autoscalerIn(spec);
  const terms = (kind: string): AffinityTerm[] =>
    spec
      .get("affinity", kind, REQUIRED)
      .items()
      .map((term) => readTerm(term, namespace, labels));
  return {
    namespace,
    labels,
    requests: Object.fromEntries(requestsOf(spec)),
    priority,
    priorityClass: spec.get("priorityClassName").text(),
    runtimeClass: priority === null ? spec.get("runtimeClassName").text() : "",
    mayPreempt: spec.get("preemptionPolicy").text() !== "Never",
    tolerations: spec.get("tolerations").items().map(readToleration),
    nodeAffinity: [
      ...(selector.length === 0 ? [] : [[selector]]),
      ...readNodeTerms(spec.get("affinity", "nodeAffinity", REQUIRED)),
    ],
    claims: volumes.flatMap((each) => each.get("persistentVolumeClaim", "claimName").text() || []),
    ports: readPorts(spec),
    affinity: terms("podAffinity"),
    antiAffinity: terms("podAntiAffinity"),
    spread: spec
      .get("topologySpreadConstraints")
      .items()
      .filter((each) => !isPreferred(each))
      .map((each) => readSpread(each, labels)),
    ...readPreferences(spec, namespace, labels),
    hasEmptyDir: volumes.some((each) => !each.get("emptyDir").isMissing),
    gracePeriod: (readInteger(spec.get("terminationGracePeriodSeconds")) ?? 30) * SECOND,
    ...(preStop !== null && { preStop }),
    ...(startDelay > 0 && { startDelay }),
    ...(autoscaler !== undefined && { autoscaler }),
    holds: finalizerHolds(pod),
    doubts: DOUBTS.flatMap(([applies, doubt]) => (applies(spec) ? [doubt] : [])),
  };
}

const AUTOSCALER_IMAGES: readonly (readonly [Autoscaler, RegExp])[] = [
  ["cluster-autoscaler", /(?:^|\/)cluster-autoscaler(?:-amd64|-arm64)?(?:$|[:@])/],
  ["karpenter", /(?:^|\/)karpenter\/controller(?:$|[:@])/],
];

/** The autoscaler that one of the containers runs, by its image. */
export function autoscalerIn(spec: Field): Autoscaler | undefined {
  const images = spec
    .get("containers")
    .items()
    .map((each) => each.get("image").text());
  return AUTOSCALER_IMAGES.find(([, form]) => images.some((image) => form.test(image)))?.[0];
}

function readPreferences(
  spec: Field,
  namespace: string,
  labels: Labels,
): { readonly preferences?: Preferences } {
  const weighted = (kind: string): (readonly [weight: number, term: Field])[] =>
    spec
      .get("affinity", kind, PREFERRED)
      .items()
      .map((term) => [readInteger(term.get("weight")) ?? 1, term]);
  const ofPods = (kind: string, sign: number): Preferences["pods"] =>
    weighted(kind).map(([weight, term]) => ({
      ...readTerm(term.get("podAffinityTerm"), namespace, labels),
      weight: sign * weight,
    }));
  const nodes = weighted("nodeAffinity")
    .map(([weight, term]) => ({ weight, selector: readNodeTerm(term.get("preference")) }))
    .filter(({ selector }) => selector.length > 0);
  const pods = [...ofPods("podAffinity", 1), ...ofPods("podAntiAffinity", -1)];
  const spread = spec
    .get("topologySpreadConstraints")
    .items()
    .filter(isPreferred)
    .map((each) => readSpread(each, labels))
    .map(({ maxSkew, selector, topologyKey }) => ({ maxSkew, selector, topologyKey }));
  return nodes.length + pods.length + spread.length === 0
    ? {}
    : { preferences: { nodes, pods, spread } };
}

const isPreferred = (constraint: Field): boolean =>
  constraint.get("whenUnsatisfiable").text() === "ScheduleAnyway";

export const DYNAMIC_RESOURCES = "it claims dynamic resources";

/** Whether a toleration compares numbers, which the scheduler does only with the feature gate TaintTolerationComparisonOperators. */
export const compares = (toleration: Field): boolean =>
  ["Gt", "Lt"].includes(toleration.get("operator").text());

/** What decides a pod's place, and isn't modelled. */
const DOUBTS: readonly (readonly [applies: (spec: Field) => boolean, doubt: string])[] = [
  [
    (spec) => !["", "default-scheduler"].includes(spec.get("schedulerName").text()),
    "it has a scheduler of its own",
  ],
  [(spec) => spec.get("resourceClaims").items().length > 0, DYNAMIC_RESOURCES],
  [(spec) => spec.get("tolerations").items().some(compares), "it has a toleration with Gt or Lt"],
  [(spec) => spec.get("schedulingGates").items().length > 0, "it has a scheduling gate"],
  [
    // `workloadRef` is the name of that field in 1.35.
    (spec) => !spec.get("schedulingGroup").isMissing || !spec.get("workloadRef").isMissing,
    "it is scheduled together with a group of pods",
  ],
  [(spec) => hasVolume(spec, ["ephemeral"]), "it needs a new volume"],
  [(spec) => hasVolume(spec, INLINE_DISKS), "it names a disk without a claim"],
];

const hasVolume = (spec: Field, types: readonly string[]): boolean =>
  spec
    .get("volumes")
    .items()
    .some((volume) =>
      volume.entries().some(([key, each]) => types.includes(key) && !each.isMissing),
    );

export function readToleration(toleration: Field): Toleration {
  const effect = toleration.get("effect");
  const seconds = readInteger(toleration.get("tolerationSeconds"));
  // A doubt can only take places away, so a comparison counts as true.
  const isAny =
    compares(toleration) ||
    readWord(toleration.get("operator"), ["Equal", "Exists"], "Equal") === "Exists";
  return {
    key: toleration.get("key").text(),
    value: isAny ? null : toleration.get("value").text(),
    effect: effect.text() === "" ? null : readEffect(effect),
    ...(seconds === null ? {} : { duration: Math.max(0, seconds) * SECOND }),
  };
}

/** The containers and the sidecars. */
export function lastingContainers(spec: Field): Field[] {
  const sidecars = spec
    .get("initContainers")
    .items()
    .filter((each) => each.get("restartPolicy").text() === "Always");
  return [...sidecars, ...spec.get("containers").items()];
}

/** Both delays count from the start of their container. A sidecar's startup probe also holds back the containers after it. */
function readStartDelay(spec: Field): Micros {
  const containers = lastingContainers(spec);
  const sidecars = containers.length - spec.get("containers").items().length;
  let [start, ready] = [0, 0];
  containers.forEach((container, i) => {
    const delayOf = (probe: string): number =>
      readInteger(container.get(probe, "initialDelaySeconds")) ?? 0;
    const startup = delayOf("startupProbe");
    ready = Math.max(ready, start + startup, start + delayOf("readinessProbe"));
    if (i < sidecars) start += startup;
  });
  return ready * SECOND;
}

/** In the host's network every port is one of the host. */
function readPorts(spec: Field): HostPort[] {
  const isOfHost = spec.get("hostNetwork").flag();
  return lastingContainers(spec)
    .flatMap((container) => container.get("ports").items())
    .map((each) => ({
      port:
        readInteger(each.get("hostPort")) ||
        (isOfHost ? (readInteger(each.get("containerPort")) ?? 0) : 0),
      protocol: each.get("protocol").text() || "TCP",
      address: each.get("hostIP").text() || "0.0.0.0",
    }))
    .filter(({ port }) => port > 0);
}

/** The selector of a rule, with the pod's own values of `matchLabelKeys` and `mismatchLabelKeys`. */
function selectorIn(rule: Field, labels: Labels): Selector | null {
  const selector = readSelector(rule.get("labelSelector"));
  const own = (field: string, operator: "In" | "NotIn"): Requirement[] =>
    readTexts(rule.get(field))
      .filter((key) => Object.hasOwn(labels, key))
      .map((key) => ({ key, operator, values: [labels[key] as string] }));
  return (
    selector && [...selector, ...own("matchLabelKeys", "In"), ...own("mismatchLabelKeys", "NotIn")]
  );
}

function readTerm(term: Field, namespace: string, labels: Labels): AffinityTerm {
  const namespaces = readTexts(term.get("namespaces"));
  const namespaceSelector = readSelector(term.get("namespaceSelector"));
  return {
    selector: selectorIn(term, labels),
    namespaces: namespaces.length === 0 && namespaceSelector === null ? [namespace] : namespaces,
    namespaceSelector,
    topologyKey: term.get("topologyKey").text(),
  };
}

function readSpread(rule: Field, labels: Labels): Spread {
  const honors = (policy: string, absent: "Honor" | "Ignore"): boolean =>
    readWord(rule.get(policy), ["Honor", "Ignore"], absent) === "Honor";
  return {
    selector: selectorIn(rule, labels),
    topologyKey: rule.get("topologyKey").text(),
    maxSkew: readInteger(rule.get("maxSkew")) ?? 1,
    minDomains: readInteger(rule.get("minDomains")) ?? 1,
    honorsAffinity: honors("nodeAffinityPolicy", "Honor"),
    honorsTaints: honors("nodeTaintsPolicy", "Ignore"),
  };
}
