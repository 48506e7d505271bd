import { createGenerator, type Machine, type Micros, unreachable } from "../../kernel/index.js";
import {
  beginDownload,
  bytesReceived,
  downloaded,
  downloadFailed,
  finishWrite,
  written,
} from "./engine-install.js";
import type {
  UpdateConfig,
  UpdateEffect,
  UpdateFact,
  UpdateState,
  UpdateStimulus,
} from "./engine-state.js";
import {
  arm,
  fail,
  idle,
  scheduleNext,
  sendEvent,
  sendOmaha,
  setStatus,
  slotsFact,
  statusFact,
  type UpdateOut,
  writeFlags,
} from "./engine-status.js";
import { createPayloadState, setResponse, shouldBackOff } from "./payload.js";
import { firstCheckDelay } from "./schedule.js";
import {
  ERROR_CODE,
  EVENT_RESULT,
  EVENT_TYPE,
  type OmahaEvent,
  type OmahaReply,
} from "./service/omaha.js";
import { addFlags, copySlots, installedSlots, prioritize, type SlotName } from "./slots.js";

/**
 * CoreOS's update_engine. It asks the update service for updates, downloads them into the inactive
 * slot, selects that slot for the next boot, and marks the running slot good after it has been up
 * for a while.
 *
 * Events are sent to the service once and without confirmation, so a lost event never fails an
 * update. The inactive slot keeps its flags while it is overwritten, unless the variant says
 * otherwise. Not modelled: resuming a download after the daemon has died, source slots of delta
 * payloads, PCR policy.
 *
 * Source: flatcar/update_engine 0.4.2, update_attempter.cc and the files named in this folder.
 */
export const updateEngine: Machine<
  UpdateConfig,
  UpdateState,
  UpdateStimulus,
  UpdateFact,
  UpdateEffect
> = {
  name: "update",

  create(config) {
    return {
      config,
      running: null,
      slots: installedSlots("0.0.0"),
      bootId: "",
      status: "IDLE",
      stage: "none",
      manifest: null,
      writing: false,
      resumes: 0,
      failure: 0,
      received: 0,
      awaiting: 0,
      nextId: 1,
      schedule: { lastIntervalSeconds: 0, pollIntervalSeconds: 0, httpStatus: 0, scheduled: false },
      markedGood: false,
      prefs: { previousVersion: null, payload: createPayloadState() },
      generator: createGenerator(config.seed, `update/${config.machineId}`),
    };
  },

  step(state, stimulus, now, out) {
    if (stimulus.kind === "start") {
      start(state, stimulus.running, stimulus, out);
      return;
    }
    const { running } = state;
    if (running === null) return;
    switch (stimulus.kind) {
      case "timer":
        timerFired(state, running, stimulus.timer, out);
        return;
      case "attempt-update":
        beginCheck(state, running, out);
        return;
      case "reset-status":
        resetStatus(state, running, out);
        return;
      case "omaha-reply":
        if (take(state, stimulus.id)) replied(state, running, stimulus.reply, now, out);
        return;
      case "download-progress":
        if (state.stage !== "download" || stimulus.id !== state.awaiting) return;
        if (stimulus.receivedBytes > state.received) {
          bytesReceived(state, running, stimulus.receivedBytes, out);
        }
        return;
      case "download-done":
        if (state.stage === "download" && take(state, stimulus.id)) {
          downloaded(state, running, stimulus.verdict, now, out);
        }
        return;
      case "download-failed":
        if (state.stage === "download" && take(state, stimulus.id)) {
          downloadFailed(state, running, now, out);
        }
        return;
      case "slot-written":
        if (state.stage === "write" && take(state, stimulus.id)) {
          written(state, running, stimulus.verdict, now, out);
        }
        return;
      default:
        unreachable(stimulus);
    }
  },
};

function start(
  state: UpdateState,
  running: SlotName,
  { slots, bootId }: Extract<UpdateStimulus, { kind: "start" }>,
  out: UpdateOut,
): void {
  // The marker of a finished update is in /var/run. It survives a restart of the daemon, not a
  // reboot.
  const installed = bootId === state.bootId && state.status === "UPDATED_NEED_REBOOT";
  const { enabled } = state.config;
  state.markedGood = false;
  state.running = running;
  state.slots = copySlots(slots);
  state.bootId = bootId;
  state.stage = "none";
  state.awaiting = 0;
  state.writing = false;
  state.failure = 0;
  if (!installed) state.manifest = null;
  state.status = installed ? "UPDATED_NEED_REBOOT" : "IDLE";
  out.facts.push(slotsFact(state, running));
  out.facts.push(statusFact(state, running));
  if (enabled) {
    state.schedule.httpStatus = 0;
    state.schedule.pollIntervalSeconds = 0;
    state.schedule.scheduled = true;
    arm("check", firstCheckDelay(state.schedule, state.generator, state.config.checks), out);
  }
  arm("mark-good", state.config.slots.markGoodDelay, out);
}

function timerFired(state: UpdateState, running: SlotName, timer: string, out: UpdateOut): void {
  switch (timer) {
    case "check":
      state.schedule.scheduled = false;
      beginCheck(state, running, out);
      return;
    case "mark-good":
      markGood(state, running, out);
      return;
    case "download-resume":
      if (state.stage === "download-pause") beginDownload(state, running, out);
      return;
    default:
  }
}

