import { DAY, type Generator, HOUR, type Micros, nextBelow } from "../../kernel/index.js";
import { ERROR_CODE, type OmahaManifest } from "./service/omaha.js";

/** Failed transfers from one URL before the next one is tried, unless the server sets a number. */
const FAILURES_PER_URL = 10;
const BACKOFF_CAP_DAYS = 16;
const BACKOFF_FUZZ: Micros = 6 * HOUR;

/**
 * Progress through the URLs of one payload, stored in the preferences. Source: update_engine
 * payload_state.cc.
 */
export interface PayloadState {
  /** Identifies the payload. If it changes, everything else is reset. */
  signature: string;
  urlIndex: number;
  /** Failed transfers from the current URL since its last received byte. */
  urlFailures: number;
  /** Completed passes: all URLs have failed, or a payload was downloaded completely. */
  attempts: number;
  /** No download before this time; 0 if there is no backoff. */
  backoffUntil: Micros;
}

export function createPayloadState(): PayloadState {
  return { signature: "", urlIndex: 0, urlFailures: 0, attempts: 0, backoffUntil: 0 };
}

/** Records a response. Failures, attempts and backoff are reset if the payload has changed. */
export function setResponse(state: PayloadState, manifest: OmahaManifest): void {
  const signature = [
    manifest.version,
    manifest.sha256,
    String(manifest.sizeBytes),
    String(manifest.isDelta),
    String(manifest.maxFailureCountPerUrl),
    String(manifest.disablePayloadBackoff),
    ...manifest.urls,
  ].join("\n");
  if (signature === state.signature) {
    if (state.urlIndex >= manifest.urls.length) state.urlIndex = 0;
    return;
  }
  Object.assign(state, createPayloadState());
  state.signature = signature;
}

/** Whether the download has to wait. Deltas never do, and the server can disable the backoff. */
export function shouldBackOff(state: PayloadState, manifest: OmahaManifest, now: Micros): boolean {
  if (manifest.isDelta || manifest.disablePayloadBackoff) return false;
  return state.backoffUntil > now;
}

/** Records received bytes. The URL works, so its failures are reset. */
export function downloadProgressed(state: PayloadState): void {
  state.urlFailures = 0;
}

/** Records a complete download. The attempt counts even if the installation fails. */
export function downloadCompleted(
  state: PayloadState,
  manifest: OmahaManifest,
  now: Micros,
  generator: Generator,
): void {
  countAttempt(state, manifest, now, generator);
}

/**
 * Records a failed update. After an error in the payload the next URL is used immediately.
 * Connection errors are counted. All other errors have no effect on the URL.
 */
export function updateFailed(
  state: PayloadState,
  manifest: OmahaManifest,
  code: number,
  now: Micros,
  generator: Generator,
): void {
  switch (code) {
    case ERROR_CODE.payloadHashMismatch:
    case ERROR_CODE.payloadSizeMismatch:
    case ERROR_CODE.payloadVerification:
      advanceUrl(state, manifest, now, generator);
      return;
    case ERROR_CODE.downloadTransfer:
      state.urlFailures += 1;
      if (state.urlFailures >= (manifest.maxFailureCountPerUrl ?? FAILURES_PER_URL)) {
        advanceUrl(state, manifest, now, generator);
      }
      return;
    default:
      return;
  }
}

function advanceUrl(
  state: PayloadState,
  manifest: OmahaManifest,
  now: Micros,
  generator: Generator,
): void {
  state.urlFailures = 0;
  state.urlIndex += 1;
  if (state.urlIndex < manifest.urls.length) return;
  state.urlIndex = 0;
  countAttempt(state, manifest, now, generator);
}

/** Attempt n delays the next one by 2^(n-1) days, at most 16, plus or minus six hours. */
function countAttempt(
  state: PayloadState,
  manifest: OmahaManifest,
  now: Micros,
  generator: Generator,
): void {
  if (manifest.isDelta) return;
  state.attempts += 1;
  const days = state.attempts > 5 ? BACKOFF_CAP_DAYS : 2 ** (state.attempts - 1);
  const fuzzSeconds = (2 * BACKOFF_FUZZ) / 1_000_000;
  const fuzz = nextBelow(generator, fuzzSeconds + 1) * 1_000_000 - BACKOFF_FUZZ;
  state.backoffUntil = now + Math.min(days, BACKOFF_CAP_DAYS) * DAY + fuzz;
}
