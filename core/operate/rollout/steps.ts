import { type Micros, SECOND } from "../../kernel/index.js";
import { isNewer } from "../../rules/policy/index.js";
import {
  armedSlot,
  bootedSlot,
  describeUnread,
  fallbackSlot,
  type HostStatus,
  isUnconfirmed,
  type SlotStatus,
} from "../status/index.js";
import { bootedUpdate, carriedUpdate, keptSlot } from "./back.js";
import { baselineFor, baselineSymptom } from "./baseline.js";
import { change, type Subject } from "./change.js";
import { nodeSymptom, uncordoned } from "./drain.js";
import { earlierFailures } from "./earlier-failures.js";
import type { HostUpdateFailure, Note, Step } from "./events.js";
import { symptomOf } from "./health.js";
import { runBooted, runHooks } from "./hooks.js";
import { ASK_AGAIN } from "./node.js";
import { finishPatch, installPatch } from "./patch.js";
import { isOfRollout, patchKeyOf } from "./progress.js";
import { guardOf, reboot } from "./reboot.js";
import { type Context, isJudged, isPaused, TRANSIENT, wait, windDown } from "./state.js";
import type { Symptom, Tracked } from "./tracked.js";
import { rolloutStart, windowOpensAt } from "./turn.js";
import { withExplanation } from "./unconfirmed.js";

const BOOTS_MAX = 3;

/** A script of a package, or a unit that depends on it, may still start a failed service. */
const BROKEN_AFTER: Micros = 10 * SECOND;

const BOOTING: Symptom = { detail: "it is still booting", isOwn: true };

const TAKEN_BACK: HostUpdateFailure = {
  cause: "taken-back",
  detail: "an operator took the release back",
};

/** The slot that an installation writes; undefined if the host adds a deployment. */
export function spareSlot(status: HostStatus): SlotStatus | undefined {
  const hasFixedSlots = status.system === "rauc" || status.system === "flatcar";
  return hasFixedSlots ? status.slots.find((slot) => !slot.isBooted) : undefined;
}

const mayFallBack = (status: HostStatus): boolean => spareSlot(status) !== undefined;

/** The step before and after a plain reboot. It marks an unconfirmed boot good, so that its slot can boot again. */
export function keepBootable(status: HostStatus): Step {
  const [booted, armed] = [bootedSlot(status), armedSlot(status)];
  if (booted === undefined || !mayFallBack(status)) return { kind: "note" };
  // A new release needs a slot to fall back to. Flatcar's mark would disarm it, and update_engine sets one before it installs.
  const needsMark =
    armed === undefined
      ? isUnconfirmed(status)
      : status.system === "rauc" && armed.state === "trying" && booted.state !== "good";
  return needsMark ? { kind: "mark-good", slot: booted.name } : { kind: "note" };
}

