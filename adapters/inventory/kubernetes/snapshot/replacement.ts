import { readQuantity } from "../../../../core/models/kubernetes/index.js";
import { type Field, isObject } from "../../field.js";
import { withoutCommand } from "./pre-stop.js";

export type Json = Readonly<Record<string, unknown>>;

/** A pod or a template in the form of the API. */
export interface PodJson {
  readonly metadata: Json;
  readonly spec: Json;
}

// These two are lenient because `readSpec` reports what is wrong with the result.
export const mapOf = (value: unknown): Json => (isObject(value) ? value : {});
export const listOf = (value: unknown): Json[] => (Array.isArray(value) ? value.map(mapOf) : []);

export const containersOf = ({ spec }: PodJson): Json[] => [
  ...listOf(spec.initContainers),
  ...listOf(spec.containers),
];

const only = (map: unknown, isKept: (key: string) => boolean): Json =>
  Object.fromEntries(Object.entries(mapOf(map)).filter(([key]) => isKept(key)));

/** Annotations that webhooks leave when they set requests: the Vertical Pod Autoscaler's and GKE Autopilot's. */
const RESIZERS = ["vpaUpdates", "autopilot.gke.io/resource-adjustment"];

/** Whether a webhook has set the pod's requests, and will do so again. */
export const isResized = ({ metadata }: PodJson): boolean =>
  RESIZERS.some((key) => Object.hasOwn(mapOf(metadata.annotations), key));