/**
 * Marks the running slot good, once per process (`updated_boot_flags_` in update_attempter.cc).
 * An installed update that waits for the reboot would lose its priority, so nothing is marked
 * until then.
 */
function markGood(state: UpdateState, running: SlotName, out: UpdateOut): void {
  if (state.markedGood || state.status === "UPDATED_NEED_REBOOT") return;
  state.markedGood = true;
  const good = addFlags(state.slots, running, { successful: true, tries: 0 });
  writeFlags(state, "mark-good", good, out);
  writeFlags(state, "prioritize", prioritize(state.slots, running), out);
  out.facts.push({ kind: "update.marked-good", slot: running });
  out.facts.push(slotsFact(state, running));
}

function isMarkedGood(state: UpdateState, running: SlotName): boolean {
  return state.markedGood || state.slots[running].successful;
}

function beginCheck(state: UpdateState, running: SlotName, out: UpdateOut): void {
  if (state.stage !== "none") return;
  const { markGoodGate } = state.config;
  if (state.status === "UPDATED_NEED_REBOOT") {
    state.stage = "ping";
    sendOmaha(state, running, { events: [], updateCheck: false }, out);
    return;
  }
  if (markGoodGate === true && !isMarkedGood(state, running)) {
    scheduleNext(state, out);
    return;
  }
  markGood(state, running, out);
  setStatus(state, running, "CHECKING_FOR_UPDATE", out);
  state.stage = "check";
  sendOmaha(state, running, { events: [bootEvent(state, running)], updateCheck: true }, out);
}

/**
 * Every check reports that the last update completed, and from which version. The preference is
 * cleared when the request is built, so the report is lost if the request fails.
 */
function bootEvent(state: UpdateState, running: SlotName): OmahaEvent {
  const previousVersion = state.prefs.previousVersion ?? "0.0.0.0";
  state.prefs.previousVersion = "";
  const type = EVENT_TYPE.updateComplete;
  if (state.config.rollbackDetection && previousVersion === state.slots[running].version) {
    return { type, result: EVENT_RESULT.error, errorCode: ERROR_CODE.rolledBack, previousVersion };
  }
  return { type, result: EVENT_RESULT.successReboot, previousVersion };
}

function replied(
  state: UpdateState,
  running: SlotName,
  reply: OmahaReply,
  now: Micros,
  out: UpdateOut,
): void {
  switch (state.stage) {
    case "check":
      checked(state, running, reply, now, out);
      return;
    case "report-download-started":
      state.resumes = 0;
      state.received = 0;
      beginDownload(state, running, out);
      return;
    case "report-download-finished":
      finishWrite(state, running, out);
      return;
    case "report-complete":
      state.stage = "none";
      setStatus(state, running, "UPDATED_NEED_REBOOT", out);
      scheduleNext(state, out);
      return;
    case "report-error":
      state.failure = 0;
      idle(state, running, out);
      return;
    case "ping":
      state.stage = "none";
      scheduleNext(state, out);
      return;
    case "none":
    case "download":
    case "download-pause":
    case "write":
      return;
    default:
      unreachable(state.stage);
  }
}

/** Handles the reply to a check. The response handler decides whether to install the update. */
function checked(
  state: UpdateState,
  running: SlotName,
  reply: OmahaReply,
  now: Micros,
  out: UpdateOut,
): void {
  if (!reply.ok) {
    state.schedule.httpStatus = reply.status ?? 0;
    const result = reply.status === null ? "no-answer" : "http-error";
    out.facts.push({ kind: "update.checked", result });
    fail(state, running, ERROR_CODE.httpBase + (reply.status ?? 0), now, out);
    return;
  }
  state.schedule.httpStatus = 200;
  state.schedule.pollIntervalSeconds = reply.response.pollIntervalSeconds ?? 0;
  const { updateCheck } = reply.response;
  if (updateCheck?.status === "noupdate") {
    out.facts.push({ kind: "update.checked", result: "noupdate" });
    idle(state, running, out);
    return;
  }
  if (updateCheck?.status !== "ok" || updateCheck.manifest.urls.length === 0) {
    out.facts.push({ kind: "update.checked", result: "invalid" });
    fail(state, running, ERROR_CODE.omahaResponseInvalid, now, out);
    return;
  }
  const { manifest } = updateCheck;
  setResponse(state.prefs.payload, manifest);
  if (shouldBackOff(state.prefs.payload, manifest, now)) {
    out.facts.push({ kind: "update.checked", result: "deferred" });
    fail(state, running, ERROR_CODE.omahaUpdateDeferredForBackoff, now, out);
    return;
  }
  out.facts.push({ kind: "update.checked", result: "update" });
  state.manifest = manifest;
  setStatus(state, running, "UPDATE_AVAILABLE", out);
  state.stage = "report-download-started";
  sendEvent(state, running, EVENT_TYPE.downloadStarted, out);
}

/**
 * The flags stay: the host still boots the new slot next time, and the next update overwrites it.
 */
function resetStatus(state: UpdateState, running: SlotName, out: UpdateOut): void {
  if (state.status !== "UPDATED_NEED_REBOOT") return;
  state.stage = "none";
  state.awaiting = 0;
  idle(state, running, out);
}

/** Whether this is the pending reply. If so, no reply is pending afterwards. */
function take(state: UpdateState, id: number): boolean {
  if (state.awaiting !== id) return false;
  state.awaiting = 0;
  return true;
}
