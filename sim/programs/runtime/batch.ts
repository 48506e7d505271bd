import {
  type BatchPoint,
  idPrefixOf,
  readBatchPoint,
  writeBatchPoint,
} from "../../scenario/index.js";

/** A batch only tells processes apart. */
interface Process {
  readonly host: string;
}

/**
 * The state of a fault that strikes several points in turn, each in another process. After a strike it waits until the built-in
 * client has seen the service recover.
 */
export class Batch {
  /** The points that it may still strike, by their ids and in the order of the plan. */
  readonly open: Map<string, BatchPoint>;
  /** As the plan has them. */
  readonly struck: string[] = [];
  /** The process of the latest strike. */
  victim: Process | null = null;
  #isArmed = true;
  /** A process that is about to be restarted. */
  #spared: Process | null = null;
  readonly #visited = new WeakMap<Process, Set<string>>();
  readonly #prefixes = new Map<string, string>();

  constructor(points: readonly string[]) {
    this.open = new Map(points.map(readBatchPoint).map((point) => [point.id, point]));
  }

  /** Lets it strike again, but not this process. */
  arm(spared: Process | null): void {
    this.#isArmed = true;
    this.#spared = spared;
  }

  /** Whether a call of this name may be an open point. */
  awaits(name: string): boolean {
    const prefix = this.#prefixes.getOrInsertComputed(name, () => idPrefixOf(name));
    for (const id of this.open.keys()) if (id.startsWith(prefix)) return true;
    return false;
  }

  hasVisited(process: Process, id: string): boolean {
    return this.#visited.get(process)?.has(id) === true;
  }

  /** Notes a call. As in a run of its own, only a process's first visit counts: the first write to a log is that of its header. */
  strikes(process: Process, id: string): boolean {
    const point = this.open.get(id);
    if (point === undefined || this.hasVisited(process, id)) return false;
    this.#visited.set(process, (this.#visited.get(process) ?? new Set<string>()).add(id));
    if (!this.#isArmed || process === this.#spared) return false;
    this.#isArmed = false;
    this.victim = process;
    this.open.delete(id);
    this.struck.push(writeBatchPoint(point));
    return true;
  }
}
