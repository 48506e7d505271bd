/** Reads the API's audit log, which has each request of a pod. */
import type { WorkloadSpec } from "../../../scenario/index.js";

export interface Request {
  /** Of the pod that has sent it. */
  readonly address: string;
  readonly verb: string;
  readonly resource: string;
  /** Such as `status` or `exec`; "" for the object itself. */
  readonly part: string;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
  readonly status: number;
}

/** These run or reach something in a pod or on a node, and a real kubelet would answer them. */
const OF_KUBELETS = /^(?:pods\/(?:exec|attach|portforward|log|ephemeralcontainers)|nodes\/proxy)$/;

export function requestIn(line: string): Request {
  // A long line is cut off, so it is not parsed whole. These keys come early.
  const field = (pattern: RegExp): string => pattern.exec(line)?.[1] ?? "";
  const target = JSON.parse(field(/"objectRef":(\{[^{}]*\})/) || "{}");
  const { resource = field(/"requestURI":"([^"?]*)/), subresource = "", name, namespace } = target;
  return {
    address: field(/"sourceIPs":\["([^"]+)"/),
    verb: field(/"verb":"(\w+)"/),
    resource,
    part: subresource,
    name,
    namespace,
    status: Number(field(/"responseStatus":\{.*?"code":(\d+)/)),
  };
}

/** Undefined unless the request was forbidden, or needs a real kubelet. @param workload - that of its pod */
export function sentenceOf(
  { verb, resource, part, name, namespace, status }: Request,
  workload: Pick<WorkloadSpec, "name" | "serviceAccount">,
): string | undefined {
  const path = [resource, name, part].filter(Boolean).join("/");
  const request = `${verb} ${path}${namespace ? ` in ${namespace}` : ""}`;
  if (status === 403)
    return `the API forbade ${workload.name} to ${request}, because no role of the account ${workload.serviceAccount ?? "default"} allows that`;
  if (!OF_KUBELETS.test(`${resource}/${part}`)) return undefined;
  return `${workload.name} asked the API to ${request}, and Orrery's kubelets do not serve ${part}. Turn off the feature that needs it`;
}
