import { type Machine, type Micros, unreachable } from "../../../kernel/index.js";
import { addFlags, copySlots, installedSlots, otherSlot, type SlotName } from "../slots.js";
import { chooseUpdate } from "./choose.js";
import type { Manifest } from "./manifest.js";
import { findMigrations } from "./migrations.js";
import {
  beginInstall,
  bytesReceived,
  downloaded,
  downloadFailed,
  resumeDownload,
  written,
} from "./updater-install.js";
import type {
  CommandError,
  UpdaterCommand,
  UpdaterConfig,
  UpdaterEffect,
  UpdaterFact,
  UpdaterOut,
  UpdaterState,
  UpdaterStimulus,
  UpdaterTask,
} from "./updater-state.js";
import { endTask, nextId, setStatus, slotsFact, writeFlags } from "./updater-status.js";

/**
 * The updater of a Bottlerocket host: its update API, and the programs behind it that write images
 * (`updog`) and boot flags (`signpost`).
 *
 * The other slot cannot boot from the moment before it is written until `activate`. A power cut
 * therefore never leads to a half-written image. What was found or written is forgotten at a
 * reboot. Not modelled: signatures of the repository, and the migrations themselves.
 */
export const bottlerocketUpdater: Machine<
  UpdaterConfig,
  UpdaterState,
  UpdaterStimulus,
  UpdaterFact,
  UpdaterEffect
> = {
  name: "bottlerocket",

  create: (config) => ({
    config,
    running: null,
    slots: installedSlots("0.0.0"),
    bootId: "",
    phase: "idle",
    target: null,
    status: "IDLE",
    announced: "",
    task: null,
    decision: "",
    nextId: 1,
  }),

  step(state, stimulus, now, out) {
    if (stimulus.kind === "start") {
      start(state, stimulus, out);
      return;
    }
    const { running, task } = state;
    if (running === null) return;
    switch (stimulus.kind) {
      case "timer":
        timerFired(state, running, stimulus.timer, out);
        return;
      case "command":
        command(state, running, stimulus.id, stimulus.command, out);
        return;
      case "manifest":
        if (task?.awaiting === stimulus.id) {
          manifestRead(state, running, task, stimulus.manifest, now, out);
        }
        return;
      case "download-progress":
        if (task?.awaiting === stimulus.id) {
          bytesReceived(state, running, task, stimulus.receivedBytes, out);
        }
        return;
      case "download-done":
        if (task?.awaiting === stimulus.id) {
          downloaded(state, running, task, stimulus.verdict, out);
        }
        return;
      case "download-failed":
        if (task?.awaiting === stimulus.id) downloadFailed(state, running, task, out);
        return;
      case "slot-written":
        if (task?.awaiting !== stimulus.id) return;
        written(state, running, task, stimulus.verdict, out);
        if (state.phase === "staged" && state.config.automatic) activate(state, running, out);
        return;
      default:
        unreachable(stimulus);
    }
  },
};

function start(
  state: UpdaterState,
  { running, slots, bootId }: Extract<UpdaterStimulus, { kind: "start" }>,
  out: UpdaterOut,
): void {
  const rebooted = bootId !== state.bootId;
  state.running = running;
  state.slots = copySlots(slots);
  state.bootId = bootId;
  state.task = null;
  state.announced = "";
  if (rebooted) {
    state.phase = "idle";
    state.target = null;
    state.decision = "";
  }
  if (rebooted || !slots[running].successful) {
    const delay = state.config.slots.markGoodDelay;
    out.effects.push({ kind: "arm-timer", timer: "mark-good", delay });
  }
  out.facts.push(slotsFact(state, running));
  setStatus(state, running, state.phase === "ready" ? "UPDATED_NEED_REBOOT" : "IDLE", out);
  out.effects.push({ kind: "arm-timer", timer: "check", delay: 0 });
}

function timerFired(state: UpdaterState, running: SlotName, timer: string, out: UpdaterOut): void {
  switch (timer) {
    case "check":
      out.effects.push({ kind: "arm-timer", timer: "check", delay: state.config.checkInterval });
      if (state.task === null) beginTask(state, "refresh", null, out);
      return;
    case "mark-good":
      markGood(state, running, out);
      return;
    case "download-retry":
      if (state.task?.awaiting === 0) resumeDownload(state, state.task, out);
      return;
    default:
  }
}

/** `signpost mark-successful-boot`. The priorities stay. */
function markGood(state: UpdaterState, running: SlotName, out: UpdaterOut): void {
  const { tries } = state.slots[running];
  writeFlags(state, "mark-good", addFlags(state.slots, running, { successful: true, tries }), out);
  out.facts.push({ kind: "update.marked-good", slot: running });
  out.facts.push(slotsFact(state, running));
}

