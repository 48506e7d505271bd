import { DAY, type Micros } from "../../kernel/index.js";
import {
  type Group,
  type Package,
  type Steering,
  updateStats,
  wavesSince,
} from "../../models/update/index.js";
import type { RolloutAction } from "./change.js";
import { soakOf } from "./defaults.js";
import { hostNames, noteMissingHosts, silentHosts } from "./missing.js";
import { earlierStages, evidenceOf, isComplete, promote } from "./promotion.js";
import { awaitsWindow } from "./reboot-alarms.js";
import { CHECK_ROUND } from "./silence.js";
import { countRoom, SURVIVED_AFTER } from "./slow-start.js";
import type { HaltReason, Rollout, RolloutEvent, RolloutStatus } from "./state.js";
import {
  type AppScope,
  addActivity,
  currentRollout,
  type GroupScope,
  groupName,
  groupScopes,
  type RolloutScope,
  rolloutOf,
  rolloutScopes,
  type Step,
} from "./step.js";
import { addPoint, type GroupSurvey, surveyOf } from "./survey.js";

/** Rollouts that are kept after their group has got another one. */
const PAST_MAX = 100;

/** Longer than any wave. */
const AGES: Micros = 3_653 * DAY;

const ACTIONS: Readonly<Record<RolloutStatus, readonly RolloutAction[]>> = {
  running: ["pause", "abort"],
  paused: ["resume", "abort"],
  halted: ["resume", "abort"],
  // New hosts still get its release.
  done: ["pause", "abort"],
  aborted: [],
  replaced: [],
};

/** Returns what an operator can do to a rollout now. */
export function actionsOf({ isCurrent, status }: Rollout): readonly RolloutAction[] {
  return isCurrent ? ACTIONS[status] : [];
}

/**
 * Makes the rollouts of an application agree with the service: a new release begins one, and one is stopped exactly while
 * the service denies its release to all hosts.
 */
export function syncRollouts(step: Step, scope: AppScope, author: string): void {
  const { app } = scope;
  let survey: Map<string, GroupSurvey> | undefined;
  for (const inGroup of groupScopes(scope)) {
    const { group } = inGroup;
    const release = app.packages.get(app.channels.get(group.channelId ?? "")?.packageId ?? "");
    const before = rolloutOf(step.state, inGroup);
    if (before?.releaseId !== release?.id || before?.version !== release?.version) {
      retire(step, inGroup, author);
      if (release === undefined) continue;
      survey ??= surveyOf(step.state.service, app, step.now);
      begin(step, inGroup, release, survey.get(group.id) as GroupSurvey, author);
    }
    const rollout = rolloutOf(step.state, inGroup);
    if (rollout === undefined) continue;
    if (rollout.status === "running" && isBlocked(group))
      report(step, inGroup, rollout, "paused", author);
    else if (ACTIONS[rollout.status].includes("resume") && !isBlocked(group))
      markResumed(step, { ...inGroup, rollout }, author);
  }
}

/** A rollout remembers so many of its pauses and halts. */
const STANDSTILLS_MAX = 100;

/** The waves have stood still since `statusAt`, so that they don't all open at once. Returns the time from which they count now. */
function endStandstill({ now }: Step, { app, group, rollout }: RolloutScope): Micros {
  const since = wavesSince(app, group, now);
  const standstill = { age: rollout.statusAt - since, lasted: now - rollout.statusAt };
  rollout.standstills = [...(rollout.standstills ?? []), standstill].slice(-STANDSTILLS_MAX);
  return since + standstill.lasted;
}

function markResumed(
  step: Step,
  scope: RolloutScope,
  author: string | null,
  evidence?: string,
): void {
  const { group, rollout } = scope;
  if (group.policy.waves ?? group.policy.throttle)
    steerGroup(step, scope, { since: endStandstill(step, scope) });
  rollout.haltReason = null;
  rollout.progressAt = step.now;
  report(step, scope, rollout, "resumed", author, evidence);
}

/** Ends a halt without an operator. Nobody has accepted the failures so far, so the halt rules go on counting. */
export function withdrawHalt(step: Step, scope: RolloutScope, evidence?: string): void {
  scope.records.stops?.delete(scope.rollout.version);
  for (const trial of scope.group.trials.values()) trial.halted = null;
  steerGroup(step, scope, { isPaused: false });
  markResumed(step, scope, null, evidence);
}

