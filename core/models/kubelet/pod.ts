import type { Micros } from "../../kernel/index.js";
import { beginTicks, nextProbe, probe, skipTicks, takeResult } from "./probes.js";
import {
  isAlive,
  type KubeletEffect,
  type KubeletStimulus,
  type Member,
  membersOf,
  NEVER,
  nextRelist,
  type PodRules,
  type PodState,
  type PodStatus,
  type Step,
  wantSync,
} from "./state.js";
import { beginStop, continueStop, endHook } from "./stop.js";
import { nextSync, sync } from "./sync.js";

/** Changes the state in place, and returns what the caller must do. */
export function stepPod(
  rules: PodRules,
  pod: PodState,
  stimulus: KubeletStimulus,
  now: Micros,
): KubeletEffect[] {
  if (pod.status === "gone") return [];
  const step: Step = { rules, pod, now, effects: [] };
  const members = membersOf(step);
  for (const member of members) skipTicks(step, member);
  take(step, members, stimulus);
  sync(step, members);
  for (const member of members) {
    continueStop(step, member);
    probe(step, member);
  }
  const status = statusOf(pod, members);
  if (status !== pod.status) step.effects.push({ kind: "status", status });
  pod.status = status;
  return step.effects;
}

/** When the machine needs the stimulus `time`; Infinity if it only waits for others. */
export function nextDue(rules: PodRules, pod: PodState): Micros {
  if (pod.status === "gone") return NEVER;
  const members = membersOf({ rules, pod });
  return Math.min(
    nextSync(pod),
    ...members.map((member) => Math.min(nextProbe(member), member.state.stop?.dueAt ?? NEVER)),
  );
}

function take(step: Step, members: readonly Member[], stimulus: KubeletStimulus): void {
  const { pod, now } = step;
  if (stimulus.kind === "time") return;
  if (stimulus.kind === "sandbox-ready") {
    pod.hasSandbox = true;
    for (const member of members) beginTicks(step, member);
    wantSync(step, now);
    return;
  }
  if (stimulus.kind === "deleted") {
    pod.isDeleted = true;
    wantSync(step, now);
    return;
  }
  const member = members[stimulus.container];
  if (member === undefined) throw new Error(`the pod has no container ${stimulus.container}`);
  if (!isAlive(member)) return;
  if (stimulus.kind === "exited") {
    exited(step, member, stimulus.code);
    return;
  }
  const { action, problem, start } = stimulus;
  if (start !== member.state.starts) return;
  if (action === "preStop") endHook(step, member, problem);
  else if (action === "postStart") endPostStart(step, member, problem);
  else takeResult(step, member, action, problem);
}

function exited(step: Step, { index: container, rules, state }: Member, code: number): void {
  const wasStopped = state.stop !== null;
  state.phase = "exited";
  state.exitCode = code;
  state.exitedAt = step.now;
  state.isNoticed = false;
  state.stop = null;
  state.failure = null;
  wantSync(step, nextRelist(step));
  const isMeantToEnd =
    rules.role === "init" || (rules.role === "main" && step.rules.restartPolicy !== "Always");
  if (!wasStopped && (code !== 0 || !isMeantToEnd))
    step.effects.push({ kind: "event", container, event: { reason: "exited", code } });
}

function endPostStart(step: Step, member: Member, problem: string): void {
  member.state.phase = "running";
  if (problem === "") return;
  const event = { reason: "killed", action: "postStart", problem } as const;
  step.effects.push({ kind: "event", container: member.index, event });
  beginStop(step, member);
}

function statusOf(pod: PodState, members: readonly Member[]): PodStatus {
  if (pod.isTerminating && !members.some(isAlive)) return pod.isDeleted ? "gone" : "ended";
  const areReady = members.every(({ rules, state }) => rules.role === "init" || state.isReady);
  return areReady ? "ready" : "unready";
}
