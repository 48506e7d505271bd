import type { EtcdProfile, KeyValue, LeaseId, Revision } from "../api/index.js";
import {
  addToIndex,
  createKeyIndex,
  findKey,
  type KeyIndex,
  type KeyRows,
  visitKeys,
} from "./key-index.js";
import type { KvHash, Row } from "./row.js";
import { appendRow, createRowLog, type RowLog, rowsFrom } from "./row-log.js";

/**
 * Thrown where etcd panics while it applies an entry. Every member that applies the same log panics at the
 * same entry, again after a restart.
 */
export class ApplyPanic extends Error {
  override readonly name = "ApplyPanic";
}

/**
 * The v3 key space, with its history since the last compaction. Source: etcd 3.4 mvcc. Its tree index and
 * backend are the rows by key and the rows by revision.
 */
export interface Mvcc {
  /** Revision of the last change; at first 1. */
  revision: Revision;
  /** -1 if there was no compaction. */
  compactRevision: Revision;
  /** Rows by key. */
  index: KeyIndex;
  /** Rows by revision, from which watchers catch up. */
  log: RowLog;
  /** Hashes computed by compactions, by revision. etcd keeps them since 3.5, in memory only. */
  hashes: KvHash[];
}

/** The key space in a snapshot. */
export interface MvccImage {
  readonly revision: Revision;
  readonly compactRevision: Revision;
  readonly rows: readonly Row[];
}

/** Changes that share one revision. */
export interface WriteTxn {
  /** Revision of the changes, even if there are none yet. */
  readonly main: Revision;
  changes: Row[];
}

export function createMvcc(): Mvcc {
  return {
    revision: 1,
    compactRevision: -1,
    index: createKeyIndex(),
    log: createRowLog(),
    hashes: [],
  };
}

/** Begins a write transaction. Nothing else may change the store until `endTxn`. */
export function beginTxn(store: Mvcc): WriteTxn {
  return { main: store.revision + 1, changes: [] };
}

/**
 * Ends a write transaction and returns its changes in order. The revision increases only if there are any.
 */
export function endTxn(store: Mvcc, txn: WriteTxn): readonly Row[] {
  if (txn.changes.length > 0) store.revision = txn.main;
  return txn.changes;
}

/** The revision that reads within the transaction see. */
export function txnRevision(store: Mvcc, txn: WriteTxn): Revision {
  return txn.changes.length > 0 ? txn.main : store.revision;
}

/** Puts a key. An existing key keeps its createRevision, and its version increases. */
export function putKey(
  store: Mvcc,
  txn: WriteTxn,
  key: string,
  value: string,
  lease: LeaseId,
): KeyValue {
  const old = indexedAt(store, key, txn.main);
  const kv: KeyValue = {
    key,
    createRevision: old?.createRevision ?? txn.main,
    modRevision: txn.main,
    version: (old?.version ?? 0) + 1,
    value,
    lease,
  };
  addRow(store, txn, { main: txn.main, sub: txn.changes.length, key, kv });
  return kv;
}

/** Deletes all keys in a range, and returns them in key order. */
export function deleteKeys(
  store: Mvcc,
  txn: WriteTxn,
  key: string,
  rangeEnd: string,
): readonly string[] {
  const keys = keysAt(store, key, rangeEnd, txn.main);
  for (const each of keys) {
    addRow(store, txn, { main: txn.main, sub: txn.changes.length, key: each, kv: null });
  }
  return keys;
}

function keysAt(store: Mvcc, key: string, rangeEnd: string, revision: Revision): string[] {
  const keys: string[] = [];
  const end = rangeEnd === "" ? `${key}\0` : isOpenEnded(rangeEnd) ? null : rangeEnd;
  visitKeys(store.index, key, end, {
    key(entry) {
      if ((rowAt(entry, revision)?.kv ?? null) !== null) keys.push(entry.key);
      return true;
    },
  });
  return keys;
}

/** Whether `rangeEnd` means everything from the key on. */
function isOpenEnded(rangeEnd: string): boolean {
  return rangeEnd === "\0";
}

/** The keys of a range at a revision. */
export interface Found {
  /** In key order, at most `limit`. */
  readonly kvs: KeyValue[];
  /** Number of all keys in the range. */
  readonly count: number;
}

/**
 * Reads a range at a revision. An end at or before the key gives an empty range.
 *
 * @param limit - most keys to return; the others are only counted
 */
