import {
  Indexes,
  isAboutIdleOs,
  isBookkeeping,
  type RecordStore,
  runWithin,
} from "../analysis/timeline/index.js";
import { isEcho } from "./sources.js";

interface Term {
  readonly on: "host" | "kind" | "all";
  readonly pattern: RegExp;
  readonly inverse: boolean;
}

/** A filter of the event list. It shows the records that match every term. */
export interface Filter {
  readonly text: string;
  readonly terms: readonly Term[];
}

/**
 * Parses a filter: terms separated by spaces, all of which must match. Case doesn't matter.
 *
 *     raft|etcd        a regular expression for `host kind {data as JSON}`
 *     host:^a1$        for the host only
 *     kind:^fault\.    for the kind only
 *     !systemd         records that do not match; works with each form
 *
 * Checkpoints, stimuli and effects match only if a term names their kind.
 */
export function parseFilter(
  text: string,
): { readonly ok: true; readonly filter: Filter } | { readonly ok: false; readonly error: string } {
  const terms: Term[] = [];
  for (const word of text.split(/\s+/).filter((part) => part !== "")) {
    const inverse = word.startsWith("!");
    const bare = inverse ? word.slice(1) : word;
    const on = bare.startsWith("host:") ? "host" : bare.startsWith("kind:") ? "kind" : "all";
    const source = on === "all" ? bare : bare.slice(5);
    if (source === "") continue;
    try {
      terms.push({ on, inverse, pattern: new RegExp(source, "i") });
    } catch (error) {
      return { ok: false, error: error instanceof Error ? error.message : String(error) };
    }
  }
  return { ok: true, filter: { text: text.trim(), terms } };
}

/** The regular expression that matches exactly this text. Users see it, and `RegExp.escape` would write `web-1` as `\x77eb\x2d1`. */
export function quoted(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&").replace(/\s/g, "\\s");
}

/** The records that the list shows only with a filter. */
const HIDDEN = [isBookkeeping, isEcho, isAboutIdleOs];

const SCAN_AHEAD_MAX = 50_000;

/** How long one call may test records, in ms. */
const TEST_LIMIT_MS = 200;

/**
 * The records that match a filter.
 *
 * A million records take about a second, so the log is searched in slices that fit into a frame
 * (`advance`). Records near the cursor that were not searched yet are tested directly. A regular expression
 * that takes too long on a single record makes the filter `tooSlow`, and it then matches nothing.
 */
export class Matches {
  readonly filter: Filter;
  readonly #store: RecordStore;
  readonly #found = new Indexes();
  /** By kind id: true if the terms for kinds match it; undefined until it is tested. */
  readonly #kinds: (boolean | undefined)[] = [];
  readonly #hosts: (boolean | undefined)[] = [];
  readonly #named: (boolean | undefined)[] = [];
  readonly #rest: readonly Term[];
  readonly #isQuick: boolean;
  #read = 0;
  #tooSlow = false;

  constructor(filter: Filter, store: RecordStore) {
    this.filter = filter;
    this.#store = store;
    this.#rest = filter.terms.filter((term) => term.on === "all");
    this.#isQuick = !filter.terms.some(({ pattern }) => /[*+?{]|\(.*\|/.test(pattern.source));
  }

  /** True if one record alone takes too long to test. */
  get tooSlow(): boolean {
    return this.#tooSlow;
  }

  /** True if the filter is empty. */
  get all(): boolean {
    return this.filter.terms.length === 0;
  }

  /** Matches found so far. Without a filter, all records. */
  get count(): number {
    return this.all ? this.#store.length : this.#found.length;
  }

  /** True once the whole log has been searched. */
  get complete(): boolean {
    return this.all || this.#tooSlow || this.#read >= this.#store.length;
  }

  /** How much of the log has been searched, in percent. */
  get percent(): number {
    return this.complete ? 100 : Math.floor((100 * this.#read) / this.#store.length);
  }

  /** Searches the next records, at most this many. */
  advance(records: number): void {
    if (this.complete) return;
    const found: number[] = [];
    let next = this.#read;
    const end = Math.min(this.#store.length, this.#read + records);
    const done = this.#run(() => {
      for (; next < end; next++) if (this.#matches(next)) found.push(next);
    });
    for (const index of found) if (index < next) this.#found.push(index);
    this.#tooSlow = !done && next === this.#read;
    this.#read = next;
  }

  /** True if a record matches. */
  test(index: number): boolean {
    if (this.all) return !HIDDEN.some((hides) => hides(this.#store, index));
    if (index < this.#read) return this.#found.has(index);
    let matches = false;
    if (!this.#tooSlow)
      this.#tooSlow = !this.#run(() => {
        matches = this.#matches(index);
      });
    return matches;
  }

  /** Runs tests with a time limit, unless the patterns cannot backtrack. Returns false if it was reached. */
  #run(tests: () => void): boolean {
    if (!this.#isQuick) return runWithin(TEST_LIMIT_MS, tests);
    tests();
    return true;
  }

  #matches(index: number): boolean {
    const store = this.#store;
    const kind = store.kindIdAt(index);
    this.#kinds[kind] ??= this.#holds("kind", store.kind(index));
    if (this.#kinds[kind] === false) return false;
    this.#named[kind] ??= this.filter.terms.some(
      ({ on, inverse, pattern }) => on !== "host" && !inverse && pattern.test(store.kind(index)),
    );
    if (!this.#named[kind] && isBookkeeping(store, index)) return false;
    const host = store.hostIdAt(index);
    this.#hosts[host] ??= this.#holds("host", store.host(index));
    if (this.#hosts[host] === false) return false;
    if (this.#rest.length === 0) return true;
    const text = `${store.host(index)} ${store.kind(index)} ${store.dataText(index)}`;
    return this.#rest.every((term) => term.pattern.test(text) !== term.inverse);
  }

  #holds(on: Term["on"], text: string): boolean {
    return this.filter.terms.every(
      (term) => term.on !== on || term.pattern.test(text) !== term.inverse,
    );
  }

  /** The next or previous match from an index; -1 if there is none, or none near in records not searched yet. */
  beyond(index: number, direction: 1 | -1): number {
    if (this.all) {
      for (let next = index + direction; next >= 0 && next < this.#store.length; next += direction)
        if (this.test(next)) return next;
      return -1;
    }
    if (direction === 1 && index + 1 < this.#read) {
      const found = this.#found.after(index);
      if (found >= 0 || this.complete) return found;
      return this.#scan(this.#read, 1);
    }
    if (direction === -1 && index <= this.#read) return this.#found.before(index);
    return this.#scan(index + direction, direction);
  }

  #scan(from: number, direction: 1 | -1): number {
    if (this.#tooSlow) return -1;
    let found = -1;
    const until = from + direction * SCAN_AHEAD_MAX;
    this.#run(() => {
      for (let i = from; i !== until && i >= 0 && i < this.#store.length; i += direction) {
        if (!this.#matches(i)) continue;
        found = i;
        return;
      }
    });
    return found;
  }

  /** The number of matches up to an index, among the records searched so far. */
  countUpTo(index: number): number {
    return this.all ? index + 1 : this.#found.countUpTo(index);
  }
}
