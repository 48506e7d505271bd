/** A halt or an abort belongs to the release. It stops every group that has that version, for any processor. */

import { type HaltCause, haltCause } from "../../rules/policy/index.js";
import type { RolloutAction } from "./change.js";
import { DEFAULT_HALT } from "./defaults.js";
import type { ServerFact } from "./messages.js";
import { outcomesOf, triersWith } from "./promotion.js";
import { areNodesBack, lostNodes } from "./readiness/index.js";
import { beginRollCall, callRoll } from "./returns.js";
import { actionsOf, halted, holdHalted, steer, withdrawHalt } from "./rollouts.js";
import type { ServerState, Stop } from "./state.js";
import {
  type AppScope,
  appScopes,
  currentRollout,
  type GroupScope,
  groupName,
  groupScope,
  isFixed,
  type RolloutScope,
  rolloutScopes,
  type Step,
} from "./step.js";

/** Records a stop, and leaves the rollouts as they are. An abort replaces a halt. */
export function noteStop(
  { now }: Pick<Step, "now">,
  { records }: AppScope,
  version: string,
  stop: Omit<Stop, "at">,
): void {
  records.stops ??= new Map();
  const isNews =
    stop.status === "aborted"
      ? records.stops.get(version)?.status !== "aborted"
      : !records.stops.has(version);
  if (isNews) records.stops.set(version, { ...stop, at: now });
}

/** Records the stop for a rollout that has just halted. */
export function noteHalt(step: Step, scope: RolloutScope): void {
  const { version, haltReason } = scope.rollout;
  const rollCall = haltReason === "silent" ? beginRollCall(step, scope, version) : undefined;
  const unready = haltReason === "nodes" ? lostNodes(scope, version).map(({ host }) => host) : [];
  noteStop(step, scope, version, {
    status: "halted",
    group: groupName(scope),
    ...(rollCall && { rollCall }),
    ...(unready.length > 0 && { unready }),
  });
}

/** Ends the stop of a version, and the halts of floors on the way to it. */
export function endStop({ records: { stops } }: AppScope, version: string): void {
  for (const [each, { onWayTo }] of stops ?? []) {
    if (each === version || onWayTo === version) stops?.delete(each);
  }
}

/** If a floor's failure has halted a rollout in this step, the floor is stopped too. Else each next release would lead hosts to it. */
export function stopFloor(step: Step, facts: readonly ServerFact[]): void {
  const failure = facts.find((fact) => fact.kind === "server.update-failed");
  const halt =
    failure &&
    facts.filter((fact) => fact.kind === "server.rollout").find(({ event }) => event === "halted");
  const scope = halt && currentRollout(step.state, halt.rollout);
  if (!failure || !halt || !scope || !isFixed(step.state)) return;
  noteStop(step, scope, failure.version, {
    status: "halted",
    group: groupName(scope),
    onWayTo: halt.version,
  });
}

/** Stops the rollouts of stopped releases, also those that have just begun. One that is paused halts when it is resumed. */
export function obeyStops(step: Step, scope: AppScope, author: string): void {
  if (step.decided !== undefined) return;
  for (const each of rolloutScopes(step.state, scope)) {
    const { status, version } = each.rollout;
    const stop = scope.records.stops?.get(version)?.status;
    if (stop === "aborted" && status !== "aborted") steer(step, each, "abort", author);
    if (stop === "halted" && (status === "running" || status === "done"))
      halted(step, each, "other-group");
  }
}

/** Applies what one fact means for other groups. That may add facts. */
export function spread(step: Step, fact: ServerFact): void {
  if (fact.kind === "server.update-failed") judgeFailure(step, fact);
  if (fact.kind !== "server.rollout" || fact.event !== "halted") return;
  holdHalted(step, fact.rollout);
  const scope = currentRollout(step.state, fact.rollout);
  if (scope === undefined || !isFixed(step.state)) return;
  noteHalt(step, scope);
  obeyStops(step, scope, "");
}

/** The rules of the group in which a host has failed count the failures in all groups. */
function judgeFailure(
  step: Step,
  { host, version }: Readonly<Record<"host" | "version", string>>,
): void {
  for (const inApp of isFixed(step.state) ? appScopes(step.state) : []) {
    const scope = groupScope(inApp, inApp.app.instances.get(host)?.groupId ?? "");
    if (!scope?.group.trials.get(version)?.failed.has(host)) continue;
    const cause = failureCause(scope, version);
    if (cause !== null) halted(step, scope, cause);
  }
}

