/** A bug of other software that `orrery check` finds. docs/internals/bugs-found.md describes each. */
export interface FoundBug {
  /** Below `scenarios/programs`. */
  readonly folder: string;
  /** The Go module and version that has the bug, if the folder's `go.mod` names another. */
  readonly module?: string;
  /** The arguments of `orrery check`. */
  readonly words: string;
  /** It shows within so many seeds, or in their sweep. Those of Go have room, because they change with its version. */
  readonly seeds: number;
  /** Matches the violated property, or the sentence that explains it. */
  readonly shows: RegExp;
}

const npm = (words: string, seeds: number, shows: RegExp): FoundBug => ({
  folder: "npm",
  words: `--program ${words}`,
  seeds,
  shows,
});

const go = (folder: string, words: string, shows: RegExp): FoundBug => ({
  folder: `go/${folder}`,
  words: `--no-etcd --program ${words}`,
  seeds: 60,
  shows,
});

const etcd = (version: string, words: string, shows: RegExp): FoundBug => ({
  ...go("etcd", words, shows),
  module: `go.etcd.io/etcd/server/v3@v${version}`,
});

const store = (name: string, shows: RegExp): FoundBug =>
  go("stores", `./${name} --copies 1 --properties properties.mjs`, shows);

const PARTITIONS = ". --properties properties.mjs --properties partitions.mjs";

export const FOUND_BUGS: Readonly<Record<string, FoundBug>> = {
  nedb: npm("nedb.mjs --no-etcd --properties kept.mjs", 1, /is never empty/),
  "flat-cache": npm("flat-cache.mjs --no-etcd --properties kept.mjs", 1, /is never empty/),
  "node-persist": npm("node-persist.mjs --no-etcd --properties kept.mjs", 5, /is never empty/),
  "file-queue": npm("file-queue.mjs --no-etcd --properties jobs.mjs", 1, /each job that was taken/),
  "proper-lockfile": npm(
    "proper-lockfile.mjs --no-etcd --properties holders.mjs",
    1,
    /the lock has one holder/,
  ),
  "etcd-leader": npm("etcd-leader.mjs --properties one-leader", 12, /led at the same time/),
  "etcd-14370": etcd(
    "3.5.4",
    ". --copies 1 --arg=-members=1 --properties properties.mjs",
    /promises of its API/,
  ),
  "etcd-15271": etcd("3.5.7", PARTITIONS, /promises of its API.*watch/),
  "etcd-20221": etcd("3.5.8", PARTITIONS, /promises of its API.*watch/),
  "etcd-15247": etcd("3.5.12", "./leases --properties leases/properties.mjs", /a lease lasts/),
  "raft-606": {
    ...go(
      "others",
      "./raft --properties pre-votes.mjs --properties unique:issued",
      /grants the pre-vote/,
    ),
    module: "github.com/hashicorp/raft@v1.7.0",
  },
  dque: go("others", "./dque --copies 1 --properties queue.mjs", /every job that was put/),
  badger: store("badger", /fsync MANIFEST.*file does not exist/),
  "raft-wal": store("raft-wal", /segment is sealed/),
  "tidwall-wal": store("tidwall-wal", /log corrupt/),
  buntdb: store("buntdb", /got an error from "fsync data"/),
  goleveldb: store("goleveldb", /manifest corrupted/),
};