function command(
  state: UpdaterState,
  running: SlotName,
  id: number,
  name: UpdaterCommand,
  out: UpdaterOut,
): void {
  const answer = (error: CommandError | null): void => {
    out.effects.push({ kind: "command-result", id, error });
    if (error !== null) out.facts.push({ kind: "bottlerocket.failed", command: name, error });
  };
  const { phase, task } = state;
  if (task !== null && name !== "reboot") {
    answer("busy");
    return;
  }
  switch (name) {
    case "refresh":
      beginTask(state, "refresh", id, out);
      return;
    case "prepare":
      if (phase === "available" || phase === "staged") beginTask(state, "prepare", id, out);
      else answer("not-allowed");
      return;
    case "activate":
      answer(phase === "staged" ? activate(state, running, out) : "not-allowed");
      return;
    case "deactivate":
      answer(phase === "ready" ? deactivate(state, running, out) : "not-allowed");
      return;
    case "reboot":
      answer(phase === "ready" ? null : "not-allowed");
      if (phase === "ready") {
        out.effects.push({ kind: "reboot", reason: `update to ${state.target ?? ""}` });
      }
      return;
    default:
      unreachable(name);
  }
}

function beginTask(
  state: UpdaterState,
  name: UpdaterTask["command"],
  answer: number | null,
  out: UpdaterOut,
): void {
  const awaiting = nextId(state);
  state.task = { command: name, answer, awaiting, update: null, failures: 0, received: 0 };
  out.effects.push({ kind: "manifest-request", id: awaiting });
}

/**
 * Both commands read the manifest, so an update that was found may have been withdrawn by the time
 * it is installed.
 */
function manifestRead(
  state: UpdaterState,
  running: SlotName,
  task: UpdaterTask,
  manifest: Manifest | null,
  now: Micros,
  out: UpdaterOut,
): void {
  if (manifest === null) {
    endTask(state, task, "no-manifest", out);
    return;
  }
  const { epoch, settings, automatic } = state.config;
  const version = state.slots[running].version ?? "";
  const decision = chooseUpdate(manifest, { ...settings, version }, epoch + now);
  const rule = decision.allowed ? "allowed" : decision.rule;
  const target = decision.allowed ? decision.update.version : version;
  const due = decision.allowed ? null : decision.earliest;
  const earliest = due === null ? null : due - epoch;
  const summary = `${rule} ${target} ${earliest}`;
  if (summary !== state.decision) {
    state.decision = summary;
    out.facts.push({ kind: "bottlerocket.decision", rule, version: target, earliest });
  }
  if (task.command === "refresh") {
    if (state.phase === "idle" || state.phase === "available") {
      state.phase = decision.allowed ? "available" : "idle";
      state.target = decision.allowed ? target : null;
      setStatus(state, running, decision.allowed ? "UPDATE_AVAILABLE" : "IDLE", out);
    }
    endTask(state, task, null, out);
    const install = automatic && decision.allowed && state.phase !== "ready";
    if (install) beginTask(state, "prepare", null, out);
    return;
  }
  if (!decision.allowed) {
    // As in the real API, an update counts as written although there was none to write. `activate`
    // notices.
    state.phase = "staged";
    endTask(state, task, null, out);
  } else if (!findMigrations(manifest, version, target).ok) {
    endTask(state, task, "no-migration", out);
  } else {
    state.target = target;
    beginInstall(state, running, task, decision.update, out);
  }
}

/** `signpost upgrade-to-inactive`: the new image boots next. One write of the partition table. */
function activate(state: UpdaterState, running: SlotName, out: UpdaterOut): CommandError | null {
  const slot = otherSlot(running);
  const { priority, tries, successful } = state.slots[slot];
  if (priority !== 0 || successful || tries === 0) return "no-image";
  select(state, running, { other: 2, current: 1 }, out);
  state.phase = "ready";
  setStatus(state, running, "UPDATED_NEED_REBOOT", out);
  return null;
}

/** `signpost cancel-upgrade`. */
function deactivate(state: UpdaterState, running: SlotName, out: UpdaterOut): null {
  select(state, running, { other: 0, current: 2 }, out);
  state.phase = "staged";
  setStatus(state, running, "UPDATE_AVAILABLE", out);
  return null;
}

function select(
  state: UpdaterState,
  running: SlotName,
  priorities: { readonly other: number; readonly current: number },
  out: UpdaterOut,
): void {
  const change = (slot: SlotName, priority: number) => {
    const { tries, successful } = state.slots[slot];
    return { slot, priority, tries, successful };
  };
  const other = change(otherSlot(running), priorities.other);
  writeFlags(state, "prioritize", [other, change(running, priorities.current)], out);
  out.facts.push(slotsFact(state, running));
}
