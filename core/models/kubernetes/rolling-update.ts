/**
 * How the controllers replace the pods of a workload whose template has changed. It follows `rolling.go` and `recreate.go` of the
 * controller of Deployments, and `updateStatefulSet`, in Kubernetes 1.34.
 *
 * It differs in two ways. A pod is available as soon as it is ready, whatever `minReadySeconds` says. And if `replicas` changes too,
 * the real controller first scales the old pods.
 */

/** The limits of a rolling update are numbers of pods, or percentages such as `25%`. */
export type Strategy =
  | { readonly kind: "Recreate" }
  | {
      readonly kind: "RollingUpdate";
      readonly maxSurge: number | string;
      readonly maxUnavailable: number | string;
    }
  /** That of a StatefulSet. The pods before `partition` stay. */
  | { readonly kind: "OneByOne"; readonly partition: number; readonly isOrdered: boolean };

/** A pod that is not gone yet. */
export interface RolledPod {
  readonly id: number;
  readonly name: string;
  /** Whether it has the wanted template. */
  readonly isNew: boolean;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
}

/** What a controller does next. Both lists are empty while it waits, and at its end. */
export interface UpdateStep {
  /** The names of new pods. */
  readonly create: readonly string[];
  readonly remove: readonly RolledPod[];
}

const isHealthy = (pod: RolledPod | undefined): boolean =>
  pod?.isReady === true && !pod.isTerminating;
const isActive = ({ isTerminating }: RolledPod): boolean => !isTerminating;

const countOf = (
  limit: number | string,
  replicas: number,
  round: (share: number) => number,
): number =>
  typeof limit === "number" ? limit : round((Number.parseInt(limit, 10) * replicas) / 100);

function stepOfRolling(
  { maxSurge, maxUnavailable }: Extract<Strategy, { kind: "RollingUpdate" }>,
  replicas: number,
  missing: readonly string[],
  active: readonly RolledPod[],
): UpdateStep {
  const surge = countOf(maxSurge, replicas, Math.ceil);
  // Without either, nothing could ever happen.
  const unavailable = countOf(maxUnavailable, replicas, Math.floor) || Number(surge === 0);
  const create = missing.slice(0, Math.max(0, replicas + surge - active.length));
  if (create.length > 0) return { create, remove: [] };
  const old = active.filter(({ isNew }) => !isNew);
  const starting = active.filter(({ isNew, isReady }) => isNew && !isReady);
  const spare = active.length - starting.length - Math.max(0, replicas - unavailable);
  // Old pods that are not ready go first, because they serve nobody.
  const remove = old.toSorted((a, b) => Number(a.isReady) - Number(b.isReady));
  return { create, remove: remove.slice(0, Math.max(0, spare)) };
}

function stepOfSet(
  { partition, isOrdered }: Extract<Strategy, { kind: "OneByOne" }>,
  names: readonly string[],
  pods: readonly RolledPod[],
): UpdateStep {
  const podOf = (name: string): RolledPod | undefined => pods.find((pod) => pod.name === name);
  const create = names.filter((name) => podOf(name) === undefined);
  const awaited = isOrdered ? names.find((name) => !isHealthy(podOf(name))) : undefined;
  if (awaited !== undefined)
    return { create: create.filter((name) => name === awaited), remove: [] };
  const last = names
    .slice(partition)
    .map(podOf)
    .findLast((pod) => !pod?.isNew || !isHealthy(pod));
  return { create, remove: last && !last.isNew && isActive(last) ? [last] : [] };
}

/** @param names - of the pods that the workload wants, one for each replica */
export function updateStep(
  strategy: Strategy,
  names: readonly string[],
  pods: readonly RolledPod[],
): UpdateStep {
  const active = pods.filter(isActive);
  const isReplaced = strategy.kind !== "OneByOne" && names.length > 0;
  const surplus = active.filter(
    ({ name, isNew }) => !names.includes(name) && (isNew || !isReplaced),
  );
  if (surplus.length > 0) return { create: [], remove: surplus };
  if (strategy.kind === "OneByOne") return stepOfSet(strategy, names, pods);
  const missing = names.filter((name) => !active.some((pod) => pod.isNew && pod.name === name));
  if (strategy.kind === "RollingUpdate")
    return stepOfRolling(strategy, names.length, missing, active);
  const old = pods.filter(({ isNew }) => !isNew);
  return { create: old.length === 0 ? missing : [], remove: old.filter(isActive) };
}

/** Whether the workload has only the pods that it wants, and all are ready. */
export function isUpdated(
  strategy: Strategy,
  names: readonly string[],
  pods: readonly RolledPod[],
): boolean {
  const staying = strategy.kind === "OneByOne" ? names.slice(0, strategy.partition) : [];
  const isWanted = (pod: RolledPod): boolean =>
    isHealthy(pod) && names.includes(pod.name) && (pod.isNew || staying.includes(pod.name));
  return pods.length === names.length && pods.every(isWanted);
}
