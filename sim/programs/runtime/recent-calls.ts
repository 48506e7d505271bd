import type { Micros } from "../../../core/kernel/index.js";
import { type Site, tellingFrames } from "./frames.js";

const CALLS_MAX = 6;

/** A call, and how often it was repeated up to `at`. */
interface RecentCall {
  readonly call: string;
  readonly frames: readonly string[];
  readonly at: Micros;
  readonly count: number;
}

/** The last file calls of a process. They often show a wrong order where the struck call alone does not. */
export class RecentCalls {
  #calls: readonly RecentCall[] = [];

  get all(): readonly RecentCall[] {
    return this.#calls;
  }

  add(call: string, site: Site, at: Micros): void {
    const frames = tellingFrames(site);
    // Two, so that a loop of a write and a sync is folded as well.
    const same = this.#calls
      .slice(-2)
      .find((each) => each.call === call && each.frames.join() === frames.join());
    const latest = { call, frames, at, count: (same?.count ?? 0) + 1 };
    this.#calls = [...this.#calls.filter((each) => each !== same), latest].slice(-CALLS_MAX);
  }
}
