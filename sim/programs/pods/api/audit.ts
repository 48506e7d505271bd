/** Reads the API's audit log, for the requests of pods that were forbidden, and for those on which a controller would have to act. */
import { listNames } from "../../../../core/view/index.js";
import type { WorkloadSpec } from "../../../scenario/index.js";
import { userOf } from "./keys.js";

/** A request of a pod that matters. */
export interface Noted {
  readonly kind: "forbidden" | "needs-controller";
  /** The workloads that have its account. */
  readonly workloads: readonly WorkloadSpec[];
  /** Such as `update leases/web in default`. */
  readonly request: string;
}

const READING = /^(?:get|list|watch)$/;
/** Our controllers, scheduler and kubelets follow the manifests, and would not see such a change. */
const OF_CONTROLLERS =
  /^(?:deployments|statefulsets|daemonsets|replicasets|replicationcontrollers|jobs|cronjobs|poddisruptionbudgets|persistentvolumeclaims|persistentvolumes|nodes|endpointslices)$/;
/** A GET of these runs or reaches something in a pod, and a real kubelet would answer it. */
const OF_KUBELETS = /^(?:exec|attach|portforward|proxy|log)$/;

function needsController(verb: string, resource: string, part: string, status: number): boolean {
  if (OF_KUBELETS.test(part)) return true;
  if (READING.test(verb) || status >= 300) return false;
  // The labels of a pod are followed.
  if (resource === "pods") return part !== "" || !/^(?:patch|update)$/.test(verb);
  return OF_CONTROLLERS.test(resource);
}

/** Undefined for any other line. */
export function noteOf(line: string, all: readonly WorkloadSpec[]): Noted | undefined {
  // A long line is cut off, so it is not parsed whole. These keys come early.
  const field = (pattern: RegExp): string => pattern.exec(line)?.[1] ?? "";
  const status = Number(field(/"responseStatus":\{.*?"code":(\d+)/));
  const [verb, user] = [field(/"verb":"(\w+)"/), field(/"username":"([^"]+)"/)];
  const target = JSON.parse(field(/"objectRef":(\{[^{}]*\})/) || "{}");
  const { resource = field(/"requestURI":"([^"?]*)/), subresource = "", name, namespace } = target;
  const isForbidden = status === 403;
  if (!isForbidden && !needsController(verb, resource, subresource, status)) return undefined;
  const path = [resource, name, subresource].filter(Boolean).join("/");
  return {
    kind: isForbidden ? "forbidden" : "needs-controller",
    workloads: all.filter((workload) => userOf(workload) === user),
    request: `${verb} ${path}${namespace ? ` in ${namespace}` : ""}`,
  };
}

export function sentenceOf({ kind, workloads, request }: Noted): string {
  const names = workloads.map(({ name }) => name);
  const who = names.join(" or ");
  if (kind === "forbidden")
    return `the API forbade ${who} to ${request}, because no role of the account ${workloads[0]?.serviceAccount ?? "default"} allows that`;
  return `${who} asked the API to ${request}, and Orrery's controllers and kubelets do not follow the API; leave ${listNames(names)} out with --without`;
}
