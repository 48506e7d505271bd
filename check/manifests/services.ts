/** Chooses the Services to which the client connects. */

import type { Service } from "../../sim/manifests/index.js";
import {
  labelsOfPod,
  type PodService,
  type PodsSpec,
  selectsPod,
  type WorkloadSpec,
} from "../../sim/scenario/index.js";

/** The pods that a Service selects. */
export const podsBehind = (
  service: PodService,
  workloads: readonly WorkloadSpec[],
): { readonly workload: WorkloadSpec; readonly pod: string }[] =>
  workloads.flatMap((workload) =>
    workload.pods
      .filter((pod) => selectsPod(service, { ...workload, labels: labelsOfPod(workload, pod) }))
      .map((pod) => ({ workload, pod })),
  );

/**
 * How likely users come through a Service, as numbers to compare in order.
 *
 * @param routes - the Ingresses and the routes of gateways, as JSON
 */
function rankOf(
  { spec, isExposed }: Service,
  workloads: readonly WorkloadSpec[],
  routes: string,
): number[] {
  const behind = new Set(podsBehind(spec, workloads).map(({ workload }) => workload));
  const settingsOfOthers = workloads
    .filter((each) => !behind.has(each))
    .map(({ containers, volumes }) => [
      containers.map(({ env, args, command }) => [env, args, command]),
      volumes,
    ]);
  const word = new RegExp(`(?<![\\w-])${spec.name.replaceAll(".", "\\.")}(?![\\w-])`);
  return [
    isExposed || routes.includes(`"${spec.name}"`),
    !spec.publishesNotReady && !("statefulset.kubernetes.io/pod-name" in spec.selector),
    spec.address !== undefined,
    !word.test(JSON.stringify(settingsOfOthers)),
  ].map(Number);
}

/** Whether a program could give a Service pods through the API: by its Endpoints, or by a further label such as `role=primary`. */
export function mayGetPods({ spec }: Service, workloads: readonly WorkloadSpec[]): boolean {
  const wanted = Object.entries(spec.selector);
  const isNear = ({ namespace, labels }: WorkloadSpec): boolean =>
    namespace === spec.namespace &&
    (wanted.length === 0 || wanted.some(([key, value]) => labels[key] === value));
  return spec.ports.length > 0 && workloads.some(isNear);
}

/**
 * The Services that have pods, those in front first. Each list has those of one rank.
 *
 * @param getsPods - whether a Service without pods counts all the same
 */
export function servicesByRank(
  services: readonly Service[],
  workloads: readonly WorkloadSpec[],
  routes: string,
  getsPods: (service: Service) => boolean,
): Service[][] {
  const ranks = new Map<string, Service[]>();
  const hasPods = (each: Service): boolean => podsBehind(each.spec, workloads).length > 0;
  for (const service of services.filter((each) => hasPods(each) || getsPods(each))) {
    const rank = rankOf(service, workloads, routes).join("");
    ranks.set(rank, [...(ranks.get(rank) ?? []), service]);
  }
  return [...ranks].sort(([a], [b]) => (a < b ? 1 : -1)).map(([, each]) => each);
}

/** A headless Service balances nothing, so the client gets the names of its members, if they have any. */
export function serversOf(
  { spec }: Service,
  port: number,
  workloads: readonly WorkloadSpec[],
): PodsSpec["servers"] {
  const { name, namespace } = spec;
  const members = podsBehind(spec, spec.address === undefined ? workloads : [])
    .filter(({ workload }) => workload.kind === "StatefulSet" && workload.subdomain === name)
    .map(({ pod }) => `${pod}.${name}`);
  return (members.length > 0 ? members : [name]).map((host) => ({ host, namespace, port }));
}
