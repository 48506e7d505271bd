import type { Micros } from "../../../core/kernel/index.js";
import { formatDuration } from "../../../core/view/index.js";
import { type LiveScreen, liveScreen } from "../../terminal/live-screen.js";

const SILENCE_MAX_MS = 60_000;

/** Shows the progress of a run on standard error: as a live screen on a terminal, elsewhere as a line per quarter, and at least one per minute. */
export class Progress {
  readonly #screen: LiveScreen;
  readonly #printsQuarters: boolean;
  readonly #started = Date.now();
  #quarter = 0;
  #printedAt = Date.now();

  constructor(enabled: boolean) {
    this.#screen = liveScreen({ enabled });
    this.#printsQuarters = enabled && process.stderr.isTTY !== true;
  }

  /** @param at - simulated time, of `duration` in total. That is null for a run that ends when its work is done */
  show(at: Micros, duration: Micros | null, events: number): void {
    const part = duration === null ? null : duration === 0 ? 1 : at / duration;
    const title = this.#line(at, part, events);
    this.#screen.show(duration === null ? { title } : { title, done: at, total: duration });
    const quarter = Math.floor((part ?? 0) * 4);
    const isDue = quarter > this.#quarter || Date.now() - this.#printedAt >= SILENCE_MAX_MS;
    if (this.#printsQuarters && isDue) {
      this.#quarter = quarter;
      this.#printedAt = Date.now();
      process.stderr.write(`${title}\n`);
    }
  }

  /** Clears the screen. */
  done(): void {
    this.#screen.close();
  }

  #line(at: Micros, part: number | null, events: number): string {
    const wall = Math.max(Date.now() - this.#started, 1);
    const percent = part === null ? "" : `${Math.floor(part * 100)} %  `.padStart(7);
    const rate = `${Math.round(events / wall)} k events/s`;
    const speed = `${Math.round(at / wall / 1000)}x real time`;
    return `${percent}${formatDuration(at)} simulated, ${rate}, ${speed}`;
  }
}
