/** The worker of a pod, which does one thing at a time: `podWorkerLoop` in pod_workers.go, and `SyncPod`. */
import type { Micros } from "../../kernel/index.js";
import { hasEnded, startUnlessBackingOff, tasksOf } from "./starts.js";
import { type Member, NEVER, nextRelist, type PodState, type Step } from "./state.js";
import { beginStop } from "./stop.js";

/** A sync waits for the one before, and then for a newer list of the containers. */
export const nextSync = ({ tasks, syncAt, syncFrom }: PodState): Micros =>
  tasks === null ? Math.max(syncAt, syncFrom) : NEVER;

/** Begins a sync if one is due, and goes on until it has to wait for a hook or for the end of a container. */
export function sync(step: Step, members: readonly Member[]): void {
  const { pod } = step;
  if (nextSync(pod) <= step.now) begin(step, members);
  const isWaiting = (): boolean =>
    members.some(({ state }) => state.phase === "post-start" || state.stop !== null);
  while (pod.tasks !== null && !isWaiting()) {
    const task = pod.tasks.shift();
    if (task === undefined) {
      pod.tasks = null;
      pod.syncFrom = nextRelist(step);
    } else if (task.kind === "kill") kill(step, members[task.container] as Member);
    else startUnlessBackingOff(step, members[task.container] as Member, task.exitedAt);
  }
}

/** Brings the status up to date, and decides what to do. */
function begin(step: Step, members: readonly Member[]): void {
  const { pod } = step;
  pod.syncAt = NEVER;
  for (const member of members) notice(member);
  if (pod.isDeleted || hasEnded(step)) {
    pod.isTerminating = true;
    for (const member of members) beginStop(step, member);
  } else if (pod.hasSandbox) pod.tasks = tasksOf(step);
}

/** `UpdatePodStatus` in prober/prober_manager.go, which also probes a container that is not ready at once. */
function notice({ rules, state }: Member): void {
  const isRunning = state.phase === "running";
  // A container that was killed and started within one sync has kept the status of its former process until now.
  const isKnown = state.isNoticed;
  state.isNoticed = true;
  state.hasStarted =
    isRunning && (rules.startupProbe === undefined || (isKnown && state.hasStarted));
  state.isReady =
    state.hasStarted && (rules.readinessProbe === undefined || (isKnown && state.isReady));
  const readiness = state.probers.readinessProbe;
  if (readiness !== undefined && state.hasStarted && !state.isReady) readiness.isTriggered = true;
}

function kill(step: Step, member: Member): void {
  const { index: container, rules, state } = member;
  // It may have exited while the sync was stopping another container.
  if (state.failure === null) return;
  step.effects.push({ kind: "event", container, event: { reason: "killed", ...state.failure } });
  beginStop(step, member, rules[state.failure.action]?.terminationGracePeriodSeconds);
}
