/**
 * Everything a member stores. `Stores` is what the log changes (keys, leases, members, users, alarms); `Disk` is what
 * a crash leaves: the write-ahead log and the last snapshot.
 *
 * ```ts
 * const token = write(disk, { kind: "entries", entries }); // not durable yet
 * sync(disk, token);                                       // the world has synced the disk
 * const storage = storageFrom(disk.durable);               // what raft starts from
 * restoreStores(stores, image);                            // a snapshot replaces all stores
 * ```
 *
 * `LogData` is the content of a log entry. `bucketsOf` and `contentOf` convert the stores to the buckets of etcd's
 * database and back, for snapshots that real etcd tools can read. Membership and its checks are here too.
 */
export { type Applier, alarmText, applierFor, applyAlarm, listAlarms } from "./alarm.js";
export { addRows, bytesInUse, compactRows, defragment, fileBytes } from "./backend.js";
export {
  type BackendBucket,
  type BackendContent,
  type BackendRow,
  bucketsOf,
  hashOfBuckets,
} from "./backend-rows.js";
export {
  createDisk,
  type Disk,
  type DiskIdentity,
  type DiskRecord,
  loseUnsynced,
  pendingWrites,
  recordBytes,
  storageFrom,
  sync,
  write,
} from "./disk.js";
export { removeOtherMembers } from "./force-new-cluster.js";
export { confChangeFor, type LogData, logDataBytes, type Origin } from "./log-data.js";
export {
  applyMemberChange,
  clusterIdOf,
  listMembers,
  MEMBERSHIP_ERROR,
  type MemberChange,
  mayAddVoter,
  mayPromote,
  mayRemoveVoter,
  memberByRaftId,
  memberIdOf,
  publishAttributes,
  raftIdOf,
  refusalOf,
} from "./membership.js";
export { idField, kvBytes, messageField, numberField, textField } from "./proto-size.js";
export { backupOf, restoredDisk } from "./restore.js";
export {
  createStores,
  imageOfStores,
  restoreStores,
  type StoreImage,
  type Stores,
} from "./snapshot.js";
export { downgradeRefusal, isOlderMinor, minorOf, oldestVersion } from "./versions.js";
