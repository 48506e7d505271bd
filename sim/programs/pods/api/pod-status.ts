/** The status that a kubelet writes for a pod: `generateAPIPodStatus` in kubelet_pods.go. */

import type { PodState } from "../../../../core/models/kubelet/index.js";
import type { PodContainer } from "../../../scenario/index.js";
import type { ProgramRun } from "../../runtime/index.js";
import type { PodWorker } from "../worker.js";
import type { Pod } from "./kinds.js";
import { conditionOf, holds, timeOf } from "./objects.js";

/** What a kubelet has to say about a pod, without the times of its conditions. */
export interface Report {
  readonly conditions: Readonly<Record<string, boolean>>;
  readonly fields: object;
}

/** What a pod keeps from the earlier boots of its node. */
export interface Past {
  readonly startTime: string;
  /** By container. Empty in the first boot. */
  readonly starts: readonly number[];
}

function statesOf(run: ProgramRun, container: PodState["containers"][number]): object {
  const { phase, starts, exitCode, exitedAt } = container;
  const startedAt = timeOf(run, container.startedAt);
  const reason = exitCode === 0 ? "Completed" : "Error";
  const exit = exitedAt !== null && {
    terminated: { exitCode, reason, finishedAt: timeOf(run, exitedAt) },
  };
  if (phase === "waiting") return { state: { waiting: { reason: "PodInitializing" } } };
  if (phase === "exited" && exit)
    return { state: { terminated: { ...exit.terminated, startedAt } } };
  return { state: { running: { startedAt } }, ...(starts > 1 && exit && { lastState: exit }) };
}

export function reportOf(
  run: ProgramRun,
  pod: Pod,
  { sandbox, state }: PodWorker,
  past: Past,
): Report {
  const images = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
  const members = state.containers.map((container, i) => {
    const { name, role } = sandbox.workload.containers[i] as PodContainer;
    const hasSucceeded = container.phase === "exited" && container.exitCode === 0;
    const status = {
      name,
      image: images[i]?.image,
      imageID: "",
      restartCount: Math.max(0, container.starts - 1) + (past.starts[i] ?? 0),
      started: container.hasStarted,
      ready: role === "init" ? hasSucceeded : container.isReady,
      ...statesOf(run, container),
    };
    return { role, hasSucceeded, hasBegun: container.starts > 0, status };
  });
  const mains = members.filter(({ role }) => role === "main");
  const hasBegun = mains.some((each) => each.hasBegun) || past.starts.length > 0;
  const isOver = state.status === "ended" || state.status === "gone";
  const end = mains.every(({ hasSucceeded }) => hasSucceeded) ? "Succeeded" : "Failed";
  const areReady = state.status === "ready";
  const gates = pod.spec.readinessGates ?? [];
  const hostIP = run.simulation.scenario.hosts[sandbox.node]?.address;
  return {
    conditions: {
      Initialized: hasBegun,
      ContainersReady: areReady,
      Ready: areReady && gates.every(({ conditionType }) => holds(pod, conditionType)),
    },
    fields: {
      phase: isOver ? end : hasBegun ? "Running" : "Pending",
      startTime: past.startTime,
      hostIP,
      hostIPs: [{ ip: hostIP }],
      podIP: sandbox.address,
      // A patch would add the address of this boot to that of the last.
      podIPs: [{ ip: sandbox.address }, { $patch: "replace" }],
      initContainerStatuses: members.flatMap(({ role, status }) => (role === "main" ? [] : status)),
      containerStatuses: mains.map(({ status }) => status),
    },
  };
}

/** For a pod whose containers have gone with a boot of its node, and will not start again. */
export const LOST: Report = {
  conditions: { ContainersReady: false, Ready: false },
  fields: { phase: "Failed" },
};

/** The strategic patch for a report. A condition keeps its time while it keeps its value. */
export function patchOf(run: ProgramRun, pod: Pod, report: Report): object {
  const conditions = Object.entries(report.conditions).flatMap(([type, isTrue]) => {
    const status = isTrue ? "True" : "False";
    return conditionOf(pod, type)?.status === status
      ? []
      : { type, status, lastTransitionTime: timeOf(run) };
  });
  return { metadata: { uid: pod.metadata.uid }, status: { ...report.fields, conditions } };
}
