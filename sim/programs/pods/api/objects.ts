/** What all readers of the API's objects ask about them. */
import { type ApiManifest, START } from "../../../scenario/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import type { ApiObject, Condition, Named, OwnerReference, Pod } from "./kinds.js";

export const keyOf = ({ metadata: { namespace = "", name } }: Named): string =>
  `${namespace}/${name}`;

export const pathOfPod = ({ metadata: { namespace, name } }: Pod): string =>
  `/api/v1/namespaces/${namespace}/pods/${name}`;

export function conditionOf({ status }: ApiObject, type: string): Condition | undefined {
  // A custom resource may have anything there.
  const conditions: unknown = status?.conditions;
  return Array.isArray(conditions) ? conditions.find((each) => each?.type === type) : undefined;
}

export const holds = (object: ApiObject, type: string): boolean =>
  conditionOf(object, type)?.status === "True";

export const hasEnded = ({ status }: Pod): boolean => /^(?:Succeeded|Failed)$/.test(status.phase);

export const isDeleted = ({ metadata }: ApiObject): boolean =>
  metadata.deletionTimestamp !== undefined;

/** A terminating pod keeps its condition for a while, but takes no more requests. */
export const isReady = (pod: Pod): boolean => holds(pod, "Ready") && !isDeleted(pod);

export function controllerOf({ metadata }: Named): OwnerReference | undefined {
  const { ownerReferences = [] } = metadata;
  return ownerReferences.find(({ controller }) => controller) ?? ownerReferences[0];
}

/** The key of an object of the manifests, whose reader has seen that it has a name. */
export const keyOfManifest = ({ body }: ApiManifest): string =>
  keyOf({ metadata: Object(body.metadata) });

/** A simulated time as the API writes it, in whole seconds. */
export function timeOf(run: ProgramRun, at: number = run.at): string {
  const ms = Math.floor(((run.simulation.scenario.date ?? START) + at) / 1_000);
  return new Date(ms).toISOString().replace(/\.\d+/, "");
}

type Fields = Readonly<Record<string, unknown>>;

/** The merge patch of RFC 7386 that `kubectl apply` would send: it sets what has changed, and removes what the next version lacks. */
export function patchBetween(before: Fields, after: Fields): Fields {
  const isMap = (value: unknown): value is Fields =>
    typeof value === "object" && value !== null && !Array.isArray(value);
  const patch: Record<string, unknown> = {};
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
