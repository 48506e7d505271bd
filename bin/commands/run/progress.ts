import type { Micros } from "../../../core/kernel/index.js";
import { formatDuration } from "../../../core/view/index.js";
import { type LiveScreen, liveScreen } from "../../terminal/live-screen.js";

/** Shows the progress of a run on standard error: as a live screen on a terminal, elsewhere as a line per quarter. */
export class Progress {
  readonly #screen: LiveScreen;
  readonly #printsQuarters: boolean;
  readonly #started = Date.now();
  #quarter = 0;

  constructor(enabled: boolean) {
    this.#screen = liveScreen({ enabled });
    this.#printsQuarters = enabled && process.stderr.isTTY !== true;
  }

  /** @param at - simulated time, of `duration` in total */
  show(at: Micros, duration: Micros, events: number): void {
    const part = duration === 0 ? 1 : at / duration;
    const title = this.#line(at, part, events);
    this.#screen.show({ title, done: at, total: duration });
    if (this.#printsQuarters && Math.floor(part * 4) > this.#quarter) {
      this.#quarter = Math.floor(part * 4);
      process.stderr.write(`${title}\n`);
    }
  }

  /** Clears the screen. */
  done(): void {
    this.#screen.close();
  }

  #line(at: Micros, part: number, events: number): string {
    const wall = Math.max(Date.now() - this.#started, 1);
    const percent = `${Math.floor(part * 100)} %`.padStart(5);
    const rate = `${Math.round(events / wall)} k events/s`;
    const speed = `${Math.round(at / wall / 1000)}x real time`;
    return `${percent}  ${formatDuration(at)} simulated, ${rate}, ${speed}`;
  }
}
