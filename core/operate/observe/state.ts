import { type Micros, SECOND } from "../../kernel/index.js";
import type { Revision } from "../../models/etcd/index.js";
import type { ObservedKey } from "./events.js";

export interface ObserverConfig {
  /** Prefix of the keys; "" for all. */
  readonly prefix: string;
  /** Keys in one page. */
  readonly pageSize: number;
  /** Pause after the first failure. Doubles up to `retryMax`. */
  readonly retryMin: Micros;
  readonly retryMax: Micros;
  /**
   * After this long without a message the observer requests progress from the watch, and after the same time
   * again it gives the watch up.
   */
  readonly progressInterval: Micros;
  /**
   * The observer ends if etcd has not replied this long after the start. Once it has, the observer always
   * retries.
   */
  readonly startTimeout: Micros;
}

export const OBSERVER_DEFAULTS = {
  prefix: "",
  pageSize: 500,
  retryMin: SECOND / 5,
  retryMax: 5 * SECOND,
  progressInterval: 10 * SECOND,
  startTimeout: 10 * SECOND,
} as const satisfies ObserverConfig;

/** State of the observer, with the revision of every key under the prefix, for comparison after a gap. */
export interface ObserverState {
  readonly config: ObserverConfig;
  phase: "idle" | "ranging" | "connecting" | "watching" | "waiting" | "stopped";
  /** Id of the current range page or watch. Replies with another id are outdated. */
  id: number;
  /** "" until a member has replied. */
  cluster: string;
  /** Everything up to this revision is recorded. 0 before the first range. */
  revision: Revision;
  /** Recorded changes above `revision`, from a fragmented response that was interrupted. */
  ahead: number;
  /** Changes of a new watch to skip, because they are already recorded. */
  skip: number;
  /** Revision of the last put by key (as returned by `keyId`). */
  readonly keys: Map<string, Revision>;
  /** The range in progress; null while watching. */
  range: RangeProgress | null;
  pageSize: number;
  /** Failures since the last success. */
  failures: number;
  lastFailure: string;
  /** Whether the watch has sent anything since the last check. */
  heard: boolean;
  /** Whether progress was requested. */
  asked: boolean;
  puts: number;
  deletes: number;
}

export interface RangeProgress {
  /** Revision of all pages; 0 until the first reply. */
  revision: Revision;
  after: ObservedKey | null;
  /** For a resync: the keys that still exist. Null for the initial range. */
  readonly present: Set<string> | null;
}

/** A key as text. Keys that are not UTF-8 are marked with a byte that UTF-8 never contains. */
export function keyId(key: ObservedKey): string {
  return key.keyEncoding === "base64" ? `\ud800${key.key}` : key.key;
}

/** The key for a result of `keyId`. */
export function keyOfId(id: string): ObservedKey {
  return id.startsWith("\ud800") ? { key: id.slice(1), keyEncoding: "base64" } : { key: id };
}
