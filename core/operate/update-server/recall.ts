/** Takes over what another version of the service has stored. That version may have decided differently. */

import type { Micros } from "../../kernel/index.js";
import { withHalt } from "./defaults.js";
import { applyDrainFact } from "./drains/index.js";
import type { Answer, ServerFact, ServerStimulus } from "./messages.js";
import { movePlace } from "./places.js";
import { findHost } from "./reboots.js";
import { actionsOf, halted, holdHalted, report, steer, withdrawHalt } from "./rollouts.js";
import { carryOut } from "./server.js";
import type { ServerState } from "./state.js";
import { appScopes, currentRollout, groupName, newStep, rolloutScopes, type Step } from "./step.js";
import { endStop, noteHalt, noteStop, stopFloor } from "./stops.js";

/** One step of a log. */
export interface LoggedStep {
  readonly stimulus: ServerStimulus;
  readonly facts: readonly ServerFact[];
  /** Absent for a tick. */
  readonly answer?: Answer;
}

/**
 * Brings a state to where a logged step has left it. Grants, slots, drains, results and the status of each rollout are taken from the
 * facts, and no rule is asked again. Returns why a change could not be made again; null if all is well.
 */
export function recall(
  state: ServerState,
  { stimulus, facts, answer }: LoggedStep,
  now: Micros,
): string | null {
  if (stimulus.kind === "change" && (answer === undefined || "problem" in answer)) return null;
  const step = { ...newStep(state, now, []), decided: facts };
  const own = carryOut(step, stimulus);
  for (const fact of facts) if (fact.kind === "server.rollout") recallEvent(step, fact);
  for (const fact of facts) if (fact.kind === "server.drain") applyDrainFact(step, fact);
  for (const fact of facts) {
    if (fact.kind !== "server.place-yielded" && fact.kind !== "server.place-regained") continue;
    const known = findHost(state, fact.host);
    if (known !== undefined) movePlace(step, known, fact.kind);
  }
  stopFloor(step, facts);
  return own !== undefined && "problem" in own ? own.message : null;
}

const ACTIONS = { paused: "pause", resumed: "resume", aborted: "abort" } as const;

function recallEvent(step: Step, fact: Extract<ServerFact, { kind: "server.rollout" }>): void {
  const { event, version } = fact;
  const scope = currentRollout(step.state, fact.rollout);
  if (scope === undefined || event === "started" || event === "replaced") return;
  if (event === "done" || event === "stalled") report(step, scope, scope.rollout, event, null);
  else if (event === "halted") {
    halted(step, scope, fact.reason ?? "failures", fact.evidence);
    holdHalted(step, fact.rollout);
    noteHalt(step, scope);
  } else if (event === "resumed" && fact.author === null) withdrawHalt(step, scope, fact.evidence);
  else {
    const wasHalted = scope.rollout.status === "halted";
    if (wasHalted && event !== "aborted") endStop(scope, version);
    // A resume pauses a group whose updates are switched off.
    const action = wasHalted && event === "paused" ? "resume" : ACTIONS[event];
    const how = event === "paused" ? "keeps-switch" : undefined;
    if (actionsOf(scope.rollout).includes(action))
      steer(step, scope, action, fact.author ?? "", how);
  }
}

/**
 * Converts a state of format 1. There a group could lack halt rules, its halt could be stored as disabled updates, and a stop
 * belonged to one group. Rollouts of a stopped release in other groups halt with the next tick.
 */
export function upgradeState(state: ServerState, now: Micros): void {
  const step = newStep(state, now, []);
  for (const inApp of appScopes(state)) {
    for (const group of inApp.app.groups.values()) group.policy = withHalt(group.policy);
    for (const scope of rolloutScopes(state, inApp)) {
      const { id, status, statusAt, haltReason, version } = scope.rollout;
      if (status !== "halted") continue;
      if (haltReason === "first-failure") scope.group.policy.updatesEnabled = true;
      holdHalted(step, id);
      noteStop({ now: statusAt }, scope, version, { status, group: groupName(scope) });
    }
  }
}
