import type { Bytes } from "../../../kernel/index.js";
import {
  append,
  applySnapshot,
  createMemoryStorage,
  EMPTY_HARD_STATE,
  type Entry,
  entrySize,
  type HardState,
  type LogIndex,
  type MemoryStorage,
  type Snapshot,
  setHardState,
} from "../../raft/index.js";
import type { LogData } from "./log-data.js";
import type { StoreImage } from "./snapshot.js";

/** First record of the WAL. Ids are 16 hex digits. */
export interface DiskIdentity {
  readonly memberId: string;
  readonly clusterId: string;
}

/** One write to the WAL or to a snapshot file. */
export type DiskRecord =
  | { readonly kind: "identity"; readonly identity: DiskIdentity }
  | { readonly kind: "entries"; readonly entries: readonly Entry<LogData>[] }
  | { readonly kind: "hard-state"; readonly hardState: HardState }
  | { readonly kind: "snapshot"; readonly snapshot: Snapshot<StoreImage> };

/**
 * A restart of the member, which restored the checks that an alarm had disabled (etcd 3.4). A replay of the log would not
 * repeat that. Kept until a snapshot covers it.
 */
export interface CrashEffect {
  /** The log index after which the change takes effect, at every replay. */
  readonly index: LogIndex;
}

/**
 * What a crash leaves: the WAL since the last snapshot, the hard state and the snapshot file.
 *
 * There is no database. A real member has one (bbolt), and commits it every 100 ms or 10,000 writes together
 * with the index of the last entry in it, the consistent index. After a crash it replays the log from the
 * last snapshot and skips the entries that the database already has. Because the stores depend only on the
 * applied entries, replaying all entries gives the same result, whenever the database was last committed.
 * Only a bug that commits the index without the data, or the reverse, makes a difference; its results are
 * kept in `crashEffects`.
 */
export interface Durable {
  identity: DiskIdentity | null;
  hardState: HardState;
  snapshot: Snapshot<StoreImage> | null;
  /** Consecutive, starting after the snapshot. */
  entries: Entry<LogData>[];
  /** Changes by crashes, for entries that no snapshot covers. */
  crashEffects: CrashEffect[];
}

/**
 * The disk of one member: what is durable, and in `pending`, in order, the later writes that a crash may
 * lose. `written` counts all records, `synced` the durable ones.
 */
export interface Disk {
  durable: Durable;
  pending: DiskRecord[];
  written: number;
  synced: number;
  /** How often a member has started on this disk. */
  starts: number;
  /** Whether a record of the log is damaged. Members notice it only when they read the log, at their start. */
  damaged?: true;
}

export function createDisk(): Disk {
  return {
    durable: {
      identity: null,
      hardState: EMPTY_HARD_STATE,
      snapshot: null,
      entries: [],
      crashEffects: [],
    },
    pending: [],
    written: 0,
    synced: 0,
    starts: 0,
  };
}

/** Writes a record without waiting for the disk. Returns its number, for `sync`. */
export function write(disk: Disk, record: DiskRecord): number {
  // Usually one record is pending; a list literal allocates space for one only.
  if (disk.pending.length === 0) disk.pending = [record];
  else disk.pending.push(record);
  disk.written++;
  return disk.written;
}

/** Approximate size of a record on disk. */
export function recordBytes(record: DiskRecord): Bytes {
  switch (record.kind) {
    case "identity":
      return 40;
    case "entries": {
      let bytes = 0;
      for (const entry of record.entries) bytes += 16 + entrySize(entry);
      return bytes;
    }
    case "hard-state":
      return 32;
    case "snapshot":
      return record.snapshot.data?.bytes ?? 64;
  }
}

/** Makes everything up to record number `upTo` durable. */
export function sync(disk: Disk, upTo: number): void {
  const count = Math.min(upTo - disk.synced, disk.pending.length);
  if (count <= 0) return;
  for (let i = 0; i < count; i++) {
    const record = disk.pending[i];
    if (record !== undefined) settle(disk.durable, record);
  }
  if (count === disk.pending.length) disk.pending = [];
  else disk.pending.splice(0, count);
  disk.synced += count;
}

/** Number of single writes that a crash could cut between; every entry is one. */
export function pendingWrites(disk: Disk): number {
  let writes = 0;
  for (const record of disk.pending) {
    writes += record.kind === "entries" ? record.entries.length : 1;
  }
  return writes;
}

/** Drops the writes that were not synced, except the first `surviving` ones. */
export function loseUnsynced(disk: Disk, surviving: number): void {
  let left = surviving;
  for (const record of disk.pending) {
    if (left <= 0) break;
    if (record.kind === "entries") {
      settle(disk.durable, { kind: "entries", entries: record.entries.slice(0, left) });
      left -= record.entries.length;
    } else {
      settle(disk.durable, record);
      left--;
    }
  }
  disk.pending = [];
  disk.synced = disk.written;
}

function settle(durable: Durable, record: DiskRecord): void {
  switch (record.kind) {
    case "identity":
      durable.identity = record.identity;
      return;
    case "hard-state":
      durable.hardState = record.hardState;
      return;
    case "entries":
      settleEntries(durable, record.entries);
      return;
    case "snapshot":
      settleSnapshot(durable, record.snapshot);
  }
}

/** An entry replaces an earlier one with the same index and all after it, as when etcd reads a WAL. */
function settleEntries(durable: Durable, entries: readonly Entry<LogData>[]): void {
  const start = (durable.snapshot?.index ?? 0) + 1;
  for (const entry of entries) {
    const position = entry.index - start;
    if (position < 0) continue;
    if (position < durable.entries.length) durable.entries.length = position;
    durable.entries.push(entry);
  }
}

/** A snapshot releases the WAL up to its index. */
function settleSnapshot(durable: Durable, snapshot: Snapshot<StoreImage>): void {
  const covered = snapshot.index - (durable.snapshot?.index ?? 0);
  if (covered <= 0) return;
  const last = durable.entries[covered - 1];
  // A leader's snapshot replaces a log that does not contain its last entry.
  if (last !== undefined && last.term === snapshot.term) durable.entries.splice(0, covered);
  else durable.entries = [];
  durable.snapshot = snapshot;
  if (durable.crashEffects.length > 0) {
    durable.crashEffects = durable.crashEffects.filter(({ index }) => index > snapshot.index);
  }
}

/** A raft storage with a copy of what is durable. */
export function storageFrom(durable: Durable): MemoryStorage<LogData, StoreImage> {
  const storage = createMemoryStorage<LogData, StoreImage>();
  if (durable.snapshot !== null) applySnapshot(storage, durable.snapshot);
  append(storage, durable.entries);
  setHardState(storage, loadableHardState(durable));
  return storage;
}

/**
 * The last synced hard state, with its commit index limited to the existing log. The commit index may be
 * durable without its entries or snapshot; etcd's WAL reader has the same effect, because it reads whole
 * records up to the last valid snapshot.
 */
function loadableHardState(durable: Durable): HardState {
  const first = durable.snapshot?.index ?? 0;
  const last: LogIndex = first + durable.entries.length;
  const { term, vote, commit } = durable.hardState;
  return { term, vote, commit: Math.min(Math.max(commit, first), last) };
}
