import { readQuantity } from "../../../../../core/models/kubernetes/index.js";
import type { Field } from "../../../field.js";
import { readAmounts } from "../../amounts.js";
import { containersOf, type Json, listOf, mapOf, type PodJson } from "../replacement.js";
import { nameOf } from "../values.js";
import { type Amounts, type Resources, resourcesOf, totalsOf } from "./resources.js";

/** One entry of a LimitRange. */
export interface Limit {
  /** The name of the LimitRange. */
  readonly range: string;
  readonly type: string;
  readonly min: Amounts;
  readonly max: Amounts;
  /** The largest limit for a request, in thousandths of it. */
  readonly ratios: Amounts;
  readonly defaults: Resources;
}

/** Fills in the defaults as the API does, since a manifest doesn't have them yet. */
export function readLimits(object: Field): Limit[] {
  return object
    .get("spec", "limits")
    .items()
    .map((each) => {
      const [min, max] = [readAmounts(each.get("min")), readAmounts(each.get("max"))];
      const limits = new Map([...max, ...readAmounts(each.get("default"))]);
      const requests = new Map([...min, ...limits, ...readAmounts(each.get("defaultRequest"))]);
      const ratios = each
        .get("maxLimitRequestRatio")
        .entries()
        .map(([name, field]) => {
          const ratio = readQuantity(field.text(), "milli");
          if (ratio === null) field.refuse("a number, such as 2", "Correct it.");
          return [name, ratio ?? 0] as const;
        });
      return {
        range: nameOf(object),
        type: each.get("type").text(),
        min,
        max,
        ratios: new Map(ratios),
        defaults: { requests, limits },
      };
    });
}

/**
 * Gives each container today's defaults. They also replace those that the earlier pod got.
 *
 * @param source - says which values the containers set themselves
 */
export function withDefaults(pod: PodJson, source: PodJson, all: readonly Limit[]): PodJson {
  const defaults = all.flatMap((each) => (each.type === "Container" ? each.defaults : []));
  if (defaults.length === 0) return pod;
  const complete = (container: Json): Json => {
    const own = resourcesOf(
      containersOf(source).find(({ name }) => name === container.name) ?? container,
    );
    const resources = mapOf(container.resources);
    const filled = (key: keyof Resources): Json => {
      const added = defaults
        .toReversed()
        .flatMap((each) => [...each[key]])
        .filter(([name]) => !own[key].has(name))
        .map(([name, amount]) => [name, name === "cpu" ? `${amount}m` : `${amount}`]);
      return { ...mapOf(resources[key]), ...Object.fromEntries(added) };
    };
    return {
      ...container,
      resources: { ...resources, requests: filled("requests"), limits: filled("limits") },
    };
  };
  const containers = listOf(pod.spec.containers).map(complete);
  const initContainers = listOf(pod.spec.initContainers).map(complete);
  return { ...pod, spec: { ...pod.spec, containers, initContainers } };
}

/** Why limit ranges refuse a pod that has its defaults, as predicates. */
export function limitBreaches(pod: PodJson, all: readonly Limit[]): string[] {
  return all.flatMap((limit) => {
    const subjects: Resources[] = [];
    if (limit.type === "Container") subjects.push(...containersOf(pod).map(resourcesOf));
    if (limit.type === "Pod") subjects.push(totalsOf({ ...pod.spec, overhead: undefined }));
    return subjects
      .flatMap((each) => breachesOf(each, limit))
      .map((breach) => `breaks the ${breach} in the limit range ${limit.range}`);
  });
}

function breachesOf({ limits, requests }: Resources, limit: Limit): string[] {
  const broken = (
    what: string,
    bounds: Amounts,
    isKept: (bound: number, request: number, most: number | undefined) => boolean,
  ): string[] =>
    [...bounds].flatMap(([name, bound]) =>
      isKept(bound, requests.get(name) ?? 0, limits.get(name)) ? [] : `${what} of ${name}`,
    );
  return [
    ...broken("minimum", limit.min, (min, request, most = min) => Math.min(request, most) >= min),
    ...broken(
      "maximum",
      limit.max,
      (max, request, most) => most !== undefined && Math.max(request, most) <= max,
    ),
    ...broken(
      "limit-to-request ratio",
      limit.ratios,
      (ratio, request, most = 0) => most > 0 && most * 1_000 <= ratio * request,
    ),
    // A default limit below the container's own request makes the pod invalid.
    ...broken(
      "default limit",
      limit.type === "Container" ? limit.defaults.limits : new Map(),
      (_, request, most = request) => request <= most,
    ),
  ];
}