/** Takes the first step of a host's update: marks its running slot good, because the other one will be overwritten. */
export function beginUpdate(context: Context, host: Tracked, status: HostStatus): void {
  const subject = { ...context, host, status };
  const { state, now } = context;
  const { version, driver, epoch, back, acceptsUnhealthy, policy } = state.config;
  const patch = patchKeyOf(state.config);
  // A plain reboot has a way back only if it starts another slot.
  const hasTwo = version !== "" || (armedSlot(status) !== undefined && patch === undefined);
  const from = hasTwo ? (bootedSlot(status)?.name ?? "") : "";
  const old = host.note;
  host.update.failure = null;
  host.update.hooks = null;
  delete host.update.isWithdrawn;
  delete host.soak.judged;
  const note: Note = {
    phase: "prepared",
    version,
    from,
    bootId: status.bootId,
    driver,
    failure: null,
    isMember: status.etcd !== null,
    oldError: status.installError,
    rolloutAt: rolloutStart(state),
    hostAt: epoch + now,
    ...(patch !== undefined && { patch }),
    ...(!back && baselineFor(version, old, status)),
    ...earlierFailures(old, version),
    ...(!hasTwo && mayFallBack(status) && { staysOn: status.version }),
    ...(!hasTwo && carriedUpdate(status, old)),
    // A host that has failed may have kept the cordon.
    ...(old?.cordoned !== undefined && { cordoned: old.cordoned }),
    ...(old?.isLeftOut && policy.after !== undefined && { isOut: true }),
  };
  if (back) {
    takeBack(subject, { ...note, from: keptSlot(status, old)?.name ?? "" });
    return;
  }
  const runsRelease = version === "" ? !status.needsReboot : status.version === version;
  if (runsRelease && old !== null && patch === undefined) {
    // It was left on the release after a failure, so a retry only judges it again.
    const again: Note = { ...note, phase: "rebooting", from: old.from, bootId: "" };
    const { isMember, residents } = old;
    change(subject, { kind: "note" }, old, { ...again, isMember, ...(residents && { residents }) });
    return;
  }
  // To a boot loader, "good" only means bootable. Only the gates show that the running slot works, and only for now.
  const mayLoseSlot =
    version !== "" && status.slots.some((slot) => !slot.isBooted && slot.state !== "bad");
  const symptom = symptomOf(subject, false, mayLoseSlot && !acceptsUnhealthy);
  if (symptom === "awaited") return;
  const [unread] = acceptsUnhealthy ? [] : describeUnread(status, ["baseline"]);
  if (symptom !== null) {
    wait(context, host, "health", `not healthy before its update: ${symptom.detail}`);
  } else if (unread !== undefined) wait(context, host, "health", `it has no baseline: ${unread}`);
  else if (status.isInstalling) wait(context, host, "install", "another installation is running");
  else if (version === "") {
    const isInstalled = patch === undefined || (old?.owesReboot && isOfRollout(state, old));
    change(
      subject,
      keepBootable(status),
      old,
      isInstalled ? { ...note, phase: "installed" } : note,
    );
  } else change(subject, { kind: "mark-good", slot: from }, old, note);
}

function takeBack(subject: Subject, note: Note): void {
  const { state, status } = subject;
  const { driver } = state.config;
  const returning: Note = {
    ...note,
    phase: "returning",
    bootId: status.bootId,
    driver,
    failure: TAKEN_BACK,
  };
  change(subject, stayOn(note), returning, returning);
}

/** Derives the next step of an update from the host's status and note, whichever driver began it. */
export function continueUpdate(
  context: Context,
  host: Tracked,
  status: HostStatus,
  note: Note,
): void {
  const subject = { ...context, host, status };
  const { back, version } = context.state.config;
  const hasRebooted = status.bootId !== note.bootId;
  const isOnOldSlot = bootedSlot(status)?.name === note.from;
  const isUnpatched = note.patch !== undefined && /^(prepared|installing)$/.test(note.phase);
  const isAsBefore = isOnOldSlot || isUnpatched;
  if (status.isInstalling || (note.from !== "" && bootedSlot(status) === undefined)) {
    host.update.stuckSince ??= context.now;
    if (status.isInstalling) wait(context, host, "install", "it is still running");
    else
      wait(context, host, "answer", describeUnread(status).join("; ") || "its slots are unknown");
  } else if (isJudged(note)) returnToService(subject, note);
  else if (note.failure !== null) goBack(subject, note, note.failure);
  else if (host.update.failure !== null) fail(subject, note, host.update.failure);
  else if (!hasRebooted) stage(subject, note);
  else if (!isAsBefore && back && note.version === version) takeBack(subject, note);
  else if (!isAsBefore) judge(subject, note);
  else if (note.phase === "prepared") withdraw(subject, note);
  else if (note.phase === "installing") {
    const detail = "the host lost power or was reset during the installation";
    fail(subject, note, { cause: "install-interrupted", detail });
  } else {
    const detail = `${note.version || "its new slot"} did not boot, and the host fell back to ${status.version}`;
    fail(subject, note, { cause: "fell-back", detail });
  }
}

function stayOn({ from }: Note): Step {
  return from === "" ? { kind: "note" } : { kind: "go-back", slot: from };
}

/** Disarms a host that has not rebooted. Its old release is confirmed, because it was marked good at the start. */
function withdraw(subject: Subject, note: Note): void {
  const free = uncordoned(subject, note);
  if (free === null) return;
  subject.host.update.isCleared = false;
  const confirmed: Note = { ...free, phase: "confirmed", version: subject.status.version };
  // What a plain reboot would have started was armed by somebody else.
  const step: Step = note.version === "" ? { kind: "note" } : stayOn(note);
  const isNeeded = note.earlier !== undefined || note.lastUpdate !== undefined || note.isOut;
  change(subject, step, note, isNeeded ? confirmed : null);
}

