import type { EtcdProfile, Revision } from "../api/index.js";
import { hashAtCompaction, rememberHash } from "./hash.js";
import { findKey, removeKey } from "./key-index.js";
import type { Row } from "./row.js";
import { removeRow, visitRows } from "./row-log.js";
import { type Mvcc, rowsUpTo, survivorOf } from "./store.js";

/**
 * Removes rows that no read at `revision` or later needs: for every key all rows before its newest one up to
 * `revision`, and that row too if it is a deletion. Releases that keep a deletion at this very revision
 * remove it with the next compaction. etcd removes rows in the background, which clients cannot observe.
 */
export function compactMvcc(
  store: Mvcc,
  revision: Revision,
  profile: EtcdProfile,
): "compacted" | "future" | null {
  const previous = store.compactRevision;
  if (revision <= previous) return "compacted";
  if (revision > store.revision) return "future";
  if (profile.compactionHashes) rememberHash(store, hashAtCompaction(store, revision, profile));
  store.compactRevision = revision;
  // Only keys with newer rows can have outdated rows, except for deletions that the last compaction kept.
  for (const key of keysChanged(store, previous, revision)) {
    const entry = findKey(store.index, key);
    if (entry === undefined) continue;
    const { rows } = entry;
    const found = survivorOf(rows, revision, profile);
    const upTo = rowsUpTo(rows, revision);
    const isKept = found >= 0 && keeps(rows[found], revision, profile);
    if (isKept) loseRows(store, rows, found + 1, upTo);
    for (const row of rows.splice(0, isKept ? found : upTo)) removeRow(store.log, row);
    if (rows.length === 0) removeKey(store.index, key);
  }
  return null;
}

function keysChanged(store: Mvcc, from: Revision, to: Revision): ReadonlySet<string> {
  const keys = new Set<string>();
  visitRows(store.log, from, (row) => {
    if (row.main > to) return false;
    keys.add(row.key);
    return true;
  });
  return keys;
}

function keeps(row: Row | undefined, revision: Revision, profile: EtcdProfile): boolean {
  if (row === undefined) return false;
  return row.kv !== null || (profile.keepsTombstone && row.main === revision);
}

/** Removes rows after the surviving one from the backend, but as in etcd not from the index. */
function loseRows(store: Mvcc, rows: Row[], from: number, to: number): void {
  for (let i = from; i < to; i++) {
    const row = rows[i];
    if (row === undefined || row.lost === true) continue;
    removeRow(store.log, row);
    rows[i] = { ...row, lost: true };
  }
}
