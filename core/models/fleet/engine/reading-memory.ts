import type { V2Node } from "../../etcd/index.js";
import type { JobEntry } from "../process/index.js";
import type { MachineState } from "../registry/index.js";

/**
 * Caches the result for each directory of a listing. Only changed directories are processed again.
 * Listings are sorted by key.
 */
export class ListingCache<T> {
  #before: Row<T>[] = [];
  #rows: Row<T>[] = [];
  #at = 0;

  /** Starts a new listing. */
  begin(): void {
    this.#before = this.#rows;
    this.#rows = [];
    this.#at = 0;
  }

  /** The result for the next directory of the listing. */
  of(directory: V2Node, make: (directory: V2Node) => T): T {
    const { key, nodes } = directory;
    let row = this.#before[this.#at];
    while (row !== undefined && row.key !== key && row.key < key) row = this.#before[++this.#at];
    if (row?.key !== key || !isSame(row.nodes, nodes)) row = { key, nodes, made: make(directory) };
    // The store repeats the list of a directory that hasn't changed, which is the quickest to compare.
    else if (row.nodes !== nodes) row = { key, nodes, made: row.made };
    this.#rows.push(row);
    return row.made;
  }
}

interface Row<T> {
  readonly key: string;
  readonly nodes: readonly V2Node[] | undefined;
  readonly made: T;
}

/** Whether a directory is unchanged, apart from times and indexes. */
function isSame(
  before: readonly V2Node[] | undefined,
  now: readonly V2Node[] | undefined,
): boolean {
  if (before === now) return true;
  if (before === undefined || now === undefined) return false;
  if (before.length !== now.length) return false;
  for (let i = 0; i < now.length; i++) {
    const [old, node] = [before[i] as V2Node, now[i] as V2Node];
    // The store returns the same node until it is written. Nodes with a TTL are created for each
    // reply.
    if (old === node) continue;
    if (old.key !== node.key || old.value !== node.value || !isSame(old.nodes, node.nodes)) {
      return false;
    }
  }
  return true;
}

/** A directory below `/job` as the second read of a pass returns it. */
export interface Placing {
  name: string;
  readonly target: string | null;
  /** The unit of that name from the first read, or null; later with its machine. */
  entry: JobEntry | null;
  placed: JobEntry | null;
}

/** The unit files of a reading, and the results derived from them. */
export interface FilesRead {
  readonly keys: readonly string[];
  readonly hashes: ReadonlySet<string>;
  /** The units before and after those without a file were dropped. */
  readonly wanted: readonly JobEntry[];
  readonly entries: JobEntry[];
  /** Number of files that fleetd knew at that time. */
  readonly known: number;
}

/** The engine's memory of its last reading. Its entries are never modified. */
export interface ReadingMemory {
  readonly jobs: ListingCache<JobEntry | null>;
  readonly schedule: ListingCache<Placing>;
  readonly machines: ListingCache<MachineState | null>;
  files: FilesRead | null;
}

/** The memory of an engine that has not read the registry. */
export function emptyReadingMemory(): ReadingMemory {
  return {
    jobs: new ListingCache(),
    schedule: new ListingCache(),
    machines: new ListingCache(),
    files: null,
  };
}

/** Whether a listing contains the same files in the same order as before. */
export function isSameListing(keys: readonly string[], nodes: readonly V2Node[]): boolean {
  if (keys.length !== nodes.length) return false;
  for (let i = 0; i < keys.length; i++) if (keys[i] !== nodes[i]?.key) return false;
  return true;
}

/** Whether both lists contain the same entry objects. */
export function isSameList(left: readonly JobEntry[], right: readonly JobEntry[]): boolean {
  if (left.length !== right.length) return false;
  for (let i = 0; i < left.length; i++) if (left[i] !== right[i]) return false;
  return true;
}
