import { isDeepStrictEqual } from "node:util";
import { NODE_NAME, selectorOf, UNREACHABLE } from "../../../../core/models/kubernetes/index.js";
import { Field } from "../../field.js";
import { START } from "../../problems.js";
import { readSpec, type SpecDraft } from "./pod-spec.js";
import { admitted, type Json, listOf, mapOf, type PodJson } from "./replacement.js";

/** What a controller makes its pods from. */
export interface Template extends PodJson {
  /** The names of a StatefulSet's `volumeClaimTemplates`. */
  readonly claims: readonly string[];
  /** A StatefulSet's `status.updateRevision`, which is that of this template; "" if it isn't known. */
  readonly revision: string;
  /** A StatefulSet's `status.currentRevision`; "" if it isn't known. */
  readonly earlierRevision: string;
  /** Pods with lower ordinals are made from the earlier revision. */
  readonly partition: number;
  /** A later file has changed it, so no pod comes from it, whatever its labels say. */
  readonly isEdited?: true;
}

/** The next pod of a controller. */
export interface Replacement {
  /** What the controller sends to the API, without name and owner. Null if its template isn't in the input. */
  readonly submitted: PodJson | null;
  /** What the pod probably is after mutating admission. Validating admission and the scheduler see this. */
  readonly admitted: PodJson;
  /** Whether the pod is known to come from the same template. */
  readonly isCurrent: boolean;
  readonly doubts: readonly string[];
}

const REVISION = "controller-revision-hash";
const HASH = "pod-template-hash";

/** A Deployment is missing because its ReplicaSets replace pods, also while it is paused or rolls out. Jobs can't change. */
export const TEMPLATE_KINDS: readonly string[] = [
  "ReplicaSet",
  "ReplicationController",
  "StatefulSet",
];

const numberOr0 = (value: unknown): number => (typeof value === "number" ? value : 0);
const textOf = (value: unknown): string => (typeof value === "string" ? value : "");

/** Null if the object has none with containers. @param earlier - of the object that this one replaces */
export function readTemplate(object: Field, earlier: Template | null): Template | null {
  const [spec, status] = [mapOf(object.get("spec").value), mapOf(mapOf(object.value).status)];
  const template = mapOf(spec.template);
  const own = mapOf(template.spec);
  if (listOf(own.containers).length === 0) return earlier;
  // A manifest has no status. If it leaves the rules as they are, what admission has added to them stays too.
  const isSame = ["nodeSelector", "affinity", "tolerations", "topologySpreadConstraints"].every(
    (key) => isDeepStrictEqual(own[key], earlier?.spec[key]),
  );
  return {
    metadata: mapOf(template.metadata),
    spec: own,
    claims: listOf(spec.volumeClaimTemplates).map(({ metadata }) => textOf(mapOf(metadata).name)),
    revision: textOf(status.updateRevision) || (isSame ? (earlier?.revision ?? "") : ""),
    earlierRevision: textOf(status.currentRevision) || (earlier?.earlierRevision ?? ""),
    partition: partitionOf(spec, status),
  };
}

/** Follows `newVersionedStatefulSetPod`. With `OnDelete` every new pod has the new template. */
function partitionOf(spec: Json, status: Json): number {
  const { rollingUpdate, type } = mapOf(spec.updateStrategy);
  const isImplicit = type === "RollingUpdate" && rollingUpdate === undefined;
  const held = isImplicit ? status.currentReplicas : mapOf(rollingUpdate).partition;
  return type === "OnDelete" ? 0 : numberOr0(mapOf(spec.ordinals).start) + numberOr0(held);
}

/** @param pod - its heritage */
export function replacementOf(name: string, pod: PodJson, template: Template | null): Replacement {
  const copy: Replacement = { submitted: null, admitted: pod, isCurrent: false, doubts: [] };
  if (template === null) return copy;
  const { claims, earlierRevision, metadata, partition, revision, spec } = template;
  const labels = mapOf(pod.metadata.labels);
  const isHeldBack = Number(name.slice(name.lastIndexOf("-") + 1)) < partition;
  if (isHeldBack && (revision === "" || revision !== earlierRevision)) {
    const goesBack =
      earlierRevision !== "" && (labels[REVISION] ?? earlierRevision) !== earlierRevision;
    const doubt =
      "its StatefulSet replaces it from an earlier template, which isn't in the inventory";
    return goesBack ? { ...copy, doubts: [doubt] } : copy;
  }
  const own = mapOf(metadata.labels);
  const hasItsLabel =
    revision === ""
      ? labels[HASH] !== undefined && (own[HASH] ?? labels[HASH]) === labels[HASH]
      : labels[REVISION] === revision;
  const isCurrent = hasItsLabel && !template.isEdited;
  const isClaim = (volume: Json): boolean => claims.includes(textOf(volume.name));
  const claimed = listOf(pod.spec.volumes).filter(isClaim);
  const submitted: PodJson = {
    metadata: { ...metadata, labels: revision === "" ? own : { ...own, [REVISION]: revision } },
    spec: {
      ...spec,
      volumes: [...claimed, ...listOf(spec.volumes).filter((each) => !isClaim(each))],
    },
  };
  const runtime = textOf(spec.runtimeClassName);
  const hasNewRuntime = runtime !== "" && runtime !== pod.spec.runtimeClassName;
  return {
    submitted,
    admitted: admitted(submitted, pod, isCurrent),
    isCurrent,
    doubts: [
      ...(claimed.length < claims.length && !isCurrent ? ["it needs a new volume"] : []),
      ...(hasNewRuntime ? [`its runtime class ${runtime} may add rules`] : []),
    ],
  };
}

/**
 * A pod that names its node skips the scheduler, so only the kubelet's checks remain. On a dead node its owner makes one pod after
 * another, none of which starts. That counts as having no place.
 */
function boundTo(node: string, spec: SpecDraft): SpecDraft {
  if (node === "") return spec;
  return {
    ...spec,
    nodeAffinity: [...spec.nodeAffinity, [selectorOf({ [NODE_NAME]: node })]],
    tolerations: [
      { key: "", value: null, effect: "NoSchedule" },
      ...spec.tolerations.filter(
        ({ duration, key }) => key !== UNREACHABLE || duration === undefined,
      ),
    ],
    affinity: [],
    antiAffinity: [],
    spread: [],
    mayPreempt: false,
  };
}

/** The spec of a replacement. It is `spec` itself if nothing differs. @param spec - that of the pod */
export function nextSpec({ admitted: pod, doubts }: Replacement, spec: SpecDraft): SpecDraft {
  let isReadable = true;
  // The template's place in its file is gone, and a broken one matters only if its pods must move.
  const refuse = (): void => {
    isReadable = false;
  };
  const field = new Field({ problems: { file: "", refuse }, find: START }, pod);
  const read = readSpec(field, spec.namespace);
  if (!isReadable) {
    return { ...spec, doubts: [...spec.doubts, "its owner's template has an invalid value"] };
  }
  const next: SpecDraft = {
    ...boundTo(textOf(pod.spec.nodeName), read),
    // Volumes have no order.
    claims: isDeepStrictEqual(read.claims.toSorted(), spec.claims.toSorted())
      ? spec.claims
      : read.claims,
    // `replacementOf` knows whether the class is new.
    runtimeClass: spec.runtimeClass,
    doubts: [...read.doubts, ...doubts],
  };
  return isDeepStrictEqual(next, spec) ? spec : next;
}
