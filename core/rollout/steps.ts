import { type Micros, SECOND } from "../kernel/index.js";
import { armedSlot, bootedSlot, type HostStatus, type SlotStatus } from "../status/index.js";
import { change, type Subject } from "./change.js";
import { isDrained, nodeProblem, uncordoned } from "./drain.js";
import type { Failure, Note, Step } from "./events.js";
import { isAway, isSurveyed, quorumProblem } from "./quorum.js";
import { type Context, isPaused, isServing, isSilent, type Tracked, wait } from "./state.js";
import { rolloutStart, windowOpensAt } from "./turn.js";

/** A host that still runs so long after its reboot was noted is told again. The boot id makes that safe. */
const REBOOT_AGAIN: Micros = 30 * SECOND;

/** A note remembers so many releases that have failed. */
const FAILURES_KEPT = 8;

/** The slot that an installation writes; undefined if the host adds a deployment. */
export function spareSlot(status: HostStatus): SlotStatus | undefined {
  const hasFixedSlots = status.system === "rauc" || status.system === "flatcar";
  return hasFixedSlots ? status.slots.find((slot) => !slot.isBooted) : undefined;
}

/** Returns what is wrong with a host, "" if nothing, or null while a gate is being checked. */
function healthProblem(subject: Subject, note: Note, hasGates: boolean): string | null {
  const { state, host, status, out } = subject;
  if (note.isMember && !isServing(status)) {
    return status.etcd?.role === "no-leader" ? "etcd has no leader" : "etcd does not answer";
  }
  const gate = hasGates ? state.config.policy.gates[host.checked] : undefined;
  if (host.problem !== "") return host.problem;
  if (gate === undefined) return nodeProblem(subject, note);
  host.pending = "check";
  out.effects.push({ kind: "check", host: host.name, gate });
  return null;
}

/** Takes the first step of a host's update: marks its running slot good, because the other one will be overwritten. */
export function beginUpdate(context: Context, host: Tracked, status: HostStatus): void {
  const subject = { ...context, host, status };
  const { state, now } = context;
  const { version, driver, epoch } = state.config;
  const from = version === "" ? "" : (bootedSlot(status)?.name ?? "");
  const old = host.note;
  host.failure = null;
  delete host.isWithdrawn;
  const last = old?.failure == null ? [] : [{ version: old.version, ...old.failure }];
  const earlier = [...last, ...(old?.earlier ?? [])]
    .filter((failed) => failed.version !== version)
    .slice(0, FAILURES_KEPT);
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
    ...(earlier.length > 0 && { earlier }),
    // A host that has failed may have kept the cordon.
    ...(old?.cordoned !== undefined && { cordoned: old.cordoned }),
  };
  const runsRelease = version === "" ? !status.needsReboot : status.version === version;
  if (runsRelease && old !== null) {
    // It was left on the release after a failure, so a retry only judges it again.
    const again: Note = { ...note, phase: "rebooting", from: old.from, bootId: "" };
    change(subject, { kind: "note" }, old, { ...again, isMember: old.isMember });
    return;
  }
  // To a boot loader, "good" only means bootable. Only a note or the gates show that the running slot works.
  const isConfirmed =
    old?.phase === "confirmed" ? old.version === status.version : old?.from === from;
  const mayLoseSlot = status.slots.some((slot) => !slot.isBooted && slot.state !== "bad");
  const problem = healthProblem(subject, note, mayLoseSlot && !isConfirmed);
  if (problem === null) return;
  if (problem !== "") wait(context, host, "health", `not healthy before its update: ${problem}`);
  else if (status.isInstalling) wait(context, host, "install", "another installation is running");
  else if (from === "") change(subject, { kind: "note" }, old, { ...note, phase: "installed" });
  else change(subject, { kind: "mark-good", slot: from }, old, note);
}