/** Whether the service denies a group's release to all hosts. */
export function isBlocked({ policy, steering, trials }: Group): boolean {
  if (!policy.updatesEnabled || steering?.isPaused === true) return true;
  return policy.halt !== undefined && [...trials.values()].some(({ halted }) => halted !== null);
}

function begin(
  step: Step,
  scope: GroupScope,
  release: Package,
  { counts }: GroupSurvey,
  author: string,
): void {
  const { state, now } = step;
  const { app, group, record } = scope;
  // The channel may have had the release before the group followed it.
  if (wavesSince(app, group, now) !== now) steerGroup(step, scope, { since: now });
  state.rolloutCount += 1;
  const rollout: Rollout = {
    id: state.rolloutCount,
    appId: app.id,
    groupId: group.id,
    releaseId: release.id,
    version: release.version,
    author,
    startedAt: now,
    isCurrent: true,
    status: "running",
    statusAt: now,
    haltReason: null,
    progressAt: now,
    plannedUntil: now,
    isStalled: false,
    doneBefore: counts.done,
    progress: [{ at: now, ...counts }],
    band: null,
  };
  state.rollouts.set(rollout.id, rollout);
  record.rollout = rollout.id;
  report(step, scope, rollout, "started", author);
}

/** Whether a group may return to a release: all hosts have tried it, and it has worked on most. */
function isProven({ now }: Step, { app, group }: GroupScope, rollout: Rollout): boolean {
  const { status, doneBefore, progress, version } = rollout;
  const { done = 0, failed = 0, updating = 0, waiting = 0 } = progress.at(-1) ?? {};
  if (status === "done") return failed === 0 || done - doneBefore > failed;
  if (status !== "running") return false;
  // Hosts that could not download it count as waiting, but they have had their turn.
  const withErrors = [...app.instances.values()].filter(
    (each) =>
      each.groupId === group.id &&
      each.status === "Error" &&
      each.lastUpdateVersion === version &&
      now - each.lastCheck < DAY,
  );
  const unsuccessful = Math.max(failed, withErrors.length);
  const haveAllTried = updating + waiting + failed <= unsuccessful;
  return haveAllTried && unsuccessful > 0 && done - doneBefore > unsuccessful;
}

/** Takes a group's rollout from it. */
export function retire(step: Step, scope: GroupScope, author: string): void {
  const { rollouts } = step.state;
  const rollout = rolloutOf(step.state, scope);
  if (rollout === undefined) return;
  if (isProven(step, scope, rollout)) scope.record.provenRelease = rollout.releaseId;
  if (rollout.status !== "done" && rollout.status !== "aborted") {
    liftHalt(step, scope, rollout);
    report(step, scope, rollout, "replaced", author);
  }
  if (scope.group.steering !== undefined) steerGroup(step, scope, { since: step.now });
  rollout.isCurrent = false;
  scope.record.rollout = null;
  const past = [...rollouts.values()].filter(({ isCurrent }) => !isCurrent);
  for (const { id } of past.slice(0, -PAST_MAX)) rollouts.delete(id);
}

/** A first failure disables the group's updates, but it says nothing about another release. */
function liftHalt(step: Step, scope: GroupScope, { haltReason }: Rollout): void {
  if (haltReason === "first-failure") enableUpdates(step, scope);
}

function enableUpdates(step: Step, { app, group }: GroupScope): void {
  step.order({ kind: "set-updates", appId: app.id, groupId: group.id, enabled: true });
}

function steerGroup(step: Step, { app, group }: GroupScope, wanted: Partial<Steering>): void {
  const steering = { isPaused: false, since: wavesSince(app, group, step.now), ...wanted };
  step.order({ kind: "steer-group", appId: app.id, groupId: group.id, steering });
}

/**
 * Carries out one of the rollout's `actionsOf`, in its group only.
 *
 * @param how - `keeps-switch`: a resume leaves a group paused whose policy has updates switched off
 */
