import { type Micros, SECOND, unreachable } from "../../kernel/index.js";
import type { PayloadVerdict, UpdateState, WriteVerdict } from "./engine-state.js";
import {
  arm,
  awaitAnswer,
  fail,
  manifestOf,
  sendEvent,
  setStatus,
  slotsFact,
  type UpdateOut,
  writeFlags,
} from "./engine-status.js";
import { downloadCompleted, downloadProgressed } from "./payload.js";
import { ERROR_CODE, EVENT_TYPE } from "./service/omaha.js";
import {
  addFlags,
  beginSlotWrite,
  clearFlags,
  finishSlotWrite,
  otherSlot,
  prioritize,
  type SlotName,
} from "./slots.js";

/** libcurl_http_fetcher resumes a broken download 20 times, after 20 s each. */
const RESUMES_MAX = 20;
const RESUME_DELAY: Micros = 20 * SECOND;

export function beginDownload(state: UpdateState, running: SlotName, out: UpdateOut): void {
  const { sizeBytes, urls } = manifestOf(state);
  const url = urls[state.prefs.payload.urlIndex] ?? urls[0] ?? "";
  state.stage = "download";
  const id = awaitAnswer(state);
  out.effects.push({ kind: "download", id, url, sizeBytes, offsetBytes: state.received });
  if (state.received > 0) setStatus(state, running, "DOWNLOADING", out);
}

export function bytesReceived(
  state: UpdateState,
  running: SlotName,
  receivedBytes: number,
  out: UpdateOut,
): void {
  state.received = receivedBytes;
  downloadProgressed(state.prefs.payload);
  if (!state.writing) beginWrite(state, running, out);
}

/**
 * Payload operations are applied as they arrive, so the first byte already damages the old image.
 */
function beginWrite(state: UpdateState, running: SlotName, out: UpdateOut): void {
  const slot = otherSlot(running);
  const { sizeBytes, version } = manifestOf(state);
  state.writing = true;
  setStatus(state, running, "DOWNLOADING", out);
  if (state.config.slots.invalidateBeforeWrite) {
    writeFlags(state, "invalidate", clearFlags(slot), out);
  }
  beginSlotWrite(state.slots, running, slot, version);
  out.effects.push({ kind: "slot-write", id: 0, slot, step: "begin", version, sizeBytes });
  out.facts.push(slotsFact(state, running));
}

export function downloaded(
  state: UpdateState,
  running: SlotName,
  verdict: PayloadVerdict,
  now: Micros,
  out: UpdateOut,
): void {
  const manifest = manifestOf(state);
  bytesReceived(state, running, manifest.sizeBytes, out);
  if (verdict !== "good") {
    fail(state, running, payloadError(verdict), now, out);
    return;
  }
  downloadCompleted(state.prefs.payload, manifest, now, state.generator);
  setStatus(state, running, "FINALIZING", out);
  state.stage = "report-download-finished";
  sendEvent(state, running, EVENT_TYPE.downloadFinished, out);
}

export function downloadFailed(
  state: UpdateState,
  running: SlotName,
  now: Micros,
  out: UpdateOut,
): void {
  if (state.resumes >= RESUMES_MAX) {
    fail(state, running, ERROR_CODE.downloadTransfer, now, out);
    return;
  }
  state.resumes += 1;
  state.stage = "download-pause";
  arm("download-resume", RESUME_DELAY, out);
}

export function finishWrite(state: UpdateState, running: SlotName, out: UpdateOut): void {
  const slot = otherSlot(running);
  const { sizeBytes, version } = manifestOf(state);
  state.stage = "write";
  const id = awaitAnswer(state);
  out.effects.push({ kind: "slot-write", id, slot, step: "finish", version, sizeBytes });
}

export function written(
  state: UpdateState,
  running: SlotName,
  verdict: WriteVerdict,
  now: Micros,
  out: UpdateOut,
): void {
  state.writing = false;
  if (verdict !== "good") {
    fail(state, running, writeError(verdict), now, out);
    return;
  }
  finishSlotWrite(state.slots, running, otherSlot(running));
  selectSlot(state, running, out);
  state.prefs.previousVersion = state.slots[running].version;
  state.stage = "report-complete";
  sendEvent(state, running, EVENT_TYPE.updateComplete, out);
}

/**
 * Selects the new slot for the next boot. postinst writes the partition table twice, and the power
 * may fail in between.
 */
function selectSlot(state: UpdateState, running: SlotName, out: UpdateOut): void {
  const slot = otherSlot(running);
  const { slots } = state.config;
  const flags = { successful: false, tries: slots.tries };
  writeFlags(state, "install", addFlags(state.slots, slot, flags), out);
  writeFlags(state, "prioritize", prioritize(state.slots, slot), out);
  out.facts.push(slotsFact(state, running));
}

function payloadError(verdict: Exclude<PayloadVerdict, "good">): number {
  switch (verdict) {
    case "hash-mismatch":
      return ERROR_CODE.payloadHashMismatch;
    case "size-mismatch":
      return ERROR_CODE.payloadSizeMismatch;
    case "bad-signature":
      return ERROR_CODE.payloadVerification;
    default:
      return unreachable(verdict);
  }
}

function writeError(verdict: Exclude<WriteVerdict, "good">): number {
  switch (verdict) {
    case "bad-root-hash":
      return ERROR_CODE.newRootfsVerification;
    case "bad-kernel-hash":
      return ERROR_CODE.newKernelVerification;
    case "postinst-failed":
      return ERROR_CODE.postinstallRunner;
    default:
      return unreachable(verdict);
  }
}
