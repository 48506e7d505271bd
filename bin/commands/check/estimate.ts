/** Estimates how long the rest of some work takes, from its pace since the first report. That one has paid for cold threads. */
export class Estimate {
  #first: { readonly done: number; readonly atMs: number } | null = null;

  constructor(private readonly nowMs: () => number = Date.now) {}

  /** Forgets the pace, because other work has come in between. */
  restart(): void {
    this.#first = null;
  }

  /** Null until some work was timed. */
  leftMs(done: number, total: number): number | null {
    const atMs = this.nowMs();
    if (this.#first === null || done < this.#first.done) this.#first = { done, atMs };
    const timed = done - this.#first.done;
    return timed === 0 ? null : ((atMs - this.#first.atMs) / timed) * (total - done);
  }
}

/** Such as `, about 12 min left`; "" if that is unknown or over. */
export function timeLeft(ms: number | null): string {
  if (ms === null || ms <= 0) return "";
  const seconds = ms / 1000;
  if (seconds <= 90) return `, about ${Math.ceil(seconds / 5) * 5} s left`;
  return seconds <= 90 * 60
    ? `, about ${Math.round(seconds / 60)} min left`
    : `, about ${(seconds / 3600).toFixed(1)} h left`;
}