export function steer(
  step: Step,
  scope: RolloutScope,
  action: RolloutAction,
  author: string,
  how?: "keeps-switch",
): void {
  const { app, group, rollout } = scope;
  if (action === "pause") {
    steerGroup(step, scope, { isPaused: true });
    report(step, scope, rollout, "paused", author);
  } else if (action === "resume") {
    const staysOff =
      how !== undefined && !group.policy.updatesEnabled && rollout.haltReason !== "first-failure";
    steerGroup(step, scope, { isPaused: false });
    // The halt rules then count from zero. After a mere pause they go on.
    if (rollout.status === "halted" || isBlocked(group)) enableUpdates(step, scope);
    if (staysOff) {
      step.order({ kind: "set-updates", appId: app.id, groupId: group.id, enabled: false });
      rollout.haltReason = null;
      if (rollout.status === "halted") report(step, scope, rollout, "paused", author);
    }
    syncRollouts(step, scope, author);
  } else {
    recordProgress(step, scope);
    const { record } = scope;
    if (record.provenRelease === rollout.releaseId) record.provenRelease = null;
    steerGroup(step, scope, { pinned: record.provenRelease, since: step.now - AGES });
    liftHalt(step, scope, rollout);
    report(step, scope, rollout, "aborted", author);
  }
}

/** Pauses a rollout, also one that only its policy pauses. An aborted one cannot be resumed, so it loses its fallback instead. */
export function holdBack(step: Step, scope: RolloutScope, author: string): void {
  const { rollout } = scope;
  if (actionsOf(rollout).includes("pause")) steer(step, scope, "pause", author);
  else if (rollout.status === "paused") steerGroup(step, scope, { isPaused: true });
  else if (rollout.status === "halted") rollout.isAlsoPaused = true;
  else if (rollout.status === "aborted") steerGroup(step, scope, { pinned: null });
}

/** Records that the service has stopped a group's rollout by itself. */
export function halted(step: Step, scope: GroupScope, reason: HaltReason, evidence?: string): void {
  const rollout = rolloutOf(step.state, scope);
  if (rollout === undefined || rollout.status === "halted" || rollout.status === "aborted") return;
  if (rollout.status === "paused") {
    // `statusAt` is about to lose the beginning of the pause.
    const since = endStandstill(step, { ...scope, rollout });
    steerGroup(step, scope, { isPaused: true, since });
    rollout.isAlsoPaused = true;
  }
  rollout.haltReason = reason;
  report(step, scope, rollout, "halted", null, evidence);
}

/**
 * A halt rule stops only the version that has failed, which may be a floor, and only while the policy has the rule. This stops
 * the whole rollout until it is resumed.
 */
export function holdHalted(step: Step, id: number): void {
  const scope = currentRollout(step.state, id);
  // Nebraska's own halts disable the group, and scripts end them by enabling it.
  if (scope?.group.policy.updatesEnabled) steerGroup(step, scope, { isPaused: true });
}

/** Counts the hosts of an application, and adds that to the series of its groups and of their open rollouts. */
export function recordProgress({ state, now }: Step, scope: AppScope): void {
  const survey = surveyOf(state.service, scope.app, now);
  for (const inGroup of groupScopes(scope)) {
    const { census, counts } = survey.get(inGroup.group.id) as GroupSurvey;
    addPoint(inGroup.record.censuses, census);
    const rollout = rolloutOf(state, inGroup);
    if (rollout === undefined || rollout.status === "aborted" || rollout.status === "done")
      continue;
    addPoint(rollout.progress, { at: now, ...counts });
  }
}

/** Records the progress of an application's rollouts, and notices those that go on, are done or have stalled. */
export function watchRollouts(step: Step, scope: AppScope): void {
  recordProgress(step, scope);
  noteMissingHosts(step, scope);
  for (const each of rolloutScopes(step.state, scope)) {
    const { group, rollout } = each;
    const mustPass = group.policy.stage !== undefined && rollout.hasPassed !== true;
    if (rollout.status === "running" || (rollout.status === "done" && mustPass)) watch(step, each);
  }
}

function watch(step: Step, scope: RolloutScope): void {
  const { state, now } = step;
  const { rollout } = scope;
  const evidence = evidenceOf(step, scope);
  promote(step, scope, evidence);
  // No fact says that a stage has passed or a wave has soaked, so a recalled step must find that again too.
  if (rollout.status === "done" || step.decided !== undefined) return;
  countRoom(step, scope);
  const { silent = 0, failed = 0, updating = 0, waiting = 0 } = rollout.progress.at(-1) ?? {};
  const hasHeardAll = silent === 0 || now - state.listeningSince > CHECK_ROUND;
  const hasNoWork = updating + waiting + failed + silent + evidence.pending + evidence.lost === 0;
  // Hosts that sleep, or were replaced before their turn, only delay the end.
  const awaitsAbsent =
    evidence.pending + evidence.failed === 0 && evidence.absent + evidence.lost < evidence.good;
  const isMissed = rollout.missing !== undefined;
  if (isComplete(evidence) && hasHeardAll && !isMissed) report(step, scope, rollout, "done", null);
  else if (
    ((hasNoWork || awaitsAbsent) && !isMissed) ||
    awaitsWindow(state, scope) ||
    earlierStages(state, scope).length > 0
  )
    rollout.progressAt = now;
  else if (!rollout.isStalled && now > stallsAt(step, scope, rollout))
    report(step, scope, rollout, "stalled", null);
}

