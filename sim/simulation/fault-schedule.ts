import type { Micros } from "../../core/kernel/index.js";
import { type Fault, isTimed, type MadeFault } from "../scenario/index.js";
import type { FaultInjector, World } from "../world/index.js";

type FaultyWorld = World & { readonly scenarioEndsAt: Micros };

/** Begins and ends the faults of a run at their times, and records that. */
export class FaultSchedule {
  /** Active faults, by ID. */
  readonly active = new Map<number, Fault>();
  /** Time at which the last fault ended; 0 if none has. */
  until: Micros = 0;
  /** Whether no further fault may begin. */
  isClosed = false;
  /** Above the IDs of all faults so far. */
  nextId = 0;

  readonly #world: FaultyWorld;
  readonly #injector: FaultInjector;
  readonly #changed: () => void;
  /** Streams between members that are stalled. */
  #stalls = 0;

  /** @param changed - called when a fault has begun or ended */
  constructor(world: FaultyWorld, injector: FaultInjector, changed: () => void) {
    this.#world = world;
    this.#injector = injector;
    this.#changed = changed;
  }

  /** @param after - the step for which it has waited, in words */
  add(fault: Fault, after?: string): void {
    this.nextId = Math.max(this.nextId, fault.id + 1);
    if (!isTimed(fault)) return;
    const begin = (aimed: Fault): void => this.#begin(aimed, after);
    this.#world.schedule(fault.at, () => this.#injector.aim(fault, begin));
    this.#world.schedule(fault.at + fault.duration, () => this.end(fault.id));
  }

  /** Begins a fault now. Its maker ends it, so the record only has the longest time that it may last. */
  make(made: MadeFault, longest: Micros): () => void {
    const { faults } = this.#world.scenario;
    if (faults.kind === "budget" && faults.budget.except?.includes(made.kind)) return () => {};
    const id = this.nextId++;
    this.#begin({ id, at: this.#world.at, duration: longest, ...made });
    return () => this.end(id);
  }

  #begin(fault: Fault, after?: string): void {
    if (this.isClosed || this.#world.at > this.#world.scenarioEndsAt) return;
    this.#world.record("", "fault.begin", { id: fault.id, fault, ...(after && { after }) }, null);
    this.active.set(fault.id, fault);
    this.#injector.begin(fault);
    this.#changed();
  }

  end(id: number): void {
    this.#injector.giveUp(id);
    const fault = this.active.get(id);
    if (fault === undefined) return;
    this.active.delete(id);
    this.until = this.#world.at;
    this.#world.record("", "fault.end", { id }, null);
    this.#injector.end(fault);
    this.#changed();
  }

  /** A stalled stream outlasts the fault that caused it, so checks count all stalls as one more fault. */
  noteStall(isStalled: boolean): void {
    const { at, invariants } = this.#world;
    this.#stalls += isStalled ? 1 : -1;
    if (this.#stalls === (isStalled ? 1 : 0)) {
      const data = { id: -1, fault: { kind: "stall" } };
      invariants.observeService(isStalled ? "fault.begin" : "fault.end", data, at, -1);
    }
    this.until = at;
    // Not at once, because a step of a host may be under way.
    this.#world.schedule(at, this.#changed);
  }
}
