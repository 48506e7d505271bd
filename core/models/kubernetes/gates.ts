import type { Cluster } from "./cluster.js";
import { type Gate, isLive, type Pod, type PodSpec } from "./objects.js";
import { replacingOf } from "./owners.js";
import type { PodSet } from "./pod-sets.js";

interface ShutGate {
  readonly gate: Gate;
  readonly ready: PodSet;
}

/** The gates of a spec that have no ready pod. */
export const shutGates = (cluster: Cluster, spec: PodSpec): ShutGate[] =>
  cluster.rulesOf(spec).gates.filter(({ ready }) => ready.total === 0);

/** Why a pod isn't created. */
export interface GateWait {
  readonly webhook: string;
  /** A predicate, like `PodSpec.refusal`. */
  readonly refusal: string;
  /** The webhook gets no pod again, even when all nodes are back. */
  readonly isLockedOut?: true;
}

/** Null unless the pod has yet to pass a webhook that has no ready pod. */
export function gateWaitOf(cluster: Cluster, pod: Pod): GateWait | null {
  const shut = pod.isGated ? shutGates(cluster, pod.spec) : [];
  const locked = shut.find(({ ready }) => hasLostAllPods(cluster, ready, []));
  const first = locked ?? shut.find(({ gate }) => gate.doubt === undefined) ?? shut[0];
  if (first === undefined) return null;
  const { doubt, service, webhook } = first.gate;
  const lack = locked === undefined ? "has no ready pod" : "can't get a pod again";
  const needs = `the webhook ${webhook}, whose Service ${service} ${lack}`;
  const refusal = doubt === undefined ? `needs ${needs}` : `may need ${needs} (${doubt})`;
  return { webhook, refusal, ...(locked !== undefined && { isLockedOut: true }) };
}

/**
 * Whether a Service had pods, and each is gone for good or waits for a webhook of which the same is true.
 *
 * @param waiting - the Services that wait for this one. Meeting one of them again closes a circle.
 */
function hasLostAllPods(cluster: Cluster, ready: PodSet, waiting: readonly PodSet[]): boolean {
  if (waiting.includes(ready)) return true;
  const isLost = (pod: Pod): boolean => {
    if (!isLive(pod) || pod.spec.refusal !== undefined) return true;
    if (pod.isTerminating) return replacingOf(cluster, pod) !== "when-gone";
    const shut = pod.isGated ? shutGates(cluster, pod.spec) : [];
    return shut.some((each) => hasLostAllPods(cluster, each.ready, [...waiting, ready]));
  };
  const pods = cluster.pods.filter(({ spec }) => cluster.rulesOf(spec).memberOf.includes(ready));
  return pods.length > 0 && pods.every(isLost);
}
