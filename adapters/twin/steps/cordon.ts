/** Sets and lifts the cordon of a node, with the annotations that belong to it. */
import { isOfServer } from "../../inventory/index.js";
import { type Kubectl, KubectlFailure } from "./kubectl.js";
import { listNodeObjects, type NodeObject } from "./node-objects.js";

type Annotations = NodeObject["metadata"]["annotations"];

/** An emptied node is what the cluster autoscaler deletes. */
const NO_SCALE_DOWN = "cluster-autoscaler.kubernetes.io/scale-down-disabled";

/** Says that the other one is ours, also to a later process. */
const OURS = "orrery/disabled-scale-down";

function scaleDownPatch(present: Annotations, cordons: boolean): Record<string, string | null> {
  if (cordons) return present[NO_SCALE_DOWN] ? {} : { [NO_SCALE_DOWN]: "true", [OURS]: "true" };
  return present[OURS] ? { [NO_SCALE_DOWN]: null, [OURS]: null } : {};
}

/**
 * It patches, because `kubectl cordon` and `uncordon` exit with 0 when the API refuses.
 *
 * @param present - the node's annotations
 * @param command - is named on the node. Null uncordons
 * @throws KubectlFailure
 */
export async function setCordon(
  kubectl: Kubectl,
  node: string,
  present: Annotations,
  command: string | null,
): Promise<void> {
  const cordons = command !== null;
  const patch = JSON.stringify({
    metadata: {
      annotations: { "orrery/cordoned-by": command, ...scaleDownPatch(present, cordons) },
    },
    spec: { unschedulable: cordons },
  });
  try {
    await kubectl(["patch", "node", "--type=merge", `--patch=${patch}`, "--", node]);
  } catch (error) {
    if (!(error instanceof KubectlFailure) || isOfServer(error)) throw error;
    // A wrapper around kubectl may allow no patch. Then only the node shows whether the API has agreed.
    await kubectl([cordons ? "cordon" : "uncordon", "--", node]);
    const [after] = await listNodeObjects(kubectl, node);
    if (after?.spec.unschedulable !== cordons) throw error;
  }
}