/** Runs the policy's `after`. A host that has failed must first be healthy on its old slot, or it stays out. */
function returnToService(subject: Subject, note: Note): void {
  const { state, host } = subject;
  const { isOut: _, isLeftOut: _left, spoiled: _spoiled, stopped: _stopped, ...rest } = note;
  if (note.failure !== null && host.update.hooks?.when !== "after") {
    const { back, policy } = state.config;
    const symptom = runBooted(subject) ?? (back ? null : symptomOf(subject, note.isMember));
    if (symptom === "awaited") return;
    if (symptom !== null) {
      if (host.askedAt - host.update.phaseSince < policy.healthyWithin) {
        wait(subject, host, "health", symptom.detail);
        return;
      }
      if (!symptom.isSpoiled) {
        leave(subject, note, note.failure);
        return;
      }
      // The host is as `before` had left it.
      const suspect = { detail: symptom.detail, since: null };
      host.update.hooks = { when: "after", done: 0, hasFailed: false, suspect };
    }
  }
  if (runHooks(subject, "after") !== "done" || awaitsStopped(subject, note, rest)) return;
  const last = reviewFailure(subject, rest);
  if (last !== "awaited") change(subject, { kind: "note" }, note, last);
}

/** Gives what `after` has started again the time that it would have after a boot. Then the checkups of the host judge it. */
function awaitsStopped(subject: Subject, note: Note, closed: Note): boolean {
  const { state, host } = subject;
  if (note.failure !== null || !note.stopped?.length) return false;
  const symptom = baselineSymptom(subject, closed);
  const waited = host.askedAt - host.update.phaseSince;
  if (symptom === null || waited >= state.config.policy.healthyWithin) return false;
  wait(subject, host, "health", symptom.detail);
  return true;
}

/**
 * Withdraws a failure that the policy has caused: a gate failed from `before` on, in the same way on both releases, and passes
 * after `after`. Returns the last note of the update.
 */
function reviewFailure(subject: Subject, note: Note): Note | "awaited" {
  const { state, host, status, now } = subject;
  const suspect = host.update.hooks?.suspect;
  if (suspect === undefined || !note.failure?.detail.startsWith(suspect.detail)) return note;
  suspect.since ??= now;
  const symptom = symptomOf(subject, note.isMember);
  if (symptom === "awaited") return symptom;
  if (symptom !== null) {
    if (host.askedAt - suspect.since >= state.config.policy.healthyWithin) return note;
    wait(subject, host, "health", symptom.detail);
    return "awaited";
  }
  const detail = `${suspect.detail} on both releases until reboot.after runs, so the release is not at fault; undo the cause in reboot.booted`;
  if (state.ending?.host === host.name) state.ending = null;
  windDown(subject, { outcome: "halted", cause: "hook", host: host.name, detail });
  host.update.failure = null;
  return { ...note, phase: "confirmed", version: status.version, failure: null };
}

/** Whether the running slot still cannot boot again, although it was marked good. */
function hasLostMark({ status }: Subject): boolean {
  return mayFallBack(status) && fallbackSlot(status) !== undefined;
}

