const WINDOW_SECONDS = 10;
const ADDRESSES_MAX = 200_000;

/** Counts the requests of each address in windows of ten seconds. */
export class RateLimit {
  readonly #requests = new Map<string, number>();
  readonly #perWindow: number;
  #endsMs = 0;

  constructor(perSecond: number) {
    this.#perWindow = perSecond * WINDOW_SECONDS;
  }

  /** Counts a request. Returns 0 if it may pass, and else the seconds to wait. */
  waitOf(address: string, nowMs: number): number {
    if (nowMs >= this.#endsMs || this.#requests.size >= ADDRESSES_MAX) {
      this.#requests.clear();
      this.#endsMs = nowMs + WINDOW_SECONDS * 1_000;
    }
    const requests = (this.#requests.get(address) ?? 0) + 1;
    this.#requests.set(address, requests);
    return requests <= this.#perWindow ? 0 : Math.ceil((this.#endsMs - nowMs) / 1_000);
  }
}