/** The annotations for AppArmor and seccomp, which Pod Security reads. */
const profilesIn = ({ annotations }: Json): Json =>
  only(annotations, (key) => /\.security\.(?:alpha|beta)\.kubernetes\.io\//.test(key));

/** Of a probe or a hook, Pod Security reads only the host. Undefined without one. */
function hostOf(handler: unknown): Json | undefined {
  const action = ["httpGet", "tcpSocket"].find((key) => mapOf(mapOf(handler)[key]).host);
  return action === undefined
    ? undefined
    : { [action]: { host: mapOf(mapOf(handler)[action]).host } };
}

function probeHeritage(probe: unknown): Json | undefined {
  const { initialDelaySeconds } = mapOf(probe);
  return initialDelaySeconds ? { ...hostOf(probe), initialDelaySeconds } : hostOf(probe);
}

function containerHeritage(container: Json): Json {
  const { image, lifecycle, name, ports, resources, restartPolicy, securityContext } = container;
  const postStart = hostOf(mapOf(lifecycle).postStart);
  const hook = withoutCommand(mapOf(lifecycle).preStop);
  const preStop = hook && { ...hook, ...hostOf(mapOf(lifecycle).preStop) };
  return {
    name,
    image,
    ports,
    resources,
    restartPolicy,
    securityContext,
    livenessProbe: hostOf(container.livenessProbe),
    readinessProbe: probeHeritage(container.readinessProbe),
    startupProbe: probeHeritage(container.startupProbe),
    lifecycle: (postStart ?? preStop) && { postStart, preStop },
  };
}

/** Fields of a spec that differ among equal pods, or that no new pod has. */
const INDIVIDUAL = ["nodeName", "hostname", "ephemeralContainers"];

/**
 * What a replacement may inherit from a pod. Equal pods give equal results, so that they can share one.
 * Commands and variables are dropped because they are large and may be secret.
 */
export function heritageOf(pod: Field): PodJson {
  const metadata = mapOf(pod.get("metadata").value);
  const spec = mapOf(pod.get("spec").value);
  const resizers = RESIZERS.filter((key) => Object.hasOwn(mapOf(metadata.annotations), key));
  return {
    metadata: {
      labels: metadata.labels,
      finalizers: metadata.finalizers,
      annotations: {
        ...profilesIn(metadata),
        ...Object.fromEntries(resizers.map((key) => [key, ""])),
      },
    },
    spec: {
      ...only(spec, (key) => !INDIVIDUAL.includes(key)),
      containers: listOf(spec.containers).map(containerHeritage),
      initContainers: listOf(spec.initContainers).map(containerHeritage),
      // The volume of the service account's token has a random name.
      volumes: listOf(spec.volumes).filter(
        ({ name }) => !String(name).startsWith("kube-api-access-"),
      ),
    },
  };
}

/** Fields that admission derives from another one. They stay as long as that one does. */
const DERIVED = [
  ["priorityClassName", ["priority", "preemptionPolicy"]],
  ["runtimeClassName", ["overhead"]],
] as const;

/**
 * Estimates what admission makes of a new pod, from what it has made of an earlier one.
 *
 * @param submitted - what the controller sends to the API
 * @param pod - the heritage of the earlier pod
 * @param isCurrent - whether that pod is known to come from the same template, so that all else in it was added by admission
 */
export function admitted(submitted: PodJson, pod: PodJson, isCurrent: boolean): PodJson {
  const [own, old] = [submitted.spec, pod.spec];
  const containers = (key: string): Json[] =>
    mergedContainers(listOf(own[key]), listOf(old[key]), { isCurrent, isResized: isResized(pod) });
  const derived = DERIVED.flatMap(([source, fields]): readonly string[] =>
    (own[source] ?? "") === (old[source] ?? "") ? fields : [],
  );
  const rules = isCurrent
    ? { ...own, ...old, nodeSelector: { ...mapOf(old.nodeSelector), ...mapOf(own.nodeSelector) } }
    : { ...own, ...only(old, (key) => derived.includes(key)), ...placementOf(own, old) };
  // Webhooks inject scratch space and secrets, but a claim comes from the template.
  const injected = listOf(old.volumes).filter(
    (volume) =>
      !listOf(own.volumes).some(({ name }) => name === volume.name) &&
      (isCurrent || volume.persistentVolumeClaim === undefined),
  );
  return {
    metadata: {
      ...submitted.metadata,
      annotations: {
        ...(isCurrent && profilesIn(pod.metadata)),
        ...mapOf(submitted.metadata.annotations),
      },
      labels: { ...mapOf(pod.metadata.labels), ...mapOf(submitted.metadata.labels) },
      finalizers: pod.metadata.finalizers ?? submitted.metadata.finalizers,
    },
    spec: {
      ...rules,
      containers: containers("containers"),
      initContainers: containers("initContainers"),
      volumes: [...listOf(own.volumes), ...injected],
    },
  };
}

/** The taints that the API's own plugins tolerate for a pod: those of a node's conditions, and those named after a device. */
function isToleratedByDefault({ key }: Json, pod: Json): boolean {
  const asks = ({ resources }: Json): boolean =>
    Object.hasOwn(mapOf(mapOf(resources).limits), String(key));
  return (
    /^node\.kubernetes\.io\/(not-ready|unreachable|memory-pressure)$/.test(String(key)) ||
    listOf(pod.containers).some(asks)
  );
}

/** The rules of a changed template, with those that the API or an unchanged runtime class adds. */
function placementOf(own: Json, old: Json): Json {
  const hasClass = Boolean(own.runtimeClassName) && own.runtimeClassName === old.runtimeClassName;
  const tolerations = listOf(own.tolerations);
  const added = listOf(old.tolerations).filter(
    (each) =>
      (hasClass || isToleratedByDefault(each, own)) &&
      !tolerations.some(({ key }) => key === each.key),
  );
  return {
    tolerations: [...tolerations, ...added],
    ...(hasClass && { nodeSelector: { ...mapOf(old.nodeSelector), ...mapOf(own.nodeSelector) } }),
  };
}

interface History {
  readonly isCurrent: boolean;
  readonly isResized: boolean;
}

/** Keeps the order of the pod's containers, because that of init containers decides what the pod requests. */
function mergedContainers(own: readonly Json[], old: readonly Json[], history: History): Json[] {
  const added = own.filter(({ name }) => !old.some((each) => each.name === name));
  const kept = old.map((container) => {
    const next = own.find(({ name }) => name === container.name);
    // A container that the template lacks was injected, unless the template has another one instead.
    if (next === undefined) return (history.isCurrent ? undefined : added.shift()) ?? container;
    const resources = history.isResized
      ? container.resources
      : mergedResources(mapOf(next.resources), mapOf(container.resources), history.isCurrent);
    const defined = only(container, (key) => history.isCurrent && container[key] !== undefined);
    return { ...next, ...defined, resources };
  });
  return [...kept, ...added];
}

/** What limit ranges have defaults for. */
const DEFAULTED = ["cpu", "memory", "ephemeral-storage"];

/**
 * A current pod that differs from its template was changed by a webhook or resized in place. Only the first happens again, and
 * nothing tells them apart, so the larger amount counts.
 */
function mergedResources(own: Json, old: Json, isCurrent: boolean): Json {
  const merge = (wanted: Json, had: unknown): Json => {
    const kept = only(had, (name) => isCurrent || DEFAULTED.includes(name));
    const amount = (map: Json, name: string): number =>
      readQuantity(String(map[name]), name === "cpu" ? "milli" : "whole") ?? Number.NaN;
    const isRaised = (name: string): boolean =>
      isCurrent && amount(kept, name) > amount(wanted, name);
    return { ...kept, ...only(wanted, (name) => !isRaised(name)) };
  };
  return {
    ...own,
    requests: merge({ ...mapOf(own.limits), ...mapOf(own.requests) }, old.requests),
    limits: merge(mapOf(own.limits), old.limits),
  };
}