/** The steps up to the reboot. */
function stage(subject: Subject, note: Note): void {
  const { state, host, status } = subject;
  const { version } = note;
  const armed = armedSlot(status);
  if (isPaused(state)) host.update.isWithdrawn = true;
  const isWanted =
    state.ending === null &&
    !state.config.back &&
    !host.update.isWithdrawn &&
    host.node?.gaveUp == null &&
    version === state.config.version &&
    note.patch === patchKeyOf(state.config);
  const hasNewError = status.installError !== "" && status.installError !== note.oldError;
  if (note.phase === "rebooting") reboot(subject, note);
  else if (note.patch !== undefined) stagePatch(subject, note, isWanted);
  else if (note.phase === "installing" && hasNewError) {
    fail(subject, note, { cause: "install-failed", detail: status.installError });
  } else if (!isWanted) withdraw(subject, note);
  else if (note.phase === "prepared" && hasLostMark(subject)) {
    const detail = `the mark of ${note.from} as good had no effect, so an installation would overwrite the only slot that boots`;
    // The usual way back would mark that slot bad.
    tellFailure(subject, host, version, { cause: "install-failed", detail });
    leave(subject, note, { cause: "install-failed", detail });
  } else if (note.phase !== "installed") {
    const guard = guardOf(state.config.policy, note);
    const step: Step = { kind: "install", version, slot: spareSlot(status)?.name ?? "", ...guard };
    change(subject, step, { ...note, phase: "installing" }, { ...note, phase: "installed" });
  } else if (note.from !== "" && armed === undefined) {
    const detail =
      status.installError || "after the installation, the next boot would not start it";
    fail(subject, note, { cause: "install-failed", detail });
  } else if (version !== "" && (armed?.version ?? version) !== version) {
    const detail = `the image has version ${armed?.version}, not ${version}`;
    fail(subject, note, { cause: "wrong-version", detail });
  } else reboot(subject, note);
}

/** The same for a host that is patched in place. */
function stagePatch(subject: Subject, note: Note, isWanted: boolean): void {
  const { state, now } = subject;
  const { patch } = state.config;
  const mayGoOn = isWanted && windowOpensAt(state, now) <= now;
  if (note.phase === "installed") finishPatch(subject, note, mayGoOn);
  else if (note.phase === "prepared" && !mayGoOn) withdraw(subject, note);
  else if (patch !== undefined) installPatch(subject, note, patch);
  else {
    const detail = "its patch was interrupted, and this rollout has no install to finish it";
    fail(subject, note, { cause: "install-interrupted", detail });
  }
}

/** Confirms a host that has booted the release, or gives it up. */
function judge(subject: Subject, note: Note): void {
  const { state, host, status } = subject;
  const { policy } = state.config;
  const { healthyWithin } = policy;
  // One look may show the pods of the last boot, or a service that is about to crash.
  const { required = [], optional = [] } = note.baseline ?? {};
  const needsTwoLooks = note.residents !== undefined || required.length + optional.length > 0;
  const healthyFor = Math.max(policy.healthyFor, needsTwoLooks ? ASK_AGAIN : 0);
  const hasMissedReboot = status.needsReboot && note.bootId !== "";
  if (note.version === "" ? hasMissedReboot : status.version !== note.version) {
    const reason = status.rebootFor === undefined ? "" : ` for ${status.rebootFor}`;
    const found =
      note.version === ""
        ? `still needs a reboot${reason}`
        : `runs ${status.version}, not ${note.version}`;
    fail(subject, note, { cause: "wrong-version", detail: `after its reboot, the host ${found}` });
    return;
  }
  if (note.staysOn !== undefined && isNewer(note.staysOn, status.version)) {
    const detail = `after its reboot, the host fell back from ${note.staysOn} to ${status.version}`;
    fail(subject, note, { cause: "fell-back", detail });
    return;
  }
  // Each boot begins the time for its health anew, and a host without slots never falls back.
  if (host.trial.boots > BOOTS_MAX) {
    fail(subject, note, { cause: "unhealthy", detail: "it keeps rebooting" });
    return;
  }
  const isBooting = status.phase === "starting";
  const symptom = isBooting ? BOOTING : (runBooted(subject) ?? symptomOf(subject, note.isMember));
  if (symptom === "awaited") return;
  host.trial.unjudgedSince = symptom?.isUnknown ? (host.trial.unjudgedSince ?? host.askedAt) : null;
  const problem = symptom?.detail ?? "";
  if (host.trial.unjudgedSince !== null && host.askedAt - host.trial.unjudgedSince < TRANSIENT) {
    wait(subject, host, "health", problem);
    return;
  }
  host.trial.healthySince = problem === "" ? (host.trial.healthySince ?? host.askedAt) : null;
  if (symptom?.isFinal) host.trial.brokenSince ??= host.askedAt;
  else delete host.trial.brokenSince;
  if (host.trial.healthySince === null) {
    const units = status.failedUnits.join(", ");
    const detail = units === "" ? problem : `${problem} (failed units: ${units})`;
    const isBroken = host.askedAt - (host.trial.brokenSince ?? Infinity) >= BROKEN_AFTER;
    if (!isBroken && host.askedAt - host.update.phaseSince < healthyWithin)
      wait(subject, host, "health", problem);
    else fail(subject, note, { cause: "unhealthy", detail });
  } else if (host.askedAt - host.trial.healthySince < healthyFor) {
    wait(subject, host, "health", "it is healthy, and must stay so for a while");
  } else {
    const slot = note.from === "" ? "" : (bootedSlot(status)?.name ?? "");
    const step: Step = slot === "" ? keepBootable(status) : { kind: "mark-good", slot };
    const free = uncordoned(subject, note);
    if (free === null) return;
    const { residents: _, ...rest } = free;
    const confirmed: Note = {
      ...rest,
      phase: "confirmed",
      bootId: status.bootId,
      ...bootedUpdate(status, note),
    };
    // A retry and a patch may judge an old boot, whose age proves nothing.
    const isRepaired = note.bootId === "";
    const verdict = {
      state: "recovered",
      at: state.config.epoch + host.trial.healthySince,
    } as const;
    change(subject, step, note, isRepaired ? { ...confirmed, verdict } : confirmed);
  }
}

