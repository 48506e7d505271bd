/** Decides when the client may write, if it cannot simply write all the time. */
import { type Micros, SECOND } from "../../core/kernel/index.js";
import { type Fault, isBatch } from "../../sim/scenario/index.js";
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
/** After the faults, each failed request may rid a pool of one dead connection, so the pause is shorter. */
const RECOVERY_PAUSE: Micros = SECOND;

export class Pace {
  /** Writes that have taken effect, or may have. */
  #used = 0;
  #failingSince: Micros | null = null;
  /** Whether a write has been confirmed since the faults ended. */
  #hasResumed = false;
  readonly #faults: readonly Fault[];
  readonly #calmFrom: Micros;

  constructor(private readonly client: Client) {
    const { plan } = client.process.run.simulation;
    this.#faults = plan.faults;
    this.#calmFrom = Math.max(0, ...plan.faults.map(({ at, duration }) => at + duration));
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
    if (workload.auditAt === undefined) return Math.min(Math.ceil(due), budget);
    // A short run reports the time until the next confirmed write, which must not be that of the client's own pause.
    // So one write is kept for the end of the faults.
    if (now >= this.#calmFrom && !this.#hasResumed) return Number.POSITIVE_INFINITY;
    return Math.min(Math.ceil(due), Math.max(1, budget - 1));
  }

  /** Makes a write if the budget allows one now. */
  async spend(write: () => Promise<Exchange>): Promise<Exchange | null> {
    if (this.#used >= this.#allowed) return null;
    this.#used++;
    const isAfterFaults = this.client.now >= this.#calmFrom;
    const reply = await write();
    this.#hasResumed ||= isAfterFaults && reply.outcome === "ok";
    if (reply.outcome !== "ok" && reply.outcome !== "silent") this.#used--;
    this.#failingSince = reply.outcome === "ok" ? null : (this.#failingSince ?? reply.at);
    return reply;
  }

  /** The pause after a write. A short run slows down during a long outage, until its faults end. */
  pause(usual: Micros): Micros {
    const { now, workload } = this.client;
    const isShort = workload.auditAt !== undefined;
    // A batch skips the writes of its outages, and needs the next one right after them.
    if (this.#faults.some(isBatch)) return usual;
    if (!isShort || now - (this.#failingSince ?? now) < OUTAGE.after) return usual;
    if (now >= this.#calmFrom + OUTAGE.after) return RECOVERY_PAUSE;
    return Math.max(usual, Math.min(OUTAGE.pause, this.#calmFrom - now));
  }
}
