import { outlookText } from "../../../models/kubernetes/index.js";
import type { Refusal } from "../../../rules/waits/index.js";
import { obstaclesIn, obstaclesText, readyResidents } from "../../rollout/index.js";
import type { LookRequest, NodeEvidence } from "../messages.js";
import type { Drain, ServerState } from "../state.js";
import type { Step } from "../step.js";
import { beginReturn, enter, isBeforeGrant, UNCORDONED } from "./phases.js";

type Asker = Pick<Drain, "host" | "group">;

const nodesAway = ({ drains }: ServerState): string[] =>
  [...(drains?.values() ?? [])].map(({ node }) => node);

const isEmptied = ({ phase }: Drain): boolean => phase === "drained" || phase === "granted";

/** The next request gets a look, so nobody has to act. */
export const NOT_LOOKED = {
  rule: "node-unknown",
  error: "there was no fresh look at it",
} as const satisfies Refusal;

/** The look that `drainProblem` needs; null if it refuses anyway. */
export function lookForDrain(state: ServerState, host: string): LookRequest | null {
  const drain = state.drains?.get(host);
  const away = nodesAway(state);
  // The workloads of an earlier drain need no word here, because that keeps its slot until they are whole.
  if (drain === undefined) return { kind: "look", withPods: true, forecast: { away, moved: [] } };
  return isEmptied(drain)
    ? { kind: "look", withPods: false, forecast: { away, isDrained: true } }
    : null;
}

/**
 * Decides about a host that all other rules let reboot, and begins its drain. Returns null if it may reboot now.
 *
 * @param hold - keeps a drain from beginning. An obstacle on the node comes first, because somebody has to remove that
 */
export function drainProblem(
  step: Step,
  asker: Asker,
  seen: NodeEvidence | null,
  hold: Refusal | null,
): Refusal | null {
  const drain = step.state.drains?.get(asker.host);
  if (drain !== undefined) {
    const { node, group, detail } = drain;
    if (group !== asker.group) return { rule: "node-taken", node };
    if (!isEmptied(drain)) {
      if (!isBeforeGrant(drain)) return { rule: "node-returning", node };
      const isHeld = drain.phase === "draining" && detail !== "";
      return isHeld ? { rule: "drain-waits", node, obstacle: detail } : { rule: "draining", node };
    }
  }
  if (seen === null) return NOT_LOOKED;
  const { node, error } = seen.sight;
  if (error !== "") return { rule: "node-unknown", error };
  if (drain === undefined) return begin(step, asker, seen, hold);
  if (node?.isCordoned) return grant(step, { ...drain, bootId: node.bootId }, seen);
  beginReturn(step, drain, node === null ? "it has left the cluster" : UNCORDONED);
  return { rule: "node-returning", node: drain.node };
}

/** Another member of etcd may have failed during the drain. */
function grant(step: Step, drain: Drain, { sight, away }: NodeEvidence): Refusal | null {
  const { outlook } = sight;
  // Older logs have no outlook at the grant, and must give the same answer when they are verified.
  if (outlook !== undefined && nodesAway(step.state).some((other) => !away.includes(other)))
    return NOT_LOOKED;
  if (!outlook?.isNeeded) {
    enter(step, drain, "granted");
    return null;
  }
  const obstacle = outlookText(outlook);
  beginReturn(step, drain, obstacle);
  return { rule: "node-needed", node: drain.node, obstacle };
}

function begin(
  step: Step,
  asker: Asker,
  { sight, away }: NodeEvidence,
  hold: Refusal | null,
): Refusal {
  // Its kubelet may report another machine ID, and then a grant would reboot a node with all its pods.
  if (sight.node === null) return { rule: "no-node" };
  const { name: node, machineId, bootId, isReady, isCordoned } = sight.node;
  const { outlook } = sight;
  const others = nodesAway(step.state);
  if (others.includes(node)) return { rule: "node-taken", node };
  if (outlook === undefined || others.some((other) => !away.includes(other))) return NOT_LOOKED;
  const obstacles = isReady ? obstaclesIn(sight) : ["it is not ready"];
  if (obstacles.length > 0)
    return { rule: "cordon-waits", node, obstacle: obstaclesText(obstacles) };
  if (hold !== null) return hold;
  const doubt = outlook.verdict === "drains" ? "" : outlookText(outlook);
  const drain = {
    ...asker,
    node,
    machineId,
    bootId,
    ownsCordon: !isCordoned,
    ...(outlook.moves && { moved: outlook.moves }),
  };
  const residents = readyResidents(sight.residents);
  enter(step, residents.length > 0 ? { ...drain, residents } : drain, "cordoning", doubt);
  return { rule: "draining", node };
}