export function rangeAt(
  store: Mvcc,
  key: string,
  rangeEnd: string,
  revision: Revision,
  limit = Number.POSITIVE_INFINITY,
): Found {
  const kvs: KeyValue[] = [];
  if (rangeEnd === "") {
    const kv = limit > 0 ? valueAt(store, key, revision) : indexedAt(store, key, revision);
    if (kv !== null && limit > 0) kvs.push(kv);
    return { kvs, count: kv === null ? 0 : 1 };
  }
  let count = 0;
  const isNow = isLatest(store, revision);
  visitKeys(store.index, key, isOpenEnded(rangeEnd) ? null : rangeEnd, {
    key(entry) {
      const row = rowAt(entry, revision);
      if (row === undefined || row.kv === null) return true;
      count++;
      if (kvs.length < limit) kvs.push(read(row, row.kv));
      return true;
    },
    pass(live) {
      // Whole branches know their number of current keys.
      if (!isNow || kvs.length < limit) return false;
      count += live;
      return true;
    },
  });
  return { kvs, count };
}

/** Whether no row is newer than a revision. */
function isLatest({ log }: Mvcc, revision: Revision): boolean {
  const newest = log.chunks[log.chunks.length - 1]?.at(-1);
  return newest === undefined || newest.main <= revision;
}

/** The value of a key at a revision; null if the key did not exist. */
export function valueAt(store: Mvcc, key: string, revision: Revision): KeyValue | null {
  const entry = findKey(store.index, key);
  const row = entry === undefined ? undefined : rowAt(entry, revision);
  return row === undefined || row.kv === null ? null : read(row, row.kv);
}

/** The value of a key according to the index, without reading the backend. */
function indexedAt(store: Mvcc, key: string, revision: Revision): KeyValue | null {
  const entry = findKey(store.index, key);
  return entry === undefined ? null : (rowAt(entry, revision)?.kv ?? null);
}

function read({ lost }: Row, kv: KeyValue): KeyValue {
  if (lost === true) throw new ApplyPanic("range failed to find revision pair");
  return kv;
}

/** The last row of a key up to a revision. */
function rowAt({ rows }: KeyRows, revision: Revision): Row | undefined {
  const last = rows[rows.length - 1];
  if (last === undefined || last.main <= revision) return last;
  return rows[rowsUpTo(rows, revision) - 1];
}

/** Number of rows up to a revision. */
export function rowsUpTo(rows: readonly Row[], revision: Revision): number {
  let low = 0;
  let high = rows.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const row = rows[middle];
    if (row !== undefined && row.main <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Position of the row that a compaction at `revision` keeps, or -1. It may be a deletion. Releases with
 * `keepsTombstone` keep the first deletion at this very revision, not what the same transaction put after it.
 */
export function survivorOf(
  rows: readonly Row[],
  revision: Revision,
  { keepsTombstone }: EtcdProfile,
): number {
  const upTo = rowsUpTo(rows, revision);
  if (!keepsTombstone) return upTo - 1;
  let first = upTo;
  while (rows[first - 1]?.main === revision) first--;
  for (let i = first; i < upTo; i++) if (rows[i]?.kv === null) return i;
  return upTo - 1;
}

/** The rows since a revision, oldest first. */
export function rowsSince(store: Mvcc, revision: Revision): readonly Row[] {
  return rowsFrom(store.log, revision);
}

/** All current keys, in order. */
export function liveKvs(store: Mvcc): readonly KeyValue[] {
  return rangeAt(store, "", "\0", store.revision).kvs;
}

function addRow(store: Mvcc, txn: WriteTxn, row: Row): void {
  keepRow(store, row);
  txn.changes.push(row);
}

function keepRow(store: Mvcc, row: Row): void {
  appendRow(store.log, row);
  addToIndex(store.index, row);
}

/** An immutable copy of the store. */
export function imageOfMvcc(store: Mvcc): MvccImage {
  const { revision, compactRevision } = store;
  return { revision, compactRevision, rows: rowsSince(store, 0) };
}

/** Replaces the content of the store. As in etcd, the hashes of compactions stay. */
export function restoreMvcc(store: Mvcc, image: MvccImage): void {
  store.revision = image.revision;
  store.compactRevision = image.compactRevision;
  store.index = createKeyIndex();
  store.log = createRowLog();
  for (const row of image.rows) keepRow(store, row);
}
