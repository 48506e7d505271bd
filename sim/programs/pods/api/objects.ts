/** What all readers of the API's objects ask about them. */
import { START } from "../../../scenario/index.js";
import type { ProgramRun } from "../../runtime/index.js";

// biome-ignore lint/suspicious/noExplicitAny: the API's objects are JSON, which the server has validated
export type ApiObject = any;

export const keyOf = ({ metadata: { namespace = "", name } }: ApiObject): string =>
  `${namespace}/${name}`;

export const pathOfPod = ({ metadata: { namespace, name } }: ApiObject): string =>
  `/api/v1/namespaces/${namespace}/pods/${name}`;

export function conditionOf(object: ApiObject, type: string): ApiObject {
  const conditions = object?.status?.conditions;
  return Array.isArray(conditions) ? conditions.find((each) => each?.type === type) : undefined;
}

export const holds = (object: ApiObject, type: string): boolean =>
  conditionOf(object, type)?.status === "True";

export const hasEnded = (pod: ApiObject): boolean =>
  /^(?:Succeeded|Failed)$/.test(pod.status?.phase);

export const isDeleted = ({ metadata }: ApiObject): boolean =>
  metadata.deletionTimestamp !== undefined;

export const controllerOf = ({ metadata: { ownerReferences = [] } }: ApiObject): ApiObject =>
  ownerReferences.find(({ controller }: ApiObject) => controller) ?? ownerReferences[0];

/** A simulated time as the API writes it, in whole seconds. */
export function timeOf(run: ProgramRun, at: number = run.at): string {
  const ms = Math.floor(((run.simulation.scenario.date ?? START) + at) / 1_000);
  return new Date(ms).toISOString().replace(/\.\d+/, "");
}

/** The merge patch of RFC 7386 that `kubectl apply` would send: it sets what has changed, and removes what the next version lacks. */
export function patchBetween(before: ApiObject, after: ApiObject): ApiObject {
  const isMap = (value: unknown): boolean =>
    typeof value === "object" && value !== null && !Array.isArray(value);
  const patch: ApiObject = {};
  for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
    const [old, next] = [before[key], after[key]];
    if (JSON.stringify(old) === JSON.stringify(next)) continue;
    // A map may also have the keys of others, such as the annotations of a controller.
    patch[key] =
      isMap(old) && (next === undefined || isMap(next))
        ? patchBetween(old, next ?? {})
        : (next ?? null);
  }
  return patch;
}