function stallsAt({ state, now }: Step, { app, group }: GroupScope, rollout: Rollout): Micros {
  // A later wave doesn't excuse updates that have timed out.
  const isLate = updateStats(state.service, app, group, now).timedOut > 0;
  const from = Math.max(
    rollout.progressAt,
    state.listeningSince,
    isLate ? 0 : rollout.plannedUntil,
  );
  const { slowStart, updateTimeout } = group.policy;
  const soak = Math.max(soakOf(group.policy), slowStart ? SURVIVED_AFTER : 0);
  // The end of a soak time shows only at the next check.
  return from + CHECK_ROUND + updateTimeout + (soak > 0 ? soak + CHECK_ROUND : 0);
}

/** How the activity tells of the events that have no author. */
const OWN_EVENTS: Readonly<Partial<Record<RolloutEvent, string>>> = {
  halted: "has halted",
  resumed: "has resumed",
  stalled: "has stalled",
  done: "is done",
};

/** Whether a resume makes a rollout done again. Earlier versions let it run on, so a recalled step goes by its fact. */
function returnsToDone({ decided }: Step, { id, doneAt, missing }: Rollout): boolean {
  if (doneAt === undefined) return false;
  if (decided === undefined) return !missing?.hosts.length;
  return decided.some(
    (fact) => fact.kind === "server.rollout" && fact.rollout === id && fact.isDone,
  );
}

function setStatus(step: Step, rollout: Rollout, event: Exclude<RolloutEvent, "stalled">): void {
  const doneAt = rollout.status === "done" ? rollout.statusAt : rollout.doneAt;
  if (event === "resumed" && doneAt !== undefined && returnsToDone(step, rollout)) {
    rollout.status = "done";
    rollout.statusAt = doneAt;
  } else {
    rollout.status = event === "started" || event === "resumed" ? "running" : event;
    rollout.statusAt = step.now;
  }
  // A halt for the group's own hosts shows that the end came too early.
  const keepsEnd = event === "paused" || rollout.haltReason === "other-group";
  const isHeld = rollout.status === "paused" || rollout.status === "halted";
  if (doneAt !== undefined && keepsEnd && isHeld) rollout.doneAt = doneAt;
  else delete rollout.doneAt;
  if (!isHeld && rollout.status !== "running") delete rollout.missing;
}

export function report(
  step: Step,
  scope: GroupScope,
  rollout: Rollout,
  event: RolloutEvent,
  author: string | null,
  evidence?: string,
): void {
  rollout.isStalled = event === "stalled";
  if (event !== "halted") delete rollout.isAlsoPaused;
  if (event !== "stalled") setStatus(step, rollout, event);
  const { id, appId, groupId, version } = rollout;
  const group = scope.record.spec.name;
  const reason = event === "halted" ? rollout.haltReason : null;
  step.facts.push({
    kind: "server.rollout",
    rollout: id,
    appId,
    groupId,
    group,
    version,
    event,
    reason,
    author,
    ...(evidence && { evidence }),
    ...(event === "resumed" && rollout.status === "done" && { isDone: true }),
  });
  const title = `the rollout of ${version} to ${groupName(scope)}`;
  const text = author === null ? `${title} ${OWN_EVENTS[event]}` : `${event} ${title}`;
  const details = [evidence, reason === "silent" && silenceText(step, scope, version)].filter(
    Boolean,
  );
  addActivity(step, {
    kind: `rollout-${event}`,
    author,
    text: details.length > 0 ? `${text}: ${details.join("; ")}` : text,
    appId,
    groupId,
    rollout: id,
    version,
  });
}

/** Names the hosts of a halt for silence; null if it has none, as after crash loops. */
function silenceText(step: Step, scope: AppScope, version: string): string | null {
  const silent = silentHosts(step, scope, version);
  return silent.length > 0 ? `${hostNames(scope, silent)} took the release and fell silent` : null;
}
