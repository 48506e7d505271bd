/** Writes a daemon's values one after another. Those that wait together share one write of the last, which replaces the others anyway. */
export class StoreQueue {
  readonly #write: (value: unknown) => Promise<void>;
  readonly #fail: (error: unknown) => void;
  #waiting: { readonly value: unknown; readonly stored: () => void }[] = [];
  #writing: Promise<void> | null = null;

  /** @param fail - called if a write fails. Nothing is written after that */
  constructor(write: (value: unknown) => Promise<void>, fail: (error: unknown) => void) {
    this.#write = write;
    this.#fail = fail;
  }

  /** Calls `stored`, in the order of these calls, when this value or a later one is on the disk. */
  add(value: unknown, stored: () => void): void {
    this.#waiting.push({ value, stored });
    this.#writing ??= this.#writeAll().catch(this.#fail);
  }

  /** Resolves when no write is under way. */
  async idle(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    while (this.#waiting.length > 0) {
      const batch = this.#waiting;
      this.#waiting = [];
      await this.#write(batch.at(-1)?.value);
      for (const { stored } of batch) stored();
    }
    this.#writing = null;
  }
}