/** Derives the next step of an update from the host's status and note, whichever driver began it. */
export function continueUpdate(
  context: Context,
  host: Tracked,
  status: HostStatus,
  note: Note,
): void {
  const subject = { ...context, host, status };
  const hasRebooted = status.bootId !== note.bootId;
  const isOnOldSlot = bootedSlot(status)?.name === note.from;
  if (status.isInstalling || (note.from !== "" && bootedSlot(status) === undefined)) {
    host.stuckSince ??= context.now;
    if (status.isInstalling) wait(context, host, "install", "it is still running");
    else wait(context, host, "answer", status.unknown?.join("; ") ?? "its slots are unknown");
  } else if (note.failure !== null) goBack(subject, note, note.failure);
  else if (host.failure !== null) fail(subject, note, host.failure);
  else if (!hasRebooted) stage(subject, note);
  else if (!isOnOldSlot) judge(subject, note);
  else if (note.phase === "prepared") withdraw(subject, note);
  else if (note.phase === "installing") {
    const detail = "the host lost power or was reset during the installation";
    fail(subject, note, { cause: "install-interrupted", detail });
  } else {
    const detail = `${note.version} did not boot, and the host fell back to ${status.version}`;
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
  const confirmed: Note = { ...free, phase: "confirmed", version: subject.status.version };
  change(subject, stayOn(note), note, note.earlier === undefined ? null : confirmed);
}

/** The steps up to the reboot. */
function stage(subject: Subject, note: Note): void {
  const { state, host, status } = subject;
  const { version } = note;
  const armed = armedSlot(status);
  if (isPaused(state)) host.isWithdrawn = true;
  const isWanted =
    state.ending === null &&
    !host.isWithdrawn &&
    host.node?.gaveUp == null &&
    version === state.config.version;
  const hasNewError = status.installError !== "" && status.installError !== note.oldError;
  if (note.phase === "rebooting") reboot(subject, note);
  else if (note.phase === "installing" && hasNewError) {
    fail(subject, note, { cause: "install-failed", detail: status.installError });
  } else if (!isWanted) withdraw(subject, note);
  else if (note.phase !== "installed") {
    const step: Step = { kind: "install", version, slot: spareSlot(status)?.name ?? "" };
    change(subject, step, { ...note, phase: "installing" }, { ...note, phase: "installed" });
  } else if (note.from !== "" && armed === undefined) {
    const detail =
      status.installError || "after the installation, the next boot would not start it";
    fail(subject, note, { cause: "install-failed", detail });
  } else if (note.from !== "" && (armed?.version ?? version) !== version) {
    const detail = `the image has version ${armed?.version}, not ${version}`;
    fail(subject, note, { cause: "wrong-version", detail });
  } else reboot(subject, note);
}

/** Reboots a host if a fresh look at the others allows it. A way back waits only for the quorum. */
function reboot(subject: Subject, note: Note): void {
  const { state, host, status, now } = subject;
  const { policy } = state.config;
  const phase = note.failure === null ? "rebooting" : "rebooting-back";
  if (note.phase === phase) {
    host.stuckSince ??= now;
    if (now - Math.max(host.phaseSince, host.stepAt ?? 0) < REBOOT_AGAIN) {
      wait(subject, host, "reboot", "");
      return;
    }
  }
  const isFirst = note.phase === "installed";
  const opensAt = isFirst ? windowOpensAt(state, now) : now;
  if (opensAt > now) {
    host.stuckSince = null;
    // The window may have closed during the drain.
    const free = uncordoned(subject, note);
    if (free === note) wait(subject, host, "window", "", opensAt - now);
    else if (free !== null) change(subject, { kind: "note" }, note, free);
    return;
  }
  if (!isDrained(subject, note) || !isSurveyed(subject, host)) return;
  const survey = host.survey ?? 0;
  const isDown = (other: Tracked) => isAway(other) || other.lookNo < survey;
  // A member that the release has broken gives the quorum nothing. Before that, "down" may be a slow reply.
  const isLost = note.failure !== null && !isServing(status);
  const problem = policy.keepsQuorum && !isLost ? quorumProblem(state.hosts, host, isDown) : "";
  const away = state.hosts.filter((other) => isAway(other) && !isSilent(subject, other));
  const others = away.map(({ name }) => name).filter((name) => name !== host.name);
  if (problem !== "") wait(subject, host, "quorum", problem);
  else if (isFirst && others.length >= policy.maxReboots) {
    wait(subject, host, "others", `for ${others.join(", ")}`);
  } else {
    const rebooting: Note = { ...note, phase, bootId: status.bootId };
    if (host.node !== undefined) host.node.drain = null;
    change(subject, { kind: "reboot" }, rebooting, rebooting);
  }
}

/** Confirms a host that has booted the release, or gives it up. */
function judge(subject: Subject, note: Note): void {
  const { state, host, status } = subject;
  const { healthyFor, healthyWithin } = state.config.policy;
  if (note.version === "" ? status.needsReboot : status.version !== note.version) {
    const found =
      note.version === "" ? "still needs a reboot" : `runs ${status.version}, not ${note.version}`;
    fail(subject, note, { cause: "wrong-version", detail: `after its reboot, the host ${found}` });
    return;
  }
  const isBooting = status.phase === "starting";
  const problem = isBooting ? "it is still booting" : healthProblem(subject, note, true);
  if (problem === null) return;
  host.healthySince = problem === "" ? (host.healthySince ?? host.askedAt) : null;
  if (host.healthySince === null) {
    const units = status.failedUnits.join(", ");
    const detail = units === "" ? problem : `${problem} (failed units: ${units})`;
    if (host.askedAt - host.phaseSince < healthyWithin) wait(subject, host, "health", problem);
    else fail(subject, note, { cause: "unhealthy", detail });
  } else if (host.askedAt - host.healthySince < healthyFor) {
    wait(subject, host, "health", "it is healthy, and must stay so for a while");
  } else {
    const slot = note.from === "" ? "" : (bootedSlot(status)?.name ?? "");
    const step: Step = slot === "" ? { kind: "note" } : { kind: "mark-good", slot };
    const free = uncordoned(subject, note);
    if (free === null) return;
    change(subject, step, note, { ...free, phase: "confirmed", bootId: status.bootId });
  }
}

/** Reports a failure, once. */
export function tellFailure(
  { out }: Context,
  host: Tracked,
  version: string,
  failure: Failure,
): void {
  if (host.failure !== null) return;
  host.failure = failure;
  out.facts.push({ kind: "rollout.failed", host: host.name, version, ...failure });
}

/** Ends an update on a host that isn't known to work, so its node gets no pods. */
function leave(subject: Subject, note: Note, { cause, detail }: Failure): void {
  const cordon = note.cordoned === undefined ? "" : `; its node ${note.cordoned} stays cordoned`;
  const failure = { cause, detail: detail + cordon };
  change(subject, { kind: "note" }, note, { ...note, phase: "failed", failure });
}

function fail(subject: Subject, note: Note, failure: Failure): void {
  const { state, host, status } = subject;
  tellFailure(subject, host, note.version, failure);
  const stays = state.config.policy.otherwise === "halt" && failure.cause === "unhealthy";
  if (stays || note.from === "") leave(subject, note, failure);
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
function goBack(subject: Subject, note: Note, failure: Failure): void {
  const { host, status } = subject;
  const old = status.slots.find((slot) => slot.name === note.from);
  if (old?.isBooted) {
    const problem = note.cordoned === undefined ? "" : nodeProblem(subject, note);
    const free = problem === "" ? uncordoned(subject, note) : null;
    if (problem) wait(subject, host, "node", problem);
    else if (free !== null) change(subject, stayOn(note), note, { ...free, phase: "failed" });
  } else if (note.phase === "rebooting-back" && status.bootId !== note.bootId) {
    const detail = `${failure.detail}; its old slot did not boot either`;
    leave(subject, note, { ...failure, detail });
  } else if (old?.isNext) reboot(subject, note);
  else if (host.stuckSince !== null && host.waiting === null) {
    wait(subject, host, "reboot", "its old slot is not the next one yet");
  } else {
    host.stuckSince ??= subject.now;
    change(subject, stayOn(note), note, note);
  }
}