function failureCause(scope: GroupScope, version: string): HaltCause | null {
  const { failed, ended } = outcomesOf(scope.app.groups.values(), version);
  // Rules without a number of failures would let a payload fail on host after host.
  const own = outcomesOf(triersWith(scope, version), version);
  const worksNowhere = own.failed === own.ended && own.failed >= DEFAULT_HALT.failures;
  const rules = { ...(worksNowhere && DEFAULT_HALT), ...scope.group.policy.halt };
  return haltCause(rules, { failed, ended, silent: 0 });
}

/** Resumes the releases that have halted for the silence of hosts, if all of these are back and show that it was an outage. */
export function reviewHalts(step: Step, scope: AppScope): void {
  for (const [version, stop] of scope.records.stops ?? []) {
    if (stop.rollCall === undefined) continue;
    const rollouts = haltedRollouts(step, scope, version);
    if (rollouts.length === 0 || !callRoll(step, scope, version, stop.rollCall)) {
      delete stop.rollCall;
      continue;
    }
    const { missing, returned } = stop.rollCall;
    if (step.decided !== undefined || missing.size > 0 || returned.size === 0) continue;
    if (rollouts.some((each) => hasOtherCause(each, "silent"))) continue;
    const evidence = `all silent hosts are back, ${returned.size} of them without a reboot`;
    for (const each of rollouts) withdrawHalt(step, each, evidence);
  }
}

/** Resumes the releases that have halted for nodes which were only late. */
export function reviewNodeHalts(step: Step, scope: AppScope): void {
  for (const [version, { unready }] of scope.records.stops ?? []) {
    if (unready === undefined || !areNodesBack(scope, version, unready)) continue;
    const rollouts = haltedRollouts(step, scope, version);
    if (rollouts.some((each) => hasOtherCause(each, "nodes"))) continue;
    for (const each of rollouts) withdrawHalt(step, each, "no updated node is missing any more");
  }
}

const haltedRollouts = ({ state }: Step, scope: AppScope, version: string): RolloutScope[] =>
  rolloutScopes(state, scope, version).filter(({ rollout }) => rollout.status === "halted");

/** Whether more than `cause` stops a halted rollout. Its `haltReason` doesn't show the failures since the halt. */
function hasOtherCause(scope: RolloutScope, cause: "silent" | "nodes"): boolean {
  const { group, rollout } = scope;
  if (rollout.isAlsoPaused || !group.policy.updatesEnabled) return true;
  if (rollout.haltReason !== cause && rollout.haltReason !== "other-group") return true;
  return [...group.trials].some(
    ([version, trial]) =>
      (trial.halted !== null && trial.halted !== cause) ||
      (trial.failed.size > 0 && failureCause(scope, version) !== null),
  );
}

/** Returns what an operator can do to a release now. */
export function releaseActions(
  state: ServerState,
  scope: AppScope,
  version: string,
): RolloutAction[] {
  const rollouts = rolloutScopes(state, scope, version);
  const stop = scope.records.stops?.get(version)?.status;
  const actions = new Set(rollouts.flatMap(({ rollout }) => actionsOf(rollout)));
  // A release can be aborted before a channel offers it, and one that no rollout has any more can be allowed again.
  if (stop !== "aborted") actions.add("abort");
  if (stop !== undefined && rollouts.length === 0) actions.add("resume");
  return (["pause", "resume", "abort"] as const).filter((action) => actions.has(action));
}

/** An operator's action on a release. `group` is the name of the group whose rollout was chosen, or "". */
interface Steered {
  readonly version: string;
  readonly action: RolloutAction;
  readonly author: string;
  readonly group: string;
}

/** Steers the rollouts of a release. A resume that names a group ends only the halts, and not the pauses of other groups. */
export function steerRelease(
  step: Step,
  scope: AppScope,
  { version, action, author, group }: Steered,
): void {
  if (action === "abort") noteStop(step, scope, version, { status: "aborted", group });
  if (action === "resume") endStop(scope, version);
  if (step.decided !== undefined) return;
  for (const each of rolloutScopes(step.state, scope, version)) {
    const isOthersPause = action === "resume" && group !== "" && each.rollout.status === "paused";
    if (actionsOf(each.rollout).includes(action) && !isOthersPause)
      steer(step, each, action, author, "keeps-switch");
  }
}
