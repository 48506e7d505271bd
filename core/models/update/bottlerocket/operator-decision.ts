import { MINUTE, type Micros } from "../../../kernel/index.js";
import type { Node, OperatorState } from "./operator-state.js";

/** After failures a node waits for 2, 4, 8 … minutes, at most a day. */
const BACKOFF_MINUTES_MAX = 24 * 60;

/** Whether a node's update may begin. */
export type BeginDecision =
  | { readonly allowed: true }
  | {
      readonly allowed: false;
      /** `others`: as many nodes as allowed are being updated. */
      readonly rule: "up-to-date" | "updating" | "others" | "backoff";
      /** On the operator's clock; null if it depends on other hosts or an operator. */
      readonly earliest: Micros | null;
    };

/**
 * Returns the first time at which a node that has failed may try again. Only whole minutes count.
 */
export function retryAt({ failures, failedAt }: Node): Micros {
  return failedAt + (Math.min(2 ** failures, BACKOFF_MINUTES_MAX) + 1) * MINUTE;
}

/** Whether a node is being updated. One that never returns from its reboot stays so. */
export function isUpdating({ step, goal }: Node): boolean {
  return step !== "idle" || goal !== "idle";
}

/** Decides whether a node's update may begin, as brupop does. */
export function mayBegin(state: OperatorState, node: Node, now: Micros): BeginDecision {
  const deny = (
    rule: Extract<BeginDecision, { allowed: false }>["rule"],
    earliest: Micros | null = null,
  ): BeginDecision => ({ allowed: false, rule, earliest });
  if (isUpdating(node)) return deny("updating");
  if (node.target === node.version) return deny("up-to-date");
  if (node.failures > 0 && now < retryAt(node)) return deny("backoff", retryAt(node));
  const updating = [...state.nodes.values()].filter(isUpdating).length;
  return updating < state.config.maxConcurrent ? { allowed: true } : deny("others");
}

/** Returns the node to update next: those that failed least come first. */
export function nextNode(state: OperatorState, now: Micros): Node | null {
  const [next] = [...state.nodes.values()]
    .filter((node) => mayBegin(state, node, now).allowed)
    .sort((a, b) => a.failures - b.failures || (a.name < b.name ? -1 : 1));
  return next ?? null;
}
