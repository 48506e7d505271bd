import { isDeepStrictEqual } from "node:util";
import {
  NODE_NAME,
  runsDaemon,
  selectorOf,
  type Toleration,
} from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { type DraftedPod, type Drafts, keyOf, waitingPod } from "./drafts.js";
import { rollsPods } from "./new-template.js";
import { readSpec, type SpecDraft } from "./pod-spec.js";

/** As `AddOrUpdateDaemonPodTolerations` in pkg/controller/daemon/util. */
const TOLERATIONS: readonly Toleration[] =
  "not-ready unreachable disk-pressure memory-pressure pid-pressure unschedulable"
    .split(" ")
    .map((name) => ({ key: `node.kubernetes.io/${name}`, value: null, effect: null }));

/** The spec with the tolerations that the controller of DaemonSets adds. */
export const asDaemon = (spec: SpecDraft): SpecDraft => ({
  ...spec,
  tolerations: [...spec.tolerations, ...TOLERATIONS],
});

/**
 * Gives each node of a DaemonSet a pod with the requests of its manifest, and removes those of other nodes.
 *
 * @param name - `namespace/name`
 * @returns the numbers of the pods that are new, and of those that are removed for good
 */
export function applyDaemonSet(
  { nodes, pods }: Drafts,
  name: string,
  namespace: string,
  manifest: Field,
): { readonly added: number; readonly removed: number } {
  const spec = asDaemon(readSpec(manifest.get("spec", "template"), namespace));
  const isOwn = ({ owner, phase }: DraftedPod): boolean =>
    owner?.kind === "DaemonSet" && owner.name === name && phase !== "Ended";
  const own = Map.groupBy(pods.values().filter(isOwn), ({ node }) => node);
  const counts = { added: 0, removed: 0 };
  for (const node of nodes) {
    const [old] = own.get(node.name) ?? [];
    const runs = runsDaemon(node, spec);
    // A limit range or a webhook has set the requests that the manifest lacks.
    const requests = { ...old?.spec.requests, ...spec.requests };
    const isKept = isDeepStrictEqual(requests, old?.spec.requests);
    if (old === undefined ? !runs : runs && (isKept || !rollsPods("DaemonSet", manifest))) continue;
    if (old !== undefined) pods.delete(keyOf(old));
    counts[runs ? "added" : "removed"]++;
    if (!runs) continue;
    const nodeAffinity = [[selectorOf({ [NODE_NAME]: node.name })]];
    const owner = { kind: "DaemonSet", name };
    const pod = waitingPod(`${name}-${node.name}`, { ...spec, requests, nodeAffinity }, owner);
    pods.set(pod.name, { ...pod, isUpdated: true });
  }
  return counts;
}
