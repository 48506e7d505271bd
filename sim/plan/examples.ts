import {
  type Example,
  type ExampleHarm,
  isWithin,
  type Limit,
} from "../../core/operate/plan/index.js";
import type { SampledRollout } from "./course.js";
import type { Digest } from "./digest.js";
import { type ForecastOptions, finite, forecastOf } from "./forecast.js";
import type { RolloutPlan } from "./rollout-plan.js";

/** A future that is worth showing host by host. */
export type Chosen = Pick<Example, "seed" | "harms">;

/** The gravest first. A hang or a missing host leads, because the first example explains the forecast's `never`. */
const KINDS: readonly ExampleHarm["kind"][] = [
  "hang",
  "incomplete",
  "quorum",
  "groups",
  "workloads",
  "limit",
];

/**
 * Chooses futures so that each kind of harm, and each broken limit, occurs in one of them. Without any, it chooses the first future.
 *
 * @param broken - the limits that the forecast does not keep
 */
export function chooseExamples(
  plan: RolloutPlan,
  options: ForecastOptions,
  digests: readonly Digest[],
  broken: readonly Limit[],
): [Chosen, ...Chosen[]] {
  // The other limits have kinds of harm of their own.
  const limits = broken.filter(({ kind }) => kind !== "quorum" && kind !== "outages");
  const futures = digests.map((digest, i): Chosen => {
    const exceeded = limits.filter(
      (limit) => !isWithin(forecastOf(plan, options, [digest], []), limit),
    );
    const harms = exceeded.map((limit): ExampleHarm => ({ kind: "limit", limit }));
    return { seed: options.seed + i, harms: [...harmsIn(plan, digest), ...harms] };
  });
  const wanted = KINDS.flatMap((kind): ((harm: ExampleHarm) => boolean)[] =>
    kind === "limit"
      ? limits.map((limit) => (harm) => harm.kind === "limit" && harm.limit === limit)
      : [(harm) => harm.kind === kind],
  );
  const chosen: Chosen[] = [];
  for (const isWanted of wanted) {
    const shows = ({ harms }: Chosen): boolean => harms.some(isWanted);
    const future = chosen.some(shows) ? undefined : futures.find(shows);
    if (future !== undefined) chosen.push(future);
  }
  const [first = { seed: options.seed, harms: [] }, ...others] = chosen;
  return [first, ...others];
}

function harmsIn({ hosts }: RolloutPlan, digest: Digest): ExampleHarm[] {
  const { groupsDown, interrupted = [], missing, quorumLoss, troubles } = digest;
  const harms: ExampleHarm[] = [];
  const hung = troubles.filter(({ kind }) => kind === "hang").map(({ host }) => host);
  if (hung.length > 0) harms.push({ kind: "hang", names: hung });
  else if (missing > 0) harms.push({ kind: "incomplete", missing });
  if (quorumLoss !== undefined) {
    const names = hosts
      .filter((_, host) => quorumLoss.hosts.includes(host))
      .map(({ name }) => name);
    harms.push({ kind: "quorum", at: quorumLoss.at, names });
  }
  if (groupsDown.length > 0) harms.push({ kind: "groups", names: groupsDown });
  if (interrupted.length > 0) harms.push({ kind: "workloads", names: interrupted });
  return harms;
}

/** Returns the times of each host in one future. */
export function exampleOf({ hosts }: RolloutPlan, future: SampledRollout, chosen: Chosen): Example {
  const list = (times: Float64Array) => Array.from(times, finite);
  return {
    ...chosen,
    names: hosts.map(({ name }) => name),
    zones: hosts.map(({ zone }) => zone),
    granted: list(future.granted),
    installed: list(future.installed),
    drained: list(future.drained),
    down: list(future.down),
    up: list(future.up),
    ...(future.waves && { waves: hosts.map((_, host) => future.waves?.get(host) ?? null) }),
  };
}
