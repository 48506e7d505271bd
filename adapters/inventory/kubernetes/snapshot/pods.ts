import type { Micros } from "../../../../core/kernel/index.js";
import {
  type Pod,
  type Quantities,
  START_MS_MAX,
} from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { fullName } from "../names.js";
import { requestsOf } from "../requests.js";
import { readStartTime } from "./start-time.js";
import { type Controller, conditionOf, controllerOf } from "./values.js";

/** A pod before its node, owner and spec have numbers. */
export interface PodDraft
  extends Pick<Pod, "name" | "phase" | "isReady" | "isFailing" | "isTerminating"> {
  /** "" without one. */
  readonly node: string;
  readonly owner: Controller | null;
  /** Whether the scheduler has tried it, and found no place. */
  readonly isUnschedulable: boolean;
  /** Since when its status says `Pending`: a time, or "" without one. Null for any other status. */
  readonly pendingSince: string | null;
  /** When it began to start. Absent or "" if it is not starting, or has no time. */
  readonly startingSince?: string;
  /** How long it took to get ready. Absent or null if its status doesn't show that. */
  readonly startTime?: Micros | null;
  /** Whether it asks Karpenter to keep its node. */
  readonly isUndisruptable?: boolean;
  /** Its `deletionTimestamp`, or "". */
  readonly deadline: string;
  /** What it takes during a resize; otherwise null. */
  readonly held: Quantities | null;
}

/** Whether Karpenter leaves this pod's node, or this node, alone. Newer versions also take a duration, which ends. */
export const isUndisruptable = (object: Field): boolean =>
  object.get("metadata", "annotations", "karpenter.sh/do-not-disrupt").text() === "true";

/** Reasons for which a container waits, and that don't end by themselves. */
const FAILING = /BackOff|Err|Invalid/;

/** After more restarts, the next one is no new start. Otherwise a pod that keeps crashing would be starting for ever. */
const RESTARTS_MAX = 2;

/** A pod on a node without any status was written by hand, and counts as running. */
export function readPod(object: Field, requests: Quantities): PodDraft {
  const status = object.get("status");
  const node = object.get("spec", "nodeName").text();
  const phase = phaseOf(status.get("phase").text(), node);
  const ready = conditionOf(object, "Ready");
  const isReady = phase === "Running" && (ready?.get("status").text() ?? "True") === "True";
  const containers = ["containerStatuses", "initContainerStatuses"].flatMap((key) =>
    status.get(key).items(),
  );
  const isStuck = containers.some((each) =>
    FAILING.test(each.get("state", "waiting", "reason").text()),
  );
  const deadline = object.get("metadata", "deletionTimestamp").text();
  const created = object.get("metadata", "creationTimestamp").text();
  const isFlapping = containers.some(
    (each) => Number(each.get("restartCount").value) > RESTARTS_MAX,
  );
  const since =
    ready?.get("lastTransitionTime").text() ||
    status.get("startTime").text() ||
    conditionOf(object, "PodScheduled")?.get("lastTransitionTime").text() ||
    created;
  const isMirror = !object.get("metadata", "annotations", "kubernetes.io/config.mirror").isMissing;
  const held = containers.length === 0 ? [] : [...requestsOf(object.get("spec"), status)];
  return {
    name: fullName(object),
    node,
    owner: isMirror ? { kind: "Node", name: node } : controllerOf(object),
    phase,
    isReady,
    isFailing: !isReady && (phase === "Running" || isStuck),
    isUnschedulable:
      node === "" &&
      phase === "Pending" &&
      conditionOf(object, "PodScheduled")?.get("reason").text() === "Unschedulable",
    pendingSince: status.get("phase").text() === "Pending" ? since : null,
    ...(!isReady && !isStuck && { startingSince: isFlapping ? created : since }),
    startTime: isReady ? readStartTime(object, containers) : null,
    isTerminating: deadline !== "",
    isUndisruptable: isUndisruptable(object),
    deadline,
    held: held.some(([name, amount]) => amount !== requests[name])
      ? Object.fromEntries(held)
      : null,
  };
}

/** Whether a pod has been on its node for too long to be just starting. A failed mount shows only as `ContainerCreating`. */
export const isStartOverdue = ({ node, pendingSince }: PodDraft, nowMs: number): boolean =>
  node !== "" && pendingSince !== null && Date.parse(pendingSince) + START_MS_MAX < nowMs;

function phaseOf(phase: string, node: string): Pod["phase"] {
  if (phase === "Succeeded" || phase === "Failed") return "Ended";
  return phase === "Pending" || node === "" ? "Pending" : "Running";
}
