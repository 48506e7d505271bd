import type { NodeReply, NodeRequest } from "../events.js";
import type { Resident } from "../residents.js";

/** The pods of the DaemonSets `logs` and `network` on a node. */
export const agentsOn = (node: string, broken: readonly string[] = []): Resident[] =>
  ["logs", "network"].map((name) => ({
    name,
    pod: `${name}-${node}`,
    isReady: !broken.includes(name),
  }));

/** Adds residents to a reply of the model of Kubernetes, in which no boot breaks a pod. */
export function withResidents(
  request: NodeRequest,
  reply: NodeReply,
  residents: readonly Resident[] | undefined,
): NodeReply {
  const isAsked = request.kind === "look" && request.withPods;
  if (!isAsked || reply.kind !== "node-looked" || residents === undefined) return reply;
  return { ...reply, sight: { ...reply.sight, residents } };
}
