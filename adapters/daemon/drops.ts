import { MINUTE } from "../../core/kernel/index.js";
import type { LiveClock } from "../live/index.js";
import type { DropReason } from "./handle.js";
import type { Drops } from "./machine.js";

/**
 * Counts dropped datagrams. It reports the first of each reason at once, and later ones as a sum once a minute, so that garbage
 * cannot push the daemon's steps out of the log.
 */
export class DropCounter {
  readonly totals: Record<DropReason, number> = {
    noPeer: 0,
    noMessage: 0,
    otherProgram: 0,
    notPlain: 0,
    overflow: 0,
  };
  readonly #clock: LiveClock;
  readonly #report: (drops: Drops) => void;
  /** The reasons that were reported within the last minute, with what has been dropped since. */
  readonly #recent = new Map<DropReason, { count: number; from: string; cancel(): void }>();

  constructor(clock: LiveClock, report: (drops: Drops) => void) {
    this.#clock = clock;
    this.#report = report;
  }

  add(reason: DropReason, from: string, count = 1): void {
    this.totals[reason] += count;
    const recent = this.#recent.get(reason);
    if (recent === undefined) {
      this.#reportAndWait({ reason, count, from });
      return;
    }
    recent.count += count;
    recent.from = from;
  }

  /** Reports the rest, and cancels the timers. */
  flush(): void {
    for (const [reason, { count, from, cancel }] of this.#recent) {
      this.#recent.delete(reason);
      cancel();
      if (count > 0) this.#report({ reason, count, from });
    }
  }

  #reportAndWait(drops: Drops): void {
    const { reason } = drops;
    const cancel = this.#clock.after(MINUTE, () => {
      const { count, from } = recent;
      this.#recent.delete(reason);
      if (count > 0) this.#reportAndWait({ reason, count, from });
    });
    const recent = { count: 0, from: "", cancel };
    this.#recent.set(reason, recent);
    this.#report(drops);
  }
}
