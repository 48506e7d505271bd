const KEEP_MS = 500;

/** A projection is kept so many times as long as it took, so that viewers leave most of the time to hosts. */
const KEEP_PER_COST = 10;

const KEEP_MS_MAX = 5_000;
const ENTRIES_MAX = 256;

/** The latest projections as JSON, so that many viewers cost no more than one. */
export class RecentViews {
  readonly #views = new Map<string, { readonly json: string; readonly untilMs: number }>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  json(key: string, project: () => unknown): string {
    const startMs = this.#nowMs();
    const known = this.#views.get(key);
    if (known !== undefined && startMs < known.untilMs) return known.json;
    const json = JSON.stringify(project());
    const endMs = this.#nowMs();
    const keepMs = Math.min(Math.max(KEEP_MS, (endMs - startMs) * KEEP_PER_COST), KEEP_MS_MAX);
    for (const [old, { untilMs }] of this.#views) if (untilMs <= endMs) this.#views.delete(old);
    if (this.#views.size < ENTRIES_MAX) this.#views.set(key, { json, untilMs: endMs + keepMs });
    return json;
  }

  /** Call it after a change, which must be visible in the next read. */
  forget(): void {
    this.#views.clear();
  }
}
