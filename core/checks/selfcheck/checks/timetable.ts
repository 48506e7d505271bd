import { HOUR, type Micros, type NodeIndex, SECOND } from "../../../kernel/index.js";
import type { CheckedFault } from "./check.js";

/** Clocks of hosts drift by less than 0.1 %. */
const QUIET: Micros = 2 * SECOND;
const DRIFT_PER_HOUR: Micros = 4 * SECOND;

/** A fault that has begun. */
interface Disturbance {
  readonly fault: CheckedFault;
  readonly from: Micros;
  /** Infinite while it lasts. */
  until: Micros;
}

/**
 * Notes the faults of a run, and how exact the timers of each host are therefore. Only two kinds move a timer: a pause
 * delays it, and a drift stretches or shortens it. A timer that is armed ignores a step of the clock.
 */
export class Timetable {
  readonly #active = new Map<number, Disturbance>();
  /** The pauses and drifts of each host. */
  readonly #ofHost = new Map<NodeIndex, Disturbance[]>();
  #lastFault: Micros = Number.NEGATIVE_INFINITY;

  begin(id: number, fault: CheckedFault, at: Micros): void {
    const disturbance = { fault, from: at, until: Number.POSITIVE_INFINITY };
    this.#active.set(id, disturbance);
    this.#lastFault = at;
    const { kind, host } = fault;
    if (host === undefined || (kind !== "pause" && kind !== "clock-drift")) return;
    this.#ofHost.set(host, [...(this.#ofHost.get(host) ?? []), disturbance]);
  }

  end(id: number, at: Micros): void {
    const disturbance = this.#active.get(id);
    if (disturbance !== undefined) disturbance.until = at;
    this.#active.delete(id);
    this.#lastFault = at;
  }

  /** Whether there was a fault at `since` or later. */
  isDisturbed(since: Micros): boolean {
    return this.#active.size > 0 || this.#lastFault >= since;
  }

  /** Whether a pause of the host ends at this moment. The host then gets all its events at once. */
  resumes(node: NodeIndex, at: Micros): boolean {
    return this.#since(node, at).some(({ fault, until }) => fault.kind === "pause" && until === at);
  }

  /** How much too early a host's timer that was set at `since` may fire at `at`. */
  early(node: NodeIndex, since: Micros, at: Micros): Micros {
    return this.#drift(node, since, at, 1);
  }

  /** How much too late a host's timer that was set at `since` may be at `at`. */
  late(node: NodeIndex, since: Micros, at: Micros): Micros {
    let slack = this.#drift(node, since, at, -1);
    for (const { fault, from, until } of this.#since(node, since)) {
      if (fault.kind === "pause") slack += Math.min(until, at) - Math.max(from, since);
    }
    return slack;
  }

  /** What a fast (1) or slow (-1) clock adds up to. A timer keeps the drift with which it was armed. */
  #drift(node: NodeIndex, since: Micros, at: Micros, sign: 1 | -1): Micros {
    const elapsed = at - since;
    let ppm = 0;
    for (const { fault } of this.#since(node, since)) ppm += Math.max(0, sign * (fault.ppm ?? 0));
    const usual = QUIET + Math.ceil(elapsed / HOUR) * DRIFT_PER_HOUR;
    return usual + Math.ceil(elapsed * (ppm / 1_000_000));
  }

  #since(node: NodeIndex, since: Micros): readonly Disturbance[] {
    return this.#ofHost.get(node)?.filter(({ until }) => until >= since) ?? [];
  }
}

/** When something has to happen: not before the one time, and not after the other. */
export interface Appointment {
  /** When the timer was set. */
  readonly since: Micros;
  readonly from: Micros;
  readonly until: Micros;
}
