import { createGenerator, permutation } from "../../kernel/index.js";
import type { Cluster } from "./cluster.js";
import { belongsToNode } from "./harms.js";
import { replacementSpec } from "./objects.js";
import { replacingOf } from "./owners.js";
import { chooseNode } from "./scheduler.js";

/**
 * Lets the scheduler place each ready pod again, one workload after the other, as if all were deployed in an order that the seed
 * draws. That spreads the free room evenly, so that a large pod may find no gap later.
 * Each pod leaves before its replacement comes, so a surge needs no room. A pod whose replacement has no sure place stays.
 */
export function redeploy(cluster: Cluster, seed: number): void {
  const random = createGenerator(seed, "scheduler");
  const workloads = [...Map.groupBy(cluster.pods.keys(), (id) => cluster.pod(id).owner).values()];
  for (const id of permutation(random, workloads.length).flatMap((i) => workloads[i] as number[])) {
    const pod = cluster.pod(id);
    const spec = replacementSpec(pod.spec);
    if (!pod.isReady || pod.isTerminating || replacingOf(cluster, pod) === "never") continue;
    if (belongsToNode(cluster, pod) || spec.doubts.length > 0 || spec.refusal !== undefined)
      continue;
    const { mark } = cluster;
    cluster.changePod(id, { node: null, spec, requests: spec.requests });
    const node = chooseNode(cluster, cluster.pod(id), "best", random);
    if (node === null) cluster.undo(mark);
    else cluster.changePod(id, { node });
  }
}
