import type { KeyValue, Revision } from "../api/index.js";

/** A hash of the key space. Members with the same history have the same hash, and so does a real etcd. */
export interface KvHash {
  /** CRC-32C, unsigned. */
  readonly hash: number;
  /** Revision of the last compaction at that time; -1 if there was none. */
  readonly compactRevision: Revision;
  /** The last revision that the hash includes. */
  readonly revision: Revision;
}

/** One change of one key, which etcd stores under (main, sub). `kv` is null for a deletion. */
export interface Row {
  readonly main: Revision;
  readonly sub: number;
  readonly key: string;
  readonly kv: KeyValue | null;
  /**
   * Removed from the backend by a compaction, but still in the index. Reading it ends the process, as in
   * etcd.
   */
  readonly lost?: true;
}
