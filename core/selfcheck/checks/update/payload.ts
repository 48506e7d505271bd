import { DAY, HOUR, type Micros } from "../../../kernel/index.js";
import type { OmahaManifest } from "../../../update/index.js";

/** Broken downloads from one address before the next one is used. */
const FAILURES = 10;

/** Attempts are delayed by up to 16 days, more or less by 6 hours. */
const LONGEST_DAYS = 16;
const FUZZ: Micros = 6 * HOUR;

/**
 * From where update_engine downloads, and when. Bad payloads lead to the next address at once, and broken downloads
 * after ten of them. When all addresses have failed or a payload was complete, the next attempt is delayed by twice as
 * many days as the one before.
 */
export class PayloadRules {
  /** The place of the address in the manifest. */
  address = 0;
  #failures = 0;
  #attempts = 0;
  /** The next attempt is not before this time, plus or minus the fuzz. */
  #notBefore: Micros = Number.NEGATIVE_INFINITY;
  #last = "";

  /** The service offers a payload. Another one than the last time begins anew. */
  offer(manifest: OmahaManifest): void {
    const text = JSON.stringify(manifest);
    if (text === this.#last) return;
    this.#last = text;
    this.address = 0;
    this.#failures = 0;
    this.#attempts = 0;
    this.#notBefore = Number.NEGATIVE_INFINITY;
  }

  /** Whether a download has to wait; null if that depends on chance. */
  mustWait({ isDelta, disablePayloadBackoff }: OmahaManifest, now: Micros): boolean | null {
    if (isDelta || disablePayloadBackoff || now > this.#notBefore + FUZZ) return false;
    return now < this.#notBefore - FUZZ ? true : null;
  }

  received(): void {
    this.#failures = 0;
  }

  /** The payload is complete. */
  complete(manifest: OmahaManifest, now: Micros): void {
    this.#countAttempt(manifest, now);
  }

  /** The complete payload is not what was announced. */
  isBad(manifest: OmahaManifest, now: Micros): void {
    this.#advance(manifest, now);
  }

  /** The download broke off too often. */
  broke(manifest: OmahaManifest, now: Micros): void {
    this.#failures += 1;
    if (this.#failures === (manifest.maxFailureCountPerUrl ?? FAILURES)) {
      this.#advance(manifest, now);
    }
  }

  #advance(manifest: OmahaManifest, now: Micros): void {
    this.#failures = 0;
    this.address = (this.address + 1) % manifest.urls.length;
    if (this.address === 0) this.#countAttempt(manifest, now);
  }

  #countAttempt({ isDelta }: OmahaManifest, now: Micros): void {
    if (isDelta) return;
    this.#notBefore = now + Math.min(2 ** this.#attempts, LONGEST_DAYS) * DAY;
    this.#attempts += 1;
  }
}
