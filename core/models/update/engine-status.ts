import type { Micros, Out } from "../../kernel/index.js";
import type {
  UpdateEffect,
  UpdateFact,
  UpdateState,
  UpdateStatus,
  UpdateTimer,
} from "./engine-state.js";
import { updateFailed } from "./payload.js";
import { nextCheckDelay } from "./schedule.js";
import {
  ERROR_CODE,
  ERROR_FLAG_RESUMED,
  ERROR_FLAG_TEST_SERVER,
  EVENT_RESULT,
  EVENT_TYPE,
  type OmahaEvent,
  type OmahaManifest,
} from "./service/omaha.js";
import { applySlotFlags, type SlotFlagsChange, type SlotName, viewSlots } from "./slots.js";

/** What the parts of update_engine report to. */
export type UpdateOut = Out<UpdateFact, UpdateEffect>;

/** Ends the update with an error event. The event is sent once, without confirmation. */
export function fail(
  state: UpdateState,
  running: SlotName,
  code: number,
  now: Micros,
  out: UpdateOut,
): void {
  if (state.manifest !== null) {
    updateFailed(state.prefs.payload, state.manifest, code, now, state.generator);
  }
  state.failure = code;
  state.writing = false;
  setStatus(state, running, "REPORTING_ERROR_EVENT", out);
  out.facts.push({ kind: "update.failed", code });
  state.stage = "report-error";
  const deferred =
    code === ERROR_CODE.omahaUpdateIgnoredPerPolicy ||
    code === ERROR_CODE.omahaUpdateDeferredPerPolicy ||
    code === ERROR_CODE.omahaUpdateDeferredForBackoff;
  const event: OmahaEvent = {
    type: EVENT_TYPE.updateComplete,
    result: deferred ? EVENT_RESULT.deferred : EVENT_RESULT.error,
    errorCode: code | errorFlags(state),
  };
  sendOmaha(state, running, { events: [event], updateCheck: false }, out);
}

function errorFlags(state: UpdateState): number {
  const server = state.config.officialServer ? 0 : ERROR_FLAG_TEST_SERVER;
  return state.resumes > 0 && state.manifest !== null ? server | ERROR_FLAG_RESUMED : server;
}

export function idle(state: UpdateState, running: SlotName, out: UpdateOut): void {
  state.stage = "none";
  state.manifest = null;
  setStatus(state, running, "IDLE", out);
  scheduleNext(state, out);
}

export function scheduleNext(state: UpdateState, out: UpdateOut): void {
  if (state.schedule.scheduled || !state.config.enabled) return;
  state.schedule.scheduled = true;
  arm("check", nextCheckDelay(state.schedule, state.generator, state.config.checks), out);
}

export function setStatus(
  state: UpdateState,
  running: SlotName,
  status: UpdateStatus,
  out: UpdateOut,
): void {
  if (state.status === status) return;
  state.status = status;
  const fact = statusFact(state, running);
  out.facts.push(fact);
  out.effects.push({ kind: "status-signal", status, version: fact.version });
}

export function statusFact(
  state: UpdateState,
  running: SlotName,
): Extract<UpdateFact, { kind: "update.status" }> {
  const version = state.manifest?.version ?? state.slots[running].version ?? "";
  return { kind: "update.status", status: state.status, version };
}

export function slotsFact(state: UpdateState, running: SlotName): UpdateFact {
  return { kind: "update.slots", running, slots: viewSlots(state.slots) };
}

export function writeFlags(
  state: UpdateState,
  reason: Extract<UpdateEffect, { kind: "slot-flags" }>["reason"],
  changes: readonly SlotFlagsChange[],
  out: UpdateOut,
): void {
  applySlotFlags(state.slots, changes);
  out.effects.push({ kind: "slot-flags", reason, changes });
}

export function sendEvent(
  state: UpdateState,
  running: SlotName,
  type: number,
  out: UpdateOut,
): void {
  const events = [{ type, result: EVENT_RESULT.success }];
  sendOmaha(state, running, { events, updateCheck: false }, out);
}

export function sendOmaha(
  state: UpdateState,
  running: SlotName,
  what: { readonly events: readonly OmahaEvent[]; readonly updateCheck: boolean },
  out: UpdateOut,
): void {
  const { appId, machineId, track } = state.config;
  const version = state.slots[running].version ?? "";
  // Checks contain a ping, also those of a host that waits for its reboot. Events are sent without
  // one.
  const ping = what.events.length === 0 || what.updateCheck;
  const request = { appId, machineId, track, version, bootId: state.bootId, ping, ...what };
  out.effects.push({ kind: "omaha", id: awaitAnswer(state), request });
}

/** Returns a new request id and marks its reply as pending. */
export function awaitAnswer(state: UpdateState): number {
  const id = state.nextId;
  state.nextId = id + 1;
  state.awaiting = id;
  return id;
}

export function arm(timer: UpdateTimer, delay: Micros, out: UpdateOut): void {
  out.effects.push({ kind: "arm-timer", timer, delay });
}

export function manifestOf(state: UpdateState): OmahaManifest {
  if (state.manifest === null) throw new Error(`no manifest in stage ${state.stage}`);
  return state.manifest;
}
