import { SECOND } from "../../../kernel/index.js";
import type { PayloadVerdict, WriteVerdict } from "../engine-state.js";
import {
  addFlags,
  beginSlotWrite,
  clearFlags,
  finishSlotWrite,
  otherSlot,
  type SlotName,
} from "../slots.js";
import type { Update } from "./manifest.js";
import type { UpdaterOut, UpdaterState, UpdaterTask } from "./updater-state.js";
import { endTask, nextId, setStatus, slotsFact, writeFlags } from "./updater-status.js";

/** The repository's client tries a transfer four times, and continues where it broke off. */
const TRIES_MAX = 4;
const RETRY_DELAY = SECOND;

/** Makes the other slot ineligible before anything is fetched. */
export function beginInstall(
  state: UpdaterState,
  running: SlotName,
  task: UpdaterTask,
  update: Update,
  out: UpdaterOut,
): void {
  task.update = update;
  if (state.config.slots.invalidateBeforeWrite) {
    writeFlags(state, "invalidate", clearFlags(otherSlot(running)), out);
    out.facts.push(slotsFact(state, running));
  }
  setStatus(state, running, "DOWNLOADING", out);
  resumeDownload(state, task, out);
}

export function resumeDownload(state: UpdaterState, task: UpdaterTask, out: UpdaterOut): void {
  task.awaiting = nextId(state);
  out.effects.push({
    kind: "download",
    id: task.awaiting,
    url: task.update?.images.root ?? "",
    sizeBytes: state.config.imageBytes,
    offsetBytes: task.received,
  });
}

/** Received bytes are written at once. */
export function bytesReceived(
  state: UpdaterState,
  running: SlotName,
  task: UpdaterTask,
  receivedBytes: number,
  out: UpdaterOut,
): void {
  if (receivedBytes <= task.received) return;
  if (task.received === 0) writeSlot(state, running, task, "begin", out);
  task.received = receivedBytes;
}

function writeSlot(
  state: UpdaterState,
  running: SlotName,
  task: UpdaterTask,
  step: "begin" | "finish",
  out: UpdaterOut,
): void {
  const slot = otherSlot(running);
  const version = task.update?.version ?? "";
  if (step === "begin") beginSlotWrite(state.slots, running, slot, version);
  const id = step === "begin" ? 0 : task.awaiting;
  const sizeBytes = state.config.imageBytes;
  out.effects.push({ kind: "slot-write", id, slot, step, version, sizeBytes });
}

export function downloaded(
  state: UpdaterState,
  running: SlotName,
  task: UpdaterTask,
  verdict: PayloadVerdict,
  out: UpdaterOut,
): void {
  bytesReceived(state, running, task, state.config.imageBytes, out);
  if (verdict !== "good") {
    endTask(state, task, "download-failed", out);
    setStatus(state, running, "UPDATE_AVAILABLE", out);
    return;
  }
  setStatus(state, running, "FINALIZING", out);
  task.awaiting = nextId(state);
  writeSlot(state, running, task, "finish", out);
}

export function downloadFailed(
  state: UpdaterState,
  running: SlotName,
  task: UpdaterTask,
  out: UpdaterOut,
): void {
  task.failures += 1;
  if (task.failures < TRIES_MAX) {
    task.awaiting = 0;
    out.effects.push({ kind: "arm-timer", timer: "download-retry", delay: RETRY_DELAY });
    return;
  }
  endTask(state, task, "download-failed", out);
  setStatus(state, running, "UPDATE_AVAILABLE", out);
}

/** The written image gets its try, but no priority yet: it boots only after `activate`. */
export function written(
  state: UpdaterState,
  running: SlotName,
  task: UpdaterTask,
  verdict: WriteVerdict,
  out: UpdaterOut,
): void {
  if (verdict !== "good") {
    endTask(state, task, "write-failed", out);
    setStatus(state, running, "UPDATE_AVAILABLE", out);
    return;
  }
  const slot = otherSlot(running);
  finishSlotWrite(state.slots, running, slot);
  const flags = { successful: false, tries: state.config.slots.tries };
  writeFlags(state, "install", addFlags(state.slots, slot, flags), out);
  out.facts.push(slotsFact(state, running));
  state.phase = "staged";
  endTask(state, task, null, out);
}
