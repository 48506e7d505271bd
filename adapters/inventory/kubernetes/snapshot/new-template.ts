/** What becomes of the pods of a workload whose template a later file changes. */
import { isDeepStrictEqual } from "node:util";
import { createGenerator } from "../../../../core/kernel/index.js";
import {
  Cluster,
  canGrow,
  chooseNode,
  Fit,
  findPreemption,
  newNodeFit,
  replacementSpec,
  type Snapshot,
} from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { violationsOf } from "./admission/pod-security.js";
import type { DraftedPod } from "./drafts.js";
import { nextSpec, replacementOf, type Template } from "./templates.js";

/** Whether its controller replaces running pods when the template changes. A ReplicaSet never does. */
export function rollsPods(kind: string, manifest: Field): boolean {
  if (kind === "Deployment") return !manifest.get("spec", "paused").flag();
  const strategy = manifest.get("spec", "updateStrategy", "type").text();
  return (kind === "StatefulSet" || kind === "DaemonSet") && strategy !== "OnDelete";
}

/**
 * Whether the scheduler or admission could tell the pods of two templates apart.
 *
 * @param old - null if the input lacks it. The pod then stands for it.
 */
export function differsFor(pod: DraftedPod, old: Template | null, edited: Template): boolean {
  if (pod.heritage === undefined) return false;
  const heritage = JSON.parse(pod.heritage);
  const [before, after] = [old && { ...old, isEdited: true as const }, edited].map((template) => {
    const replacement = replacementOf(pod.name, heritage, template);
    const violations = violationsOf(replacement.admitted, { level: "restricted", minor: Infinity });
    return [nextSpec(replacement, pod.spec), violations];
  });
  return !isDeepStrictEqual(before, after);
}

/**
 * The cluster after its rolling updates. One by one, each of these pods gets the spec of its replacement. It keeps its node if it
 * still fits there, and otherwise goes where the scheduler puts it.
 *
 * @returns also the names of those for which no node has room, or can be added
 */
export function afterUpdates(
  snapshot: Snapshot,
  names: ReadonlySet<string>,
): { readonly snapshot: Snapshot; readonly homeless: readonly string[] } {
  const cluster = new Cluster(snapshot);
  const random = createGenerator(0, "scheduler");
  const ids = [...snapshot.pods.keys()].filter((id) => names.has(cluster.pod(id).name));
  const start = (id: number): void => {
    const pod = cluster.pod(id);
    if (pod.node !== null || pod.spec.refusal !== undefined) return;
    const node = chooseNode(cluster, pod, "best", random);
    if (node !== null) cluster.changePod(id, { node, phase: "Running", isReady: true });
  };
  for (const id of ids) {
    const { node, spec: old } = cluster.pod(id);
    const spec = replacementSpec(old);
    cluster.changePod(id, { spec, requests: spec.requests, node: null });
    const stays =
      node !== null && spec.refusal === undefined && new Fit(cluster, spec).misfit(node) === null;
    if (stays) cluster.changePod(id, { node });
    else cluster.changePod(id, { phase: "Pending", isReady: false, isFailing: false });
    start(id);
  }
  // Later pods may have made room.
  for (const id of ids) start(id);
  const mayGrow = snapshot.pools?.some((pool) => canGrow(snapshot, pool));
  const homeless = ids
    .map((id) => cluster.pod(id))
    .filter(({ node }) => node === null)
    .filter(({ spec }) => {
      if (spec.refusal !== undefined) return true;
      const getsNode = mayGrow && newNodeFit(cluster, spec, new Set()).fits;
      return !getsNode && findPreemption(cluster, spec) === null;
    });
  return { snapshot: cluster.snapshot(), homeless: homeless.map(({ name }) => name) };
}