/** Reports a failure, once. */
export function tellFailure(
  { out }: Context,
  host: Tracked,
  version: string,
  failure: HostUpdateFailure,
): void {
  if (host.update.failure !== null) return;
  host.update.failure = failure;
  delete host.update.guardFailure;
  out.facts.push({ kind: "rollout.failed", host: host.name, version, ...failure });
}

/** Ends an update on a host that isn't known to work, so it stays out of service. */
function leave(subject: Subject, note: Note, { cause, detail }: HostUpdateFailure): void {
  const { isOut, ...rest } = note;
  const cordon = note.cordoned === undefined ? "" : `; its node ${note.cordoned} stays cordoned`;
  const hooks = isOut ? "; the commands of reboot.after were not run" : "";
  const failure = { cause, detail: detail + cordon + hooks };
  change(subject, { kind: "note" }, note, {
    ...rest,
    phase: "failed",
    failure,
    ...(isOut && { isLeftOut: true }),
  });
}

function fail(subject: Subject, note: Note, failure: HostUpdateFailure): void {
  const { state, host, status } = subject;
  tellFailure(subject, host, note.version, failure);
  host.update.isCleared = false;
  const stays = state.config.policy.otherwise === "halt" && failure.cause === "unhealthy";
  // A mirror that is down must not keep a healthy host out of service.
  const mayServe =
    note.patch !== undefined && failure.cause === "install-failed" && note.cordoned === undefined;
  if (mayServe) change(subject, { kind: "note" }, note, { ...note, phase: "failed", failure });
  else if (stays || note.from === "") leave(subject, note, failure);
  else {
    const returning: Note = { ...note, phase: "returning", bootId: status.bootId, failure };
    const isBack = bootedSlot(status)?.name === note.from && note.cordoned === undefined;
    change(
      subject,
      stayOn(note),
      returning,
      isBack ? { ...returning, phase: "failed" } : returning,
    );
  }
}

/** The steps from a failure to the old slot. */
function goBack(subject: Subject, note: Note, failure: HostUpdateFailure): void {
  const { host, status } = subject;
  const old = status.slots.find((slot) => slot.name === note.from);
  if (old?.isBooted) {
    const symptom = note.cordoned === undefined ? null : nodeSymptom(subject);
    if (symptom === "awaited") return;
    const free = symptom === null ? uncordoned(subject, note) : null;
    if (symptom !== null) wait(subject, host, "node", symptom.detail);
    else if (free !== null) {
      const failed: Note = { ...free, phase: "failed", failure: withExplanation(host, failure) };
      change(subject, stayOn(note), note, failed);
    }
  } else if (note.phase === "rebooting-back" && status.bootId !== note.bootId) {
    const detail = `${failure.detail}; its old slot did not boot either`;
    leave(subject, note, { ...failure, detail });
  } else if (old?.isNext) reboot(subject, note);
  else if (host.update.stuckSince !== null && host.waiting === null) {
    wait(subject, host, "reboot", "its old slot is not the next one yet");
  } else {
    host.update.stuckSince ??= subject.now;
    change(subject, stayOn(note), note, note);
  }
}
