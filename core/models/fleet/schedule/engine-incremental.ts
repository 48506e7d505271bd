import type { FleetFixes } from "../profile.js";
import type { MachineState } from "../registry/index.js";
import {
  type Engine,
  type JobCounts,
  type PassOrder,
  passDraws,
  secondVisit,
  wholeEngine,
} from "./engine.js";
import { EngineIndex, type Turn } from "./engine-index.js";
import { Pass, type PassDraws } from "./engine-pass.js";
import type { ClusterState, EngineJob, EngineTask } from "./engine-task.js";

/** A change since the last pass. New units and machines are `put` too. */
export type EngineChange =
  | { readonly kind: "put-unit"; readonly unit: EngineJob }
  | { readonly kind: "drop-unit"; readonly name: string }
  | { readonly kind: "put-machine"; readonly machine: MachineState }
  | { readonly kind: "drop-machine"; readonly id: string };

/**
 * fleet's engine for repeated passes over one registry. It receives changes and makes the same
 * decisions as `reconcilePass` does for the whole cluster, with jobs and global units sorted by
 * name and machines by ID. The cost depends on the changes and on pending work. A pass with an
 * external order also iterates once over that order. While global units conflict, every pass uses
 * the whole cluster.
 */
export class IncrementalEngine implements Engine {
  readonly #index = new EngineIndex();
  readonly #fixes: FleetFixes;

  constructor(fixes: FleetFixes) {
    this.#fixes = fixes;
  }

  /** Applies a change. Only the order of changes to the same unit or machine matters. */
  change(change: EngineChange): void {
    switch (change.kind) {
      case "put-unit":
        this.#index.putUnit(change.unit);
        return;
      case "drop-unit":
        this.#index.dropUnit(change.name);
        return;
      case "put-machine":
        this.#index.putMachine(change.machine);
        return;
      case "drop-machine":
        this.#index.dropMachine(change.id);
    }
  }

  /** The cluster after all changes. */
  cluster(): ClusterState {
    return this.#index.cluster();
  }

  orderCounts(): number[] {
    const { jobCount: jobs, globalCount: globals } = this.#index;
    return [jobs, jobs, globals, globals, jobs + globals];
  }

  orderMatters(listed: readonly EngineTask[]): boolean {
    const { jobCount, globalCount, contested } = this.#index;
    if (listed.length > 0) return jobCount > 1 || globalCount > 1;
    return jobCount > 0 && contested;
  }

  jobCounts(): JobCounts {
    return { scheduled: this.#index.scheduledCount, waiting: this.#index.unplaced().size };
  }

  /** The tasks of one pass. The caller reports their results as changes. */
  decide(order: PassOrder | null): EngineTask[] {
    const index = this.#index;
    if (index.contested) {
      return wholeEngine(index.cluster(), this.#fixes).decide(order);
    }
    index.begin(order?.globals ?? null);
    const draws = order === null ? this.#listedDraws() : passDraws(order);
    const pass = new Pass(index, draws, this.#fixes);
    const check = (job: number): void => {
      if (pass.check(job)) index.settle(job);
    };
    const place = (job: number): void => pass.place(job);
    if (order === null) {
      this.#visitListed(index.suspects(), check);
      this.#visitListed(index.unplaced(), place);
    } else {
      this.#visitAlong(order.unscheduling, index.suspects(), check);
      this.#visitAlong(secondVisit(order), index.unplaced(), place);
    }
    if (this.#fixes.rebalances && pass.tasks.length === 0) pass.rebalance();
    index.rollBack();
    return pass.tasks;
  }

  #listedDraws(): PassDraws {
    const { jobCount, globalCount } = this.#index;
    const units = jobCount + globalCount;
    return { globalStart: () => 0, pick: (nth) => nth % units };
  }

  /**
   * Visits jobs in the listed order. Also visits later jobs on machines that change in the
   * meantime.
   */
  #visitListed(jobs: ReadonlySet<number>, visit: (job: number) => void): void {
    const index = this.#index;
    const turns = index.turns(jobs);
    const due = new Set(jobs);
    let now = 0;
    index.onTouch((job) => {
      if (due.has(job)) return;
      const turn = { job, position: index.positionOf(job) };
      if (turn.position > now) insert(turns, turn);
      due.add(job);
    });
    // The list grows while it is iterated.
    for (const { job, position } of turns) {
      now = position;
      visit(job);
    }
    index.onTouch(null);
  }

  /** As `#visitListed`, in an order given as positions in the list by name. */
  #visitAlong(
    order: readonly number[],
    jobs: ReadonlySet<number>,
    visit: (job: number) => void,
  ): void {
    const index = this.#index;
    // Each job of the fleet costs one byte comparison.
    const isDue = new Uint8Array(order.length);
    const due = new Map<number, number>();
    const add = (job: number): void => {
      const position = index.positionOf(job);
      due.set(position, job);
      isDue[position] = 1;
    };
    for (const job of jobs) add(job);
    index.onTouch(add);
    for (const position of order) {
      if (isDue[position] !== 1) continue;
      const job = due.get(position);
      if (job !== undefined) visit(job);
    }
    index.onTouch(null);
  }
}

/** Inserts a turn into a list sorted by position. */
function insert(turns: Turn[], added: Turn): void {
  let low = 0;
  let high = turns.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((turns[middle]?.position ?? 0) < added.position) low = middle + 1;
    else high = middle;
  }
  turns.splice(low, 0, added);
}
