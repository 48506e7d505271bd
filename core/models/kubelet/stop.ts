/** How a container is stopped: `killContainer` in kuberuntime/kuberuntime_container.go. */
import { SECOND } from "../../kernel/index.js";
import { isAlive, type Member, membersOf, NEVER, type Step, type Stop } from "./state.js";

/** `minimumGracePeriodInSeconds`: the signal gets so long even if the hook has used up the grace period. */
const GRACE_MIN_SECONDS = 2;

/** Runs the preStop hook, and then sends the signal. Both share the grace period. */
export function beginStop(
  step: Step,
  member: Member,
  graceSeconds: number = step.rules.terminationGracePeriodSeconds,
): void {
  const { index, rules, state } = member;
  if (!isAlive(member) || state.stop !== null) return;
  const { now } = step;
  const hasHook = rules.preStop !== undefined && graceSeconds > 0;
  state.stop = {
    stage: hasHook ? "hook" : "turn",
    since: now,
    dueAt: now + graceSeconds * SECOND,
    graceSeconds,
    secondsLeft: graceSeconds,
  };
  if (hasHook)
    step.effects.push({
      kind: "act",
      container: index,
      start: state.starts,
      action: "preStop",
      limit: null,
    });
}

/** A hook that fails changes nothing. */
export function endHook(step: Step, { index, state: { stop } }: Member, problem: string): void {
  if (stop?.stage !== "hook") return;
  if (problem !== "") {
    const event = { reason: "hook-failed", action: "preStop", problem } as const;
    step.effects.push({ kind: "event", container: index, event });
  }
  enter(step, stop, "turn");
}

/** The kubelet subtracts only whole seconds. */
function enter({ now }: Step, stop: Stop, stage: "turn" | "signalled"): void {
  const left = stop.secondsLeft - Math.floor((now - stop.since) / SECOND);
  stop.secondsLeft = Math.max(left, stage === "signalled" ? GRACE_MIN_SECONDS : 0);
  stop.stage = stage;
  stop.since = now;
  stop.dueAt = now + stop.secondsLeft * SECOND;
}

/** When a pod ends, a sidecar stops after the other containers and after the sidecars that follow it. */
function awaitsTurn(step: Step, { index, rules }: Member): boolean {
  if (rules.role !== "sidecar" || !step.pod.isTerminating) return false;
  return membersOf(step)
    .slice(index + 1)
    .some(isAlive);
}

export function continueStop(step: Step, member: Member): void {
  const { index: container, state } = member;
  const { stop } = state;
  const { now, effects } = step;
  if (stop === null) return;
  if (stop.stage === "hook" && stop.dueAt <= now)
    endHook(step, member, `it did not end within the grace period of ${stop.graceSeconds} s`);
  if (stop.stage === "turn" && (stop.dueAt <= now || !awaitsTurn(step, member))) {
    enter(step, stop, "signalled");
    effects.push({ kind: "signal", container, signal: "SIGTERM" });
  } else if (stop.stage === "signalled" && stop.dueAt <= now) {
    stop.stage = "killed";
    stop.dueAt = NEVER;
    const event = { reason: "grace-expired", seconds: stop.graceSeconds } as const;
    effects.push(
      { kind: "event", container, event },
      { kind: "signal", container, signal: "SIGKILL" },
    );
  }
}
