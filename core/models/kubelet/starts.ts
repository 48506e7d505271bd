/** Which containers start: `computePodActions` and `doBackOff` in kuberuntime/kuberuntime_manager.go. */
import { type Micros, SECOND } from "../../kernel/index.js";
import { resetProbes } from "./probes.js";
import { isAlive, type Member, membersOf, type Step } from "./state.js";

/** The first restart is immediate. Then the wait doubles, until the container has run for long enough. */
const BACK_OFF = { first: 10 * SECOND, max: 300 * SECOND, resetAfter: 600 * SECOND } as const;

const RELIST_PERIOD: Micros = SECOND;

export function syncAtRelist({ pod, now }: Step): void {
  const sinceRelist = (now + RELIST_PERIOD - pod.relistOffset) % RELIST_PERIOD;
  pod.syncAt = Math.min(pod.syncAt, now - sinceRelist + RELIST_PERIOD);
}

/** Whether it has exited, and stays so. */
function isDone({ rules: { restartPolicy } }: Step, { rules: { role }, state }: Member): boolean {
  if (state.phase !== "exited" || role === "sidecar") return false;
  if (restartPolicy === "Never") return true;
  return state.exitCode === 0 && (role === "init" || restartPolicy === "OnFailure");
}

/** Whether nothing but sidecars will run any more. */
export function hasEnded(step: Step): boolean {
  const members = membersOf(step);
  const hasFailed = (member: Member): boolean =>
    member.rules.role === "init" && isDone(step, member) && member.state.exitCode !== 0;
  const mains = members.filter(({ rules }) => rules.role === "main");
  return members.some(hasFailed) || mains.every((member) => isDone(step, member));
}

/** Starts the containers whose turn it is, one after the other. */
export function startContainers(step: Step): void {
  const members = membersOf(step);
  const isInitialized = members.some(
    ({ rules, state }) => rules.role === "main" && state.starts > 0,
  );
  for (const member of members) {
    const { rules, state } = member;
    if (!isAlive(member) && !isDone(step, member) && !isBackingOff(step, member))
      start(step, member);
    // The kubelet waits for the hook before it does anything else for the pod.
    if (state.phase === "post-start") return;
    const isPassed = rules.role === "init" ? isDone(step, member) : state.hasStarted;
    if (rules.role !== "main" && !isInitialized && !isPassed) return;
  }
}

/** If it is not, the wait before the next restart grows. */
function isBackingOff(step: Step, { state }: Member): boolean {
  if (state.phase !== "exited") return false;
  if (state.changedAt - state.backOffAt > BACK_OFF.resetAfter) state.backOff = 0;
  const dueAt = state.changedAt + state.backOff;
  if (dueAt > step.now) {
    step.pod.syncAt = Math.min(step.pod.syncAt, dueAt);
    return true;
  }
  state.backOff = Math.min(Math.max(2 * state.backOff, BACK_OFF.first), BACK_OFF.max);
  state.backOffAt = step.now;
  return false;
}

function start(step: Step, member: Member): void {
  const { index: container, rules, state } = member;
  const hasHook = rules.postStart !== undefined;
  state.phase = hasHook ? "post-start" : "running";
  state.starts++;
  state.changedAt = step.now;
  state.isNoticed = false;
  resetProbes(member);
  step.effects.push({ kind: "start", container });
  if (hasHook)
    step.effects.push({
      kind: "act",
      container,
      start: state.starts,
      action: "postStart",
      limit: null,
    });
  syncAtRelist(step);
}
