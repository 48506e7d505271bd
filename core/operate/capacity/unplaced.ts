import {
  type Cluster,
  Fit,
  lacksRoom,
  type Misfit,
  misfitsOf,
  misfitText,
  newNodeFit,
  type PodSpec,
} from "../../models/kubernetes/index.js";
import type { Lack, Unplaced } from "./forecast.js";
import { countEach } from "./typical.js";

/** The nodes that are lost or drained. With `isDomain` they are a whole zone or rack, in which no node can be added. */
interface Away {
  readonly nodes: readonly number[];
  readonly isDomain?: boolean;
}

type Reason = Omit<Unplaced["reasons"][number], "pods">;

/** Names the pods of a Kubernetes cluster that have no place, and says why, and whether one more node would help. */
export function describeUnplaced(cluster: Cluster, ids: readonly number[], away: Away): Unplaced {
  const pods = ids.map((id) => cluster.pod(id));
  const bySpec = new Map<PodSpec, Reason>();
  const reasons = new Map<string, Unplaced["reasons"][number]>();
  for (const { isStuck, spec } of pods) {
    const ofSpec = bySpec.getOrInsertComputed(spec, () => reasonOf(cluster, spec, away));
    const [doubt] = spec.doubts;
    const reason = isStuck && doubt ? refused(doubt) : ofSpec;
    const id = JSON.stringify(reason);
    reasons.set(id, { ...reason, pods: (reasons.get(id)?.pods ?? 0) + 1 });
  }
  const lacking = new Set(bySpec.keys().filter((spec) => lacksRoom(cluster, spec)));
  const crowded = pods.filter(({ spec }) => lacking.has(spec)).map(({ name }) => name);
  return {
    pods: pods.map(({ name }) => name),
    ...(crowded.length > 0 && { crowded }),
    reasons: [...reasons.values()].sort((a, b) => b.pods - a.pods),
  };
}

const refused = (refusal: string, fitsNewNode = false): Reason => ({
  reason: { kind: "rules", refusal },
  fitsNewNode,
});

/** A full node reports its lack of room first, which hides the rules that would refuse the pod on an empty node too. */
function reasonOf(cluster: Cluster, spec: PodSpec, away: Away): Reason {
  if (spec.refusal !== undefined) return refused(spec.refusal);
  const onNew = newNodeFit(cluster, spec, new Set(away.isDomain ? away.nodes : []));
  if (!cluster.nodes.some(({ isReady }) => isReady)) return refused("no node is ready", onNew.fits);
  // A pod that names its node, as that of a DaemonSet does, is welcome on no copy of it.
  const [own, ...others] = new Fit(cluster, spec).candidates;
  if (
    !onNew.fits &&
    onNew.misfit?.filter === "node-affinity" &&
    own !== undefined &&
    others.length === 0
  ) {
    const misfit = commonMisfit(cluster, spec, [own]);
    if (misfit !== null) return refused(`${misfitText(misfit)} on ${cluster.node(own).name}`);
  }
  const misfit =
    (onNew.fits ? commonMisfit(cluster, spec, onNew.like) : onNew.misfit) ??
    misfitsOf(cluster, spec).find((each) => !isUnwelcome(each));
  return { reason: lackOf(misfit), fitsNewNode: onNew.fits };
}

const isUnwelcome = ({ filter }: Misfit): boolean =>
  filter === "cordon" || filter === "taint" || filter === "node-affinity";

/** The most common misfit on those of these nodes that are in service. */
function commonMisfit(cluster: Cluster, spec: PodSpec, nodes: readonly number[]): Misfit | null {
  const fit = new Fit(cluster, spec);
  const misfits = nodes
    .filter((node) => cluster.node(node).isReady && fit.isWelcome(node))
    .flatMap((node) => fit.misfit(node) ?? []);
  const keyOf = ({ detail, filter }: Misfit): string => `${filter} ${detail}`;
  const [[most] = []] = [...countEach(misfits.map(keyOf))].sort(([, a], [, b]) => b - a);
  return misfits.find((each) => keyOf(each) === most) ?? null;
}

function lackOf(misfit: Misfit | undefined): Lack {
  if (misfit === undefined || isUnwelcome(misfit)) return { kind: "rules" };
  const { detail, filter } = misfit;
  if (filter === "resource") return { kind: "resource", resource: detail };
  return {
    kind: filter === "volume" || filter === "deleted-claim" ? "rules" : "apart",
    misfit: { filter, detail },
  };
}
