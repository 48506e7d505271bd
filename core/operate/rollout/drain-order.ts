/** The order of a drain, for the driver and for the update service. Each of them keeps its own notes and deadlines. */
import { MINUTE, type Micros } from "../../kernel/index.js";
import { forbidsCordon, outlookText } from "../../models/kubernetes/index.js";
import type { NodeLook, NodePod } from "./events.js";

/** A message names so many pods. */
const NAMED = 3;

/** `left` has the uids of the pods that the drain still waits for. */
type DrainStep =
  | { readonly kind: "drained" }
  | { readonly kind: "cordon" }
  | { readonly kind: "barred"; readonly obstacles: readonly string[] }
  | { readonly kind: "evict"; readonly left: string[]; readonly pods: readonly NodePod[] }
  | { readonly kind: "wait"; readonly left: string[]; readonly obstacles: readonly string[] };

const barredAmong = (pods: readonly NodePod[]): string[] =>
  pods.flatMap(({ obstacle, isTerminating }) => (obstacle === "" || isTerminating ? [] : obstacle));

/**
 * What follows a look with pods.
 *
 * @param awaited - `left` of the step before; null until a look has shown the cordon
 */
export function nextInDrain(sight: NodeLook, awaited: readonly string[] | null): DrainStep {
  // Like kubectl, it ignores pods that come later: those that tolerate the cordon would return for ever.
  const pods = sight.pods.filter(({ uid }) => awaited?.includes(uid) ?? true);
  const barred = barredAmong(pods);
  if (barred.length > 0) return { kind: "barred", obstacles: barred };
  if (!sight.node?.isCordoned) return { kind: "cordon" };
  if (pods.length === 0) return { kind: "drained" };
  const left = pods.map(({ uid }) => uid);
  const staying = pods.filter(({ isTerminating }) => !isTerminating);
  if (staying.length > 0) return { kind: "evict", left, pods: staying };
  return { kind: "wait", left, obstacles: pods.map(({ name }) => `${name} is still terminating`) };
}

/** Kubernetes waits six minutes for the volume of a node that has gone down without unmounting it. A stuck one needs the reboot. */
const VOLUMES_WAIT: Micros = 2 * MINUTE;

/** Why a node whose pods have left must not reboot yet, as a clause; null if it may. It notes when the wait began. */
export function awaitedVolumes(
  drain: { emptiedAt?: Micros },
  { volumes }: NodeLook,
  now: Micros,
): string | null {
  if (volumes === undefined) return null;
  drain.emptiedAt ??= now;
  const clauses = volumes.map((name) => `the volume ${name} is still in use`);
  return now - drain.emptiedAt < VOLUMES_WAIT ? obstaclesText(clauses, "volumes") : null;
}

/** Why a look with a forecast forbids the cordon, in clauses. */
export function obstaclesIn({ pods, outlook }: NodeLook): string[] {
  const barred = barredAmong(pods);
  if (barred.length > 0) return barred;
  return outlook !== undefined && forbidsCordon(outlook) ? [outlookText(outlook)] : [];
}

/** Names the first obstacles, and counts the others. */
export function obstaclesText(obstacles: readonly string[], things = "pods"): string {
  const more = obstacles.length > NAMED ? [`and ${obstacles.length - NAMED} more ${things}`] : [];
  return [...obstacles.slice(0, NAMED), ...more].join("; ");
}
