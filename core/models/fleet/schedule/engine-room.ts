import type { NamedUnit } from "./able-to-run.js";

/** The engine's view of one machine. Units are numbers in the index that owns it. */
export interface Room {
  readonly jobs: Set<number>;
  /**
   * Whether `jobs` is sorted by name, except for jobs that the current pass moved here, which come
   * last.
   */
  ordered: boolean;
  /** Number of jobs that have conflicts, replace others or require peers. */
  repelling: number;
  replacing: number;
  touchy: number;
  /** The global units on the machine. Null if they must be computed again. */
  globals: readonly number[] | null;
}

/** A machine without units. */
export function emptyRoom(): Room {
  return { jobs: new Set(), ordered: true, repelling: 0, replacing: 0, touchy: 0, globals: null };
}

/** Updates the counters after a job was added (1) or removed (-1). */
export function countJob(room: Room, unit: NamedUnit, by: 1 | -1): void {
  const { conflicts, replaces } = unit.requirements;
  if (conflicts.length > 0) room.repelling += by;
  if (replaces.length > 0) room.replacing += by;
  if (interacts(unit)) room.touchy += by;
}

/** Whether the unit and other units on its machine can affect each other. */
export function interacts({ requirements: { peers, conflicts, replaces } }: NamedUnit): boolean {
  return peers.length > 0 || conflicts.length > 0 || replaces.length > 0;
}

/** A log of machines with changes. Old entries are dropped. */
export class RoomChanges {
  #machines: number[] = [];
  #forgotten = 0;

  /** @param limit - approximate number of entries to keep */
  add(machine: number, limit: number): void {
    this.#machines.push(machine);
    if (this.#machines.length <= limit) return;
    this.#forgotten += this.#machines.length;
    this.#machines = [];
  }

  /** The total number of changes. */
  get count(): number {
    return this.#forgotten + this.#machines.length;
  }

  /** The machines of all changes after the first `count`. Null if some of them were dropped. */
  since(count: number): readonly number[] | null {
    return count < this.#forgotten ? null : this.#machines.slice(count - this.#forgotten);
  }
}
