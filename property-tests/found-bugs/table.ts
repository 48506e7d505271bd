/** A bug of other software that `orrery check` finds, or a server that passes. docs/internals/bugs-found.md describes each. */
export interface FoundBug {
  /** Below `scenarios/programs`. If it has a `prepare.sh`, that runs first. */
  readonly folder: string;
  /** The Go module and version that has the bug, if the folder's `go.mod` names another. */
  readonly module?: string;
  /** The package of conda-forge that has the server. */
  readonly conda?: string;
  /** The package of Debian that has it. The row is skipped unless that is installed. */
  readonly debian?: string;
  /** The arguments of `orrery check`. */
  readonly words: string;
  /** It shows within so many seeds, or in their sweep. Those of Go have room, because they change with its version. */
  readonly seeds: number;
  /** Matches the violated property, or the sentence that explains it. Null if the check must pass. */
  readonly shows: RegExp | null;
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

const server = (name: string, shows: RegExp | null, more: Partial<FoundBug> = {}): FoundBug => ({
  folder: `servers/${name}`,
  words: `--options orrery.yml${shows === null ? " --whole-sweep" : ""}`,
  seeds: shows === null ? 5 : 100,
  shows,
  ...more,
});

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
  "etcd-leader": npm("etcd-leader.mjs --properties one-leader", 40, /led at the same time/),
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
  "etcd-alone": server("etcd-alone", /no confirmed write is lost/),
  redis: server("redis", /takes writes again.*MISCONF/, { conda: "redis-server=8.8.0" }),
  valkey: server("valkey", /takes writes again.*CLUSTERDOWN/, {
    conda: "valkey-server=9.1.0",
    words: "--options orrery.yml --file-system xfs",
  }),
  postgres: server("postgres", /stays down.*lock file/, { debian: "postgresql" }),
  seaweedfs: server("seaweedfs", /no confirmed write is lost/, { conda: "seaweedfs=4.18" }),
  beanstalkd: server("beanstalkd", /write is lost.*(?:lost power|unlink binlog)/, {
    debian: "beanstalkd",
    words: "--options orrery.yml --procfile Procfile.twice",
  }),
  zookeeper: server("zookeeper", /stays down.*(?:write|fdatasync) log\./, {
    debian: "libzookeeper-java",
  }),
  mariadb: server("mariadb", /invalid pointer.*aria_log/, {
    debian: "mariadb-server",
    words: "--options orrery.yml --whole-sweep",
    seeds: 5,
  }),
  "mariadb-isolation": server("mariadb", /lost update/, {
    debian: "mariadb-server",
    words:
      "--procfile Procfile --ports 3306 --client samples/mariadb-lists.mjs --properties isolated:snapshot-isolation",
    seeds: 2,
  }),
  "postgres-12": server("postgres-12", /write skew/, { conda: "postgresql=12.3", seeds: 10 }),
  etcd: server("etcd", null, { debian: "etcd-server" }),
  "etcd-rollout": server("etcd", null, {
    debian: "etcd-server",
    words: "--options orrery.yml --rollout policy.yml --require outage=1s",
  }),
  sentinel: server("sentinel", /write is lost.*FULLRESYNC/, { debian: "redis-server" }),
  minio: server("minio", null, { conda: "minio-server=2025.01.20.14.49.07" }),
  // Its whole sweep takes an hour.
  mongodb: server("mongodb", null, { conda: "mongodb=8.3.7", words: "--options orrery.yml" }),
};
