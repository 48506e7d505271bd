/** How long pods took to get ready, as their status shows. */
import { MILLISECOND, type Micros } from "../../../../core/kernel/index.js";
import { START_MS_MAX } from "../../../../core/models/kubernetes/index.js";
import type { Field } from "../../field.js";
import { lastingContainers } from "./pod-spec.js";
import { mapOf } from "./replacement.js";
import { conditionOf } from "./values.js";

/** For hooks, and for the kubelet to report. */
const SLACK_MS = 30_000;

/** NaN for anything but a time. These fields only refine an answer, so they are no reason to refuse a file. */
const timeMs = (value: unknown): number =>
  typeof value === "string" ? Date.parse(value) : Number.NaN;

/** The longest time that a container's probes explain, with the API's defaults. */
function probeLimitMs(container: Field): number {
  const { readinessProbe, startupProbe } = mapOf(container.value);
  const limitMs = (probe: unknown, threshold: string, usual: number): number => {
    if (!probe) return 0;
    const setting = (key: string): number => Number(mapOf(probe)[key]) || 0;
    const tries = setting(threshold) || usual;
    return 1_000 * (setting("initialDelaySeconds") + (setting("periodSeconds") || 10) * tries);
  };
  // Only a startup probe has a limit of its own.
  const unlimitedMs = readinessProbe && !startupProbe ? START_MS_MAX : 0;
  return (
    limitMs(startupProbe, "failureThreshold", 3) +
    limitMs(readinessProbe, "successThreshold", 1) +
    unlimitedMs
  );
}

/**
 * The time from `PodScheduled` to `Ready` of a ready pod. Null if it is unknown or may not be that of the pod's start,
 * because `Ready` moves with each restart, failed probe and outage of the node.
 *
 * @param statuses - those of all its containers
 */
export function readStartTime(pod: Field, statuses: readonly Field[]): Micros | null {
  const sinceMs = (type: string): number =>
    timeMs(conditionOf(pod, type)?.get("lastTransitionTime").value);
  const [scheduledMs, readyMs] = [sinceMs("PodScheduled"), sinceMs("Ready")];
  const tookMs = readyMs - scheduledMs;
  if (Number.isNaN(tookMs) || tookMs < 0) return null;
  if (statuses.some((each) => Number(each.get("restartCount").value) > 0)) return null;
  const runningMs = Math.max(
    scheduledMs,
    ...statuses.map((each) => timeMs(mapOf(each.get("state", "running").value).startedAt) || 0),
  );
  const spec = pod.get("spec");
  const gatesMs = spec.get("readinessGates").isMissing ? 0 : START_MS_MAX;
  const limitMs = Math.max(gatesMs, ...lastingContainers(spec).map(probeLimitMs)) + SLACK_MS;
  const isExplained = runningMs - scheduledMs <= START_MS_MAX && readyMs - runningMs <= limitMs;
  return isExplained ? tookMs * MILLISECOND : null;
}
