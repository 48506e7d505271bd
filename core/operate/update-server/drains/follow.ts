import { MINUTE, type Micros, SECOND } from "../../../kernel/index.js";
import {
  awaitedVolumes,
  lostResidents,
  lostResidentsText,
  type NodeLook,
  type NodeRequest,
  nextInDrain,
  obstaclesText,
} from "../../rollout/index.js";
import type { NodeStatus } from "../../status/index.js";
import type { LookRequest, Question } from "../messages.js";
import type { Drain } from "../state.js";
import type { Step } from "../step.js";
import { enter, isBeforeGrant, UNCORDONED } from "./phases.js";

/** A forecast allows a cordon for so long. */
const FORECAST_HOLDS: Micros = MINUTE;

/** So long after its forecast, a cordon may still arrive whose reply was lost, or whose process was killed. */
const CORDON_ARRIVES: Micros = FORECAST_HOLDS + MINUTE;

/** Zincati asks about every five minutes. */
const ABANDONED_AFTER: Micros = 20 * MINUTE;

/** After a reboot, the API shows the last boot as ready until Kubernetes misses its kubelet, which takes a minute by default. */
export const STALE_READINESS: Micros = 5 * MINUTE;

/** A count lists all pods of the cluster. */
const COUNT_AGAIN: Micros = 15 * SECOND;

/** The look with which the next round of a drain begins; null while it only waits for its host. */
export function dueLook({ phase, residents }: Drain): LookRequest | null {
  if (phase === "granted") return null;
  if (phase === "returning" && residents !== undefined)
    return { kind: "look", withPods: true, expected: residents };
  return { kind: "look", withPods: phase === "cordoning" || phase === "draining" };
}

/**
 * Takes a reply of Kubernetes, and returns the next request. Null ends the round.
 *
 * @param stop - why the host must not reboot into its release; null if it may
 */
export function followDrain(
  step: Step,
  { host, reply, timeout, readyTimeout = Infinity }: Question<"node">,
  stop: string | null,
): NodeRequest | null {
  const drain = step.state.drains?.get(host);
  if (drain === undefined || drain.phase === "granted" || step.decided !== undefined) return null;
  if (reply.kind === "node-changed") {
    const obstacles = reply.error === "" ? reply.refusals : [reply.error];
    if (drain.phase === "draining") enter(step, drain, "draining", obstaclesText(obstacles));
    return obstacles.length > 0 || reply.request === "evict" ? null : dueLook(drain);
  }
  const { sight } = reply;
  if (sight.error !== "") return null;
  if (sight.node === null) {
    enter(step, drain, "over", "it has left the cluster");
    return null;
  }
  if (drain.phase === "returning") return awaitReturn(step, drain, sight.node, sight, readyTimeout);
  if (!isBeforeGrant(drain)) return giveBack(step, drain, sight.node);
  const why = stop ?? reasonToCancel(step, drain, sight.node, timeout);
  if (why === null) return drain.phase === "drained" ? null : empty(step, drain, sight);
  enter(step, drain, "cancelled", why);
  return giveBack(step, drain, sight.node);
}

function reasonToCancel(
  { now }: Step,
  { phase, since, askedAt, detail, ownsCordon, emptiedAt }: Drain,
  { isCordoned }: NodeStatus,
  timeout: Micros,
): string | null {
  if (now - askedAt > ABANDONED_AFTER) return "its host has stopped asking for a reboot";
  if (phase === "draining" && detail !== "" && emptiedAt === undefined && now - since >= timeout)
    return `it timed out: ${detail}`;
  if (isCordoned) return null;
  if (phase !== "cordoning" || !ownsCordon) return UNCORDONED;
  return now - since > FORECAST_HOLDS
    ? "it was not cordoned within a minute of its forecast"
    : null;
}

function empty(step: Step, drain: Drain, sight: NodeLook): NodeRequest | null {
  const { node, phase } = drain;
  const next = nextInDrain(sight, drain.pods);
  if (next.kind === "cordon") return { kind: "cordon", node };
  if (next.kind === "barred") {
    enter(step, drain, "cancelled", obstaclesText(next.obstacles));
    return null;
  }
  drain.pods = next.kind === "drained" ? [] : next.left;
  const volumes = next.kind === "drained" ? awaitedVolumes(drain, sight, step.now) : null;
  if (phase === "cordoning") enter(step, drain, "draining");
  if (next.kind === "evict") return { kind: "evict", node, pods: next.pods };
  if (next.kind === "wait") enter(step, drain, "draining", obstaclesText(next.obstacles));
  else if (volumes !== null) enter(step, drain, "draining", volumes);
  else enter(step, drain, "drained");
  return null;
}

/** A node is back when it is ready in its new boot, and its residents are too. */
function awaitReturn(
  step: Step,
  drain: Drain,
  node: NodeStatus,
  { residents, short }: NodeLook,
  readyTimeout: Micros,
): NodeRequest | null {
  const lost = lostResidents(drain.residents, residents);
  const waited = step.now - drain.since;
  const isReady = node.isReady && (node.bootId !== drain.bootId || waited >= STALE_READINESS);
  if (isReady && lost.length === 0) {
    if (drain.residents === undefined || drain.seemsBack)
      return awaitWorkloads(step, drain, node, short);
    // A kubelet reports its new boot before its pods, so one look may show those of the last boot.
    drain.seemsBack = true;
    return null;
  }
  delete drain.seemsBack;
  if (!isReady) {
    enter(step, drain, "returning");
    return null;
  }
  // Once our cordon is lifted, the next one is that of an operator who repairs the node.
  const ownsCordon = drain.ownsCordon && node.isCordoned;
  enter(step, { ...drain, ownsCordon }, "returning", lostResidentsText(lost, "the reboot"));
  // A resident may wait for an evicted pod that has no other place. The slot stays taken.
  return ownsCordon && waited >= readyTimeout ? { kind: "uncordon", node: node.name } : null;
}

/** The cordon ends first, because a moved pod may fit nowhere else. */
function awaitWorkloads(
  step: Step,
  drain: Drain,
  node: NodeStatus,
  short: NodeLook["short"],
): NodeRequest | null {
  const { moved, countedAt = -Infinity } = drain;
  if (moved === undefined || short?.length === 0 || (drain.ownsCordon && node.isCordoned))
    return giveBack(step, drain, node);
  if (short === undefined) {
    const look = step.now - countedAt >= COUNT_AGAIN ? dueLook(drain) : null;
    return look && { ...look, moved };
  }
  drain.countedAt = step.now;
  enter(step, { ...drain, ownsCordon: false }, "returning", obstaclesText(short, "workloads"));
  return null;
}

function giveBack(step: Step, drain: Drain, node: NodeStatus): NodeRequest | null {
  const { ownsCordon, clearedAt = -Infinity } = drain;
  if (ownsCordon && node.isCordoned) return { kind: "uncordon", node: node.name };
  if (step.now - clearedAt > CORDON_ARRIVES)
    enter(step, drain, "over", node.isCordoned ? "it stays cordoned, as it was before" : "");
  return null;
}
