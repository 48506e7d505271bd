/** Decides when the client may write, if it cannot simply write all the time. */
import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { type Fault, follows, isBatch } from "../../../sim/scenario/index.js";
import type { Client } from "./client.js";
import type { Exchange } from "./exchange.js";

/** The usual rate of the client. */
const WRITES_PER_SECOND = 6;
/** The writes for a fault begin at least so long before it, and go on after it, because a fault at a call waits for one. */
const AROUND_FAULT = { before: 1.5 * SECOND, after: SECOND } as const;
/** Entries that are left for the new writes of the audit. */
const RESERVE_MAX = 3;
/** In an outage each request may cost a stack trace, and proves nothing new. */
const OUTAGE = { after: 3 * SECOND, pause: 4 * SECOND } as const;

export class Pace {
  /** Writes that have taken effect, or may have. */
  #used = 0;
  #failingSince: Micros | null = null;
  readonly #faults: readonly Fault[];

  constructor(private readonly client: Client) {
    this.#faults = client.process.run.simulation.plan.faults;
  }

  /** Each fault gets an equal share of `maxWrites`, most of it just before it begins. */
  get #allowed(): number {
    const { now, workload } = this.client;
    const { maxWrites } = workload;
    if (maxWrites === undefined) return Number.POSITIVE_INFINITY;
    const budget = maxWrites - Math.min(RESERVE_MAX, Math.floor(maxWrites / 3));
    if (this.#faults.length === 0) return budget;
    const share = budget / this.#faults.length;
    const lead = Math.max(AROUND_FAULT.before, (share / WRITES_PER_SECOND) * SECOND);
    const parts = this.#faults.map(({ at }) => (now - at + lead) / (lead + AROUND_FAULT.after));
    const due = parts.reduce((sum, part) => sum + share * Math.min(Math.max(part, 0), 1), 0);
    return Math.min(Math.ceil(due), budget);
  }

  /** Makes a write if the budget allows one now. */
  async spend(write: () => Promise<Exchange>): Promise<Exchange | null> {
    if (this.#used >= this.#allowed) return null;
    this.#used++;
    const reply = await write();
    if (reply.outcome !== "ok" && reply.outcome !== "silent") this.#used--;
    this.#failingSince = reply.outcome === "ok" ? null : (this.#failingSince ?? reply.at);
    return reply;
  }

  /** The pause after a write. A short run slows down during a long outage, until its faults end. */
  pause(usual: Micros): Micros {
    const { now, workload, process } = this.client;
    const isShort =
      workload.auditAt !== undefined && follows(process.run.simulation.scenario, "drills");
    // A batch skips the writes of its outages, and needs the next one right after them.
    if (this.#faults.some(isBatch)) return usual;
    if (!isShort || now - (this.#failingSince ?? now) < OUTAGE.after) return usual;
    const calmFrom = Math.max(0, ...this.#faults.map(({ at, duration }) => at + duration));
    return Math.max(usual, Math.min(OUTAGE.pause, calmFrom - now));
  }
}
