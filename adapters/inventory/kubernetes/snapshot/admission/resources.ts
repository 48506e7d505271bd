import { Field } from "../../../field.js";
import { START } from "../../../problems.js";
import { readAmounts } from "../../amounts.js";
import { requestsOf } from "../../requests.js";
import { type Json, listOf, mapOf } from "../replacement.js";

/** By resource: CPU in thousandths, the others whole. */
export type Amounts = ReadonlyMap<string, number>;

/** What a container or a whole pod asks for. */
export interface Resources {
  readonly requests: Amounts;
  readonly limits: Amounts;
}

/** Invalid values are skipped, because `readSpec` reports them. */
const lenient = (value: unknown): Field =>
  new Field({ problems: { file: "", refuse: () => {} }, find: START }, value);

/** A limit is also the request, unless there is one. */
export function resourcesOf(container: Json): Resources {
  const field = lenient(container.resources);
  const limits = readAmounts(field.get("limits"));
  return { requests: new Map([...limits, ...readAmounts(field.get("requests"))]), limits };
}

/** Limits add up over containers, sidecars and init containers as requests do. */
export function totalsOf(spec: Json): Resources {
  const asRequests = (each: Json): Json => ({
    ...each,
    resources: { requests: mapOf(each.resources).limits },
  });
  const limited = {
    ...asRequests(spec),
    containers: listOf(spec.containers).map(asRequests),
    initContainers: listOf(spec.initContainers).map(asRequests),
  };
  return { requests: requestsOf(lenient(spec)), limits: requestsOf(lenient(limited)) };
}
