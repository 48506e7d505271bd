/** How the driver asks about the node of a host, and waits for it. */
import { type Micros, SECOND } from "../../kernel/index.js";
import type { Subject } from "./change.js";
import { obstaclesText } from "./drain-order.js";
import type { NodeLook, NodeRequest } from "./events.js";
import { type Context, wait } from "./state.js";
import type { Tracked } from "./tracked.js";

/** The pause of `kubectl drain` after a refusal. */
export const ASK_AGAIN: Micros = 5 * SECOND;

const NO_NODE: NodeLook = { node: null, error: "", pods: [] };

export function ask({ host, status, out }: Subject, request: NodeRequest): void {
  const { machineId, bootId } = status;
  host.pending = "node";
  out.effects.push({ kind: "node", host: host.name, machineId, bootId, request });
}

export function tell({ out }: Context, host: Tracked, node: string, step: string, pod = ""): void {
  out.facts.push({ kind: "rollout.node", host: host.name, node, step, pod });
}

/** Only the trial of a boot waits for them. The way back must not depend on pods that the release has broken. */
export const expectedResidents = ({ note }: Tracked): readonly string[] | undefined =>
  note?.phase === "rebooting" ? note.residents : undefined;

/** Returns a fresh look at the host's node, or null while that is awaited. */
export function lookOf(subject: Subject, withPods: boolean): NodeLook | null {
  const { node } = subject.host;
  if (node === undefined) return NO_NODE;
  if (node.sight !== null && (node.withPods || !withPods)) return node.sight;
  node.sight = null;
  node.withPods = withPods;
  const expected = expectedResidents(subject.host);
  ask(subject, { kind: "look", withPods, ...(expected && { expected }) });
  return null;
}

/** As `lookOf`, but it also waits while the API doesn't answer. */
export function answerOf(subject: Subject, withPods = false): NodeLook | null {
  const sight = lookOf(subject, withPods);
  if (sight === null || sight.error === "") return sight;
  wait(subject, subject.host, "node", sight.error, ASK_AGAIN);
  return null;
}

export function isTimedOut({ state, now }: Context, since: Micros): boolean {
  return now - since >= (state.config.drain?.timeout ?? Infinity);
}

export function held(
  context: Context,
  host: Tracked,
  obstacles: readonly string[],
  delay?: Micros,
): void {
  const obstacle = obstaclesText(obstacles);
  if (host.node?.drain) host.node.drain.obstacle = obstacle;
  host.update.stuckSince = null;
  wait(context, host, "drain", obstacle, delay);
}
