import { readInventory } from "../../../adapters/inventory/index.js";
import { HOUR, MINUTE } from "../../../core/kernel/index.js";
import { CONTROLLERS } from "../../../core/models/drain-controller/index.js";
import {
  drainForecast,
  KUBECTL_DRAIN,
  type NodeDrain,
  withRemedies,
} from "../../../core/models/kubernetes/index.js";
import type { RolloutForecast } from "../../../core/operate/plan/index.js";
import { forecastRollout, planRollout } from "../../../sim/plan/index.js";
import { parsePolicyFile } from "../../../sim/scenario/index.js";
import { snapshotOf } from "../../conformance/kubernetes.js";
import type { Item } from "./api.js";

/** The first drain that doesn't end. */
export interface Hang {
  readonly node: string;
  /** For each pod that stays, the names that a plan can give it: its own, or those of the pods that it may replace. */
  readonly pods: readonly (readonly string[])[];
}

/** What `orrery plan rollout` says about reboots of one node after another, with time to come to rest in between. */
export function predict(items: readonly Item[]): Promise<RolloutForecast> {
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  const inventory = readInventory(list, { file: "objects" });
  const policy = parsePolicyFile("reboot: { strategy: rolling }", "policy");
  if (!inventory.ok || !policy.ok) throw new Error(JSON.stringify([inventory, policy]));
  const planned = planRollout({
    inventory: inventory.value,
    policy: policy.value,
    version: "",
    staged: true,
    start: 0,
    times: {},
    controller: { ...CONTROLLERS.rolling, releaseDelay: 30 * MINUTE },
  });
  const questions = { foundAfter: HOUR, failures: null, limits: [] };
  return forecastRollout(planned, { policy: "rolling", futures: 200, seed: 1, ...questions }, 1);
}

/** What `orrery plan drain` says about a node. */
export function predictDrain(items: readonly Item[], node: string): NodeDrain {
  const snapshot = snapshotOf(items);
  const index = snapshot.nodes.findIndex(({ name }) => name === node);
  const forecast = withRemedies(drainForecast(snapshot, [[index]], KUBECTL_DRAIN), snapshot);
  return forecast.drains[0] as NodeDrain;
}

const areExcused = (reasons: readonly string[], excuses: readonly RegExp[]): boolean =>
  reasons.every((reason) => [/^and \d+ more/, ...excuses].some((each) => each.test(reason)));

/** As `judge`, for one drain. */
export function judgeDrain(
  { doubts, verdict }: Pick<NodeDrain, "doubts" | "verdict">,
  hasEnded: boolean,
  excuses: readonly RegExp[],
): string | null {
  if (verdict === "depends" || (verdict === "unknown" && areExcused(doubts, excuses))) {
    return `${verdict}, and ${hasEnded ? "ended" : "hung"}`;
  }
  return verdict === (hasEnded ? "drains" : "blocked") ? verdict : null;
}

/**
 * Says what was predicted and what happened. Returns null if the plan was wrong.
 *
 * @param excuses - the reasons for which it may say "unknown"
 */
export function judge(
  { hangs, unknown, verdict }: Pick<RolloutForecast, "hangs" | "unknown" | "verdict">,
  real: Hang | null,
  excuses: readonly RegExp[],
): string | null {
  if (!areExcused(unknown, excuses)) return null;
  if (real === null) {
    if (verdict === "hangs" || verdict === "incomplete") return null;
    return verdict === "done" ? "done" : `${verdict}, and ended`;
  }
  const named = hangs.find(({ host }) => host === real.node)?.pods.map(({ pod }) => pod) ?? [];
  const isNamed = real.pods.every((names) => names.some((name) => named.includes(name)));
  if (verdict === "unknown") return `unknown, and hung on ${isNamed ? "named" : "other"} pods`;
  if (!isNamed) {
    const isWarnedOf = (name: string): boolean =>
      named.includes(name) ||
      unknown.some((why) => why.startsWith(`${name}: `) || why.includes(` if ${name} `));
    const isRight = verdict === "hangs" && real.pods.every((names) => names.some(isWarnedOf));
    return isRight ? "hangs, also on pods named as held or doubted" : null;
  }
  if (verdict !== "hangs") return `${verdict}, and hung on named pods`;
  const isExact = hangs.length === 1 && named.length === real.pods.length;
  return isExact ? "hangs on just these pods" : "hangs on some of the named pods";
}
