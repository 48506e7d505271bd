import type { EtcdProfile, HashKvResult, LeaseId, Revision, V3Failure } from "../api/index.js";
import { addByte, addText, type Crc } from "./crc32c.js";
import { KV_ERROR } from "./errors.js";
import { visitKeys } from "./key-index.js";
import type { KvHash, Row } from "./row.js";
import { visitRows } from "./row-log.js";
import { type Mvcc, survivorOf } from "./store.js";

/** Number of compaction hashes that etcd keeps. */
const HASHES_KEPT = 10;

/** The result of HashKV. */
type HashAnswer = Omit<HashKvResult, "op">;

/** Answers HashKV for a revision; 0 means the current one. */
export function answerHashKv(
  store: Mvcc,
  revision: Revision,
  profile: EtcdProfile,
): HashAnswer | V3Failure {
  const found = findHash(store, revision, profile);
  if ("ok" in found) return found;
  const { hash, compactRevision } = found;
  return { hash, compactRevision, hashRevision: profile.tellsHashRevision ? found.revision : 0 };
}

function findHash(store: Mvcc, revision: Revision, profile: EtcdProfile): KvHash | V3Failure {
  // etcd checks the kept hashes before the revision, so even a compacted revision, or 0, may be found.
  const known = store.hashes.find((each) => each.revision === revision);
  if (known !== undefined) return known;
  const { compactRevision } = store;
  const oldest = profile.hashesCompacted ? compactRevision : compactRevision + 1;
  if (revision > 0 && revision < oldest) return KV_ERROR.compacted;
  if (revision > store.revision) return KV_ERROR.future;
  // There are no rows below revision 0, so the hash is that of none.
  const at = revision === 0 ? store.revision : revision;
  return hashRows(store, at, profile, hasLive(store, at, profile));
}

/** The hash that a compaction computes, while the rows that it removes still exist. */
export function hashAtCompaction(store: Mvcc, revision: Revision, profile: EtcdProfile): KvHash {
  const keepsAny =
    hasLive(store, revision, profile) || (profile.keepsTombstone && hasRowAt(store, revision));
  return hashRows(store, revision, profile, keepsAny);
}

/** Keeps the hash of a compaction; only the ten with the highest revisions remain. */
export function rememberHash(store: Mvcc, hash: KvHash): void {
  const { hashes } = store;
  hashes.push(hash);
  hashes.sort((left, right) => left.revision - right.revision);
  if (hashes.length > HASHES_KEPT) hashes.splice(0, hashes.length - HASHES_KEPT);
}

/**
 * CRC-32C over the bucket's name and its rows up to a revision. Rows up to the last compaction count only if
 * a compaction at `revision` would keep them, unless it would keep no key at all (etcd 3.4 mvcc/kvstore.go,
 * 3.6 storage/mvcc/hash.go).
 */
function hashRows(
  store: Mvcc,
  revision: Revision,
  profile: EtcdProfile,
  keepsAny: boolean,
): KvHash {
  const { compactRevision } = store;
  const newest = compactRevision > 0 && keepsAny ? newestRows(store, revision) : null;
  const crc: Crc = { value: 0xffff_ffff };
  addText(crc, "key");
  let place = 0;
  visitRows(store.log, 0, (row) => {
    if (row.main > revision) return false;
    const isNewest = newest === null || newest.get(row.key) === place;
    place++;
    if (row.main <= compactRevision && newest !== null && !(isNewest && row.kv !== null)) {
      return true;
    }
    // Skipped, so that members that keep this tombstone have the same hash as members that don't.
    if (profile.keepsTombstone && row.main === compactRevision && row.kv === null) return true;
    addRow(crc, row);
    return true;
  });
  return { hash: (crc.value ^ 0xffff_ffff) >>> 0, compactRevision, revision };
}

/** Whether a compaction at a revision would leave any key. */
function hasLive(store: Mvcc, revision: Revision, profile: EtcdProfile): boolean {
  let found = false;
  visitKeys(store.index, "", null, {
    key({ rows }) {
      const row = rows[survivorOf(rows, revision, profile)];
      found = row !== undefined && row.kv !== null;
      return !found;
    },
  });
  return found;
}

function hasRowAt(store: Mvcc, revision: Revision): boolean {
  let found = false;
  visitRows(store.log, revision, ({ main }) => {
    found = main === revision;
    return false;
  });
  return found;
}

/** The position in the log of each key's last row up to a revision. */
function newestRows(store: Mvcc, revision: Revision): ReadonlyMap<string, number> {
  const newest = new Map<string, number>();
  let place = 0;
  visitRows(store.log, 0, ({ main, key }) => {
    if (main > revision) return false;
    newest.set(key, place++);
    return true;
  });
  return newest;
}

/**
 * A row in the format of etcd's backend: the key (main, "_", sub), with a "t" for a deletion, then a protobuf
 * KeyValue.
 */
function addRow(crc: Crc, { main, sub, key, kv }: Row): void {
  addWord(crc, main);
  addByte(crc, 0x5f);
  addWord(crc, sub);
  if (kv === null) addByte(crc, 0x74);
  addBytesField(crc, 1, key);
  if (kv === null) return;
  addIntField(crc, 2, kv.createRevision);
  addIntField(crc, 3, kv.modRevision);
  addIntField(crc, 4, kv.version);
  addBytesField(crc, 5, kv.value);
  addLeaseField(crc, 6, kv.lease);
}

/** 64 bits, highest byte first. */
function addWord(crc: Crc, value: number): void {
  const high = Math.floor(value / 0x1_0000_0000);
  for (let shift = 24; shift >= 0; shift -= 8) addByte(crc, (high >>> shift) & 0xff);
  for (let shift = 24; shift >= 0; shift -= 8) addByte(crc, (value >>> shift) & 0xff);
}

function addBytesField(crc: Crc, field: number, text: string): void {
  if (text === "") return;
  addByte(crc, (field << 3) | 2);
  addVarint(crc, text.length);
  addText(crc, text);
}

function addIntField(crc: Crc, field: number, value: number): void {
  if (value === 0) return;
  addByte(crc, field << 3);
  addVarint(crc, value);
}

function addLeaseField(crc: Crc, field: number, lease: LeaseId): void {
  if (lease === "") return;
  addByte(crc, field << 3);
  for (let rest = BigInt(`0x${lease}`); ; rest >>= 7n) {
    const byte = Number(rest & 0x7fn);
    if (rest < 0x80n) {
      addByte(crc, byte);
      return;
    }
    addByte(crc, byte | 0x80);
  }
}

/** Seven bits at a time, lowest first. */
function addVarint(crc: Crc, value: number): void {
  let rest = value;
  while (rest >= 0x80) {
    addByte(crc, (rest % 0x80) | 0x80);
    rest = Math.floor(rest / 0x80);
  }
  addByte(crc, rest);
}
