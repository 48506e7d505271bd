import { EMPTY_CONF_STATE, type HardState, type Snapshot } from "../../raft/index.js";
import type { Member } from "../api/index.js";
import { countHiddenChanges } from "../v2store/index.js";
import type { BackendContent } from "./backend-rows.js";
import { raftIdOf } from "./membership.js";
import { createStores, imageOfStores, restoreStores, type StoreImage } from "./snapshot.js";

/** What `etcdctl snapshot restore` leaves on disk. */
export interface RestoredDisk {
  readonly snapshot: Snapshot<StoreImage>;
  readonly hardState: HardState;
}

/**
 * Disk content of a new cluster with the data of another one. Its members are new, and its log starts after
 * one entry for each of them. As with etcdctl the v2 store is empty, and no member has been removed.
 */
export function restoredDisk(content: BackendContent, members: readonly Member[]): RestoredDisk {
  const stores = createStores();
  const fresh = imageOfStores(stores);
  const term = 1;
  const index = members.length;
  const { mvcc, lessor, auth, alarms } = content;
  restoreStores(stores, {
    ...fresh,
    mvcc,
    lessor,
    auth,
    alarms,
    membership: { members, removed: [] },
    applied: { ...fresh.applied, index, term },
  });
  countHiddenChanges(stores.v2, members.length);
  const voters = members.map(({ id }) => raftIdOf(id));
  const confState = { ...EMPTY_CONF_STATE, voters };
  return {
    snapshot: { index, term, confState, data: imageOfStores(stores) },
    hardState: { term, vote: voters[0] ?? 0, commit: index },
  };
}

/**
 * The database that `etcdctl snapshot save` writes, as a restore reads it.
 *
 * @param bumpRevision - `--bump-revision` with `--mark-compacted`: the revision moves on by so much, and all history is
 *   compacted, so that clients notice that their caches are invalid
 */
export function backupOf(image: StoreImage, bumpRevision = 0): BackendContent {
  const { lessor, membership, auth, alarms, clusterVersion, downgradeTarget, applied } = image;
  const revision = image.mvcc.revision + bumpRevision;
  const newest = new Map(image.mvcc.rows.map((row) => [row.key, row]));
  const rows = image.mvcc.rows.filter((row) => row.kv !== null && newest.get(row.key) === row);
  const mvcc = bumpRevision === 0 ? image.mvcc : { revision, compactRevision: revision, rows };
  const place = { consistentIndex: applied.index, term: applied.term };
  return { mvcc, lessor, membership, auth, alarms, clusterVersion, downgradeTarget, ...place };
}
