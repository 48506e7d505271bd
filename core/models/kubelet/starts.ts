/** Which containers start: `computePodActions` and `doBackOff` in kuberuntime/kuberuntime_manager.go. */
import { type Micros, SECOND } from "../../kernel/index.js";
import { resetProbes } from "./probes.js";
import {
  isAlive,
  type Member,
  membersOf,
  nextRelist,
  type Step,
  type Task,
  wantSync,
} from "./state.js";

/** The first restart is immediate. Then the wait doubles, until the last restart is long enough ago. */
const BACK_OFF = { first: 10 * SECOND, max: 300 * SECOND, resetAfter: 600 * SECOND } as const;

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

/** The kills, and then the starts of the containers whose turn it is. */
export function tasksOf(step: Step): Task[] {
  const members = membersOf(step);
  const tasks = members
    .filter(({ state }) => state.failure !== null)
    .map(({ index }): Task => ({ kind: "kill", container: index }));
  const isInitialized = members.some(
    ({ rules, state }) => rules.role === "main" && state.starts > 0,
  );
  for (const member of members) {
    const { index, rules, state } = member;
    const mayRestart = rules.role === "sidecar" || step.rules.restartPolicy !== "Never";
    const isDue = isAlive(member) ? state.failure !== null && mayRestart : !isDone(step, member);
    if (isDue) tasks.push({ kind: "start", container: index, exitedAt: state.exitedAt });
    const isPassed = rules.role === "init" ? isDone(step, member) : state.hasStarted && !isDue;
    if (rules.role !== "main" && !isInitialized && !isPassed) break;
  }
  return tasks;
}

/**
 * After a kill by a probe, `exitedAt` is the exit before that one. So such a container starts again at once,
 * unless its last process has lived for less than the back-off.
 */
export function startUnlessBackingOff(step: Step, member: Member, exitedAt: Micros | null): void {
  const { state } = member;
  if (exitedAt !== null) {
    if (step.now - state.backOffAt > BACK_OFF.resetAfter) state.backOff = 0;
    // Nothing wakes the kubelet at the end of a back-off.
    if (step.now < exitedAt + state.backOff) {
      wantSync(step, step.now + step.pod.retryPeriod);
      return;
    }
    state.backOff = Math.min(Math.max(2 * state.backOff, BACK_OFF.first), BACK_OFF.max);
    state.backOffAt = step.now;
  }
  start(step, member);
}

function start(step: Step, member: Member): void {
  const { index: container, rules, state } = member;
  const hasHook = rules.postStart !== undefined;
  state.phase = hasHook ? "post-start" : "running";
  state.starts++;
  state.startedAt = step.now;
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
  wantSync(step, nextRelist(step));
}
