import type { Field } from "../field.js";
import type { Sizes } from "../rows.js";
import { readAmounts } from "./amounts.js";

/**
 * What a pod requests, as Kubernetes computes it: the larger of what all containers need together and what the start needs, plus
 * the overhead of its runtime. Init containers run one after the other, beside the sidecars that started before them.
 * With the pod's `status`, a resize under way counts.
 */
export function requestsOf(spec: Field, status?: Field): Sizes {
  const statuses = ["containerStatuses", "initContainerStatuses"].flatMap(
    (key) => status?.get(key).items() ?? [],
  );
  const requestsIn = (container: Field): Map<string, number> => {
    const name = container.get("name").text();
    const own = statuses.find((each) => each.get("name").text() === name);
    return resized(ownRequests(container), own, status);
  };
  const sidecars = new Map<string, number>();
  const start = new Map<string, number>();
  for (const container of spec.get("initContainers").items()) {
    const own = requestsIn(container);
    const isSidecar = container.get("restartPolicy").text() === "Always";
    if (isSidecar) add(sidecars, own);
    else add(own, sidecars);
    raise(start, isSidecar ? sidecars : own);
  }
  const total = new Map(sidecars);
  for (const container of spec.get("containers").items()) add(total, requestsIn(container));
  raise(total, start);
  // Requests of the whole pod replace those of its containers. Its limits stand in only where these request nothing.
  const requested = spec.get("resources", "requests");
  // The status has amounts for the whole pod even if only its containers have requests.
  const whole = resized(ownRequests(spec), requested.isMissing ? undefined : status, status);
  for (const [name, amount] of whole) {
    if (!total.has(name) || !requested.get(name).isMissing) total.set(name, amount);
  }
  add(total, readAmounts(spec.get("overhead")));
  return total.set("pods", 1);
}

/** A container without a request gets that of its limit. */
function ownRequests(container: Field): Map<string, number> {
  const resources = container.get("resources");
  const requests = readAmounts(resources.get("requests"));
  for (const [name, amount] of readAmounts(resources.get("limits"))) {
    if (!requests.has(name)) requests.set(name, amount);
  }
  return requests;
}

/**
 * During a resize, a container or a whole pod takes the most of what it wants, was granted and has, unless the node can never grant
 * it. Follows `PodRequests` in k8s.io/component-helpers 0.37.
 *
 * @param own - the status of that container, or of the pod
 */
function resized(
  wanted: Map<string, number>,
  own: Field | undefined,
  status: Field | undefined,
): Map<string, number> {
  if (status === undefined || own === undefined || own.get("resources").isMissing) return wanted;
  const isInfeasible = status
    .get("conditions")
    .items()
    .some(
      (each) =>
        each.get("type").text() === "PodResizePending" &&
        each.get("reason").text() === "Infeasible",
    );
  const held = isInfeasible ? new Map<string, number>() : wanted;
  raise(held, readAmounts(own.get("resources", "requests")));
  raise(held, readAmounts(own.get("allocatedResources")));
  return held;
}

function add(to: Map<string, number>, amounts: Sizes): void {
  for (const [name, amount] of amounts) to.set(name, (to.get(name) ?? 0) + amount);
}

function raise(to: Map<string, number>, amounts: Sizes): void {
  for (const [name, amount] of amounts) to.set(name, Math.max(to.get(name) ?? 0, amount));
}
