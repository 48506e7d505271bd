import { type Bytes, MILLISECOND, MINUTE, type Micros, SECOND } from "../../../kernel/index.js";
import { type EtcdProfile, profileOf } from "../api/index.js";
import type { BackendContent } from "../storage/index.js";

/** --quota-backend-bytes, unless it is set. */
const QUOTA_BYTES: Bytes = 2 * 1024 * 1024 * 1024;

/** --snapshot-count, unless it is set. */
const SNAPSHOT_COUNT = 10_000;

/** --max-request-bytes, unless it is set. */
const REQUEST_BYTES_MAX: Bytes = 1.5 * 1024 * 1024;

/** --initial-cluster-token, unless it is set. */
export const DEFAULT_CLUSTER_TOKEN = "etcd-cluster";

/** A member of the initial cluster. */
export interface InitialMember {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/** Bugs of etcd that a member can have; all are off by default. */
export interface EtcdBugs {
  /**
   * Answers vote requests before it has written its vote, and never writes it: the member may vote twice in a
   * term.
   */
  readonly voteNotPersisted?: boolean;
  /** Continues as if a write were already on disk (etcd #14370 is of this kind). */
  readonly ackBeforeSync?: boolean;
}

/** When the leader compacts the key space without a request. */
export type AutoCompaction =
  /** Keeps the changes of the last `retention`, and compacts at least once an hour. */
  | { readonly mode: "periodic"; readonly retention: Micros }
  /** Keeps the last `retention` revisions, and compacts every five minutes. */
  | { readonly mode: "revision"; readonly retention: number };

/**
 * Settings of one etcd process; the comment of each names its flag. Absent settings have the defaults of etcd
 * 3.4, unless the comment says otherwise. Flags for TLS, CORS, logging, profiling and retained files
 * (--max-snapshots, --max-wals) have no field, because nothing in the model depends on them.
 */
export interface EtcdConfig {
  readonly name: string;
  /** Seeds the election timeouts, which differ from member to member. */
  readonly seed: number;
  /**
   * --initial-cluster-state: `new` bootstraps the initial cluster, `existing` joins a cluster that has
   * already added this member.
   */
  readonly clusterState: "new" | "existing";
  /** --initial-cluster: all members, including this one. */
  readonly initialCluster: readonly InitialMember[];
  /** --initial-cluster-token; default `etcd-cluster`. */
  readonly clusterToken?: string;
  /** Needed when `existing`: what the member would learn from a peer. */
  readonly existing?: ExistingCluster;
  /** Bootstraps a new cluster with this data, like a member restored by `etcdctl snapshot restore`. */
  readonly restore?: BackendContent;
  /** --advertise-client-urls; default `http://NAME:2379`. */
  readonly clientUrls?: readonly string[];
  /** Release; default 3.4.23. */
  readonly version?: string;
  /**
   * Members may run different releases. A real leader asks each for its version; here each publishes it with its name.
   * Default false: all are as new as their leader.
   */
  readonly publishesVersion?: boolean;
  /** --heartbeat-interval; default 100 ms. */
  readonly tick?: Micros;
  /** --election-timeout divided by the heartbeat interval, rounded down; default 10. */
  readonly electionTicks?: number;
  /** Ticks between two heartbeats of a leader; etcd has no flag for it. Default 1. */
  readonly heartbeatTicks?: number;
  /** --pre-vote; default false before etcd 3.5, true since. */
  readonly preVote?: boolean;
  /** Whether a leader without a quorum steps down; etcd has no flag for it. Default true. */
  readonly checkQuorum?: boolean;
  /** --snapshot-count: applied entries between snapshots; 0 and absent mean 10,000 (etcd 3.2 to 3.5: 100,000). */
  readonly snapshotCount?: number;
  /** --experimental-snapshot-catchup-entries: entries kept behind a snapshot for slow followers; default 5,000. */
  readonly catchUpEntries?: number;
  /** Append messages to a follower before one is acknowledged; etcd has no flag for it. Default 512. */
  readonly maxInflight?: number;
  /** --strict-reconfig-check: refuse changes of membership that would endanger the quorum; default true. */
  readonly strictReconfigCheck?: boolean;
  /**
   * --force-new-cluster: at every start the member removes all others from the cluster and keeps its data.
   * Recovers a cluster that has lost its quorum. Default false.
   */
  readonly forceNewCluster?: boolean;
  /** --experimental-watch-progress-notify-interval; default 10 minutes, at least 100 ms. */
  readonly watchProgressInterval?: Micros;
  /** --experimental-enable-lease-checkpoint; default false. */
  readonly leaseCheckpoint?: boolean;
  /** --experimental-enable-lease-checkpoint-persist; default false. Always on since 3.6. */
  readonly leaseCheckpointPersist?: boolean;
  /** Time between two checkpoints of a lease; default 5 minutes. */
  readonly leaseCheckpointInterval?: Micros;
  /** Single differences from the behaviour of the release. */
  readonly quirks?: Partial<EtcdProfile>;
  /** --quota-backend-bytes; 0 and absent mean 2 GiB, a negative number means no quota. */
  readonly quotaBytes?: Bytes;
  /** --max-request-bytes: a larger request is refused with `etcdserver: request is too large`; default 1.5 MiB. */
  readonly requestBytesMax?: Bytes;
  /** --max-txn-ops: most comparisons, and most operations of each branch, in one transaction; default 128. */
  readonly txnOpsMax?: number;
  /** --max-learners: most learners in the cluster, since etcd 3.6; default 1. All members need the same value. */
  readonly learnersMax?: number;
  /** --auth-token-ttl: how long a token lasts after its last use; default 300 s. */
  readonly authTokenTtl?: Micros;
  /** --auto-compaction-mode and --auto-compaction-retention; absent: only clients compact. */
  readonly autoCompaction?: AutoCompaction;
  readonly bugs?: EtcdBugs;
  /** Raft's events as facts (`RaftConfig.trace`); default false. */
  readonly trace?: boolean;
}

/** An existing cluster, as a peer describes it to a new member. */
export interface ExistingCluster {
  readonly memberId: string;
  readonly clusterId: string;
  /** Peer URLs of its members, needed until the member has received the log or a snapshot. */
  readonly members?: readonly { readonly id: string; readonly peerUrls: readonly string[] }[];
}

/** Settings that are absent from the state of a member unless they are given. */
type OptionalSetting =
  | "forceNewCluster"
  | "publishesVersion"
  | "txnOpsMax"
  | "learnersMax"
  | "authTokenTtl"
  | "autoCompaction";

/** Settings with their defaults filled in, except those of `OptionalSetting`. */
export type ResolvedEtcdConfig = Required<
  Omit<EtcdConfig, "existing" | "restore" | "bugs" | "quirks" | OptionalSetting>
> &
  Pick<EtcdConfig, OptionalSetting> & {
    readonly existing: ExistingCluster | null;
    readonly restore: BackendContent | null;
    readonly bugs: Required<EtcdBugs>;
    readonly profile: EtcdProfile;
  };

/** Fills in defaults. */
export function resolveEtcdConfig(config: EtcdConfig): ResolvedEtcdConfig {
  const version = config.version ?? "3.4.23";
  const profile = { ...profileOf(version), ...config.quirks };
  return {
    profile,
    name: config.name,
    seed: config.seed,
    clusterState: config.clusterState,
    initialCluster: config.initialCluster,
    clusterToken: config.clusterToken ?? DEFAULT_CLUSTER_TOKEN,
    existing: config.existing ?? null,
    restore: config.restore ?? null,
    clientUrls: config.clientUrls ?? [`http://${config.name}:2379`],
    version,
    tick: config.tick ?? 100_000,
    electionTicks: config.electionTicks ?? 10,
    heartbeatTicks: config.heartbeatTicks ?? 1,
    preVote: config.preVote ?? profile.preVote,
    checkQuorum: config.checkQuorum ?? true,
    snapshotCount: config.snapshotCount || SNAPSHOT_COUNT,
    catchUpEntries: config.catchUpEntries ?? 5_000,
    maxInflight: config.maxInflight ?? 512,
    strictReconfigCheck: config.strictReconfigCheck ?? true,
    watchProgressInterval: Math.max(config.watchProgressInterval ?? 10 * MINUTE, 100 * MILLISECOND),
    leaseCheckpoint: config.leaseCheckpoint ?? false,
    leaseCheckpointPersist: config.leaseCheckpointPersist ?? false,
    leaseCheckpointInterval: config.leaseCheckpointInterval ?? 5 * MINUTE,
    quotaBytes: config.quotaBytes || QUOTA_BYTES,
    requestBytesMax: config.requestBytesMax ?? REQUEST_BYTES_MAX,
    ...(config.forceNewCluster === true && { forceNewCluster: true }),
    ...(config.publishesVersion === true && { publishesVersion: true }),
    ...(config.txnOpsMax !== undefined && { txnOpsMax: config.txnOpsMax }),
    ...(config.learnersMax !== undefined && { learnersMax: config.learnersMax }),
    ...(config.authTokenTtl !== undefined && { authTokenTtl: config.authTokenTtl }),
    ...(config.autoCompaction !== undefined && { autoCompaction: config.autoCompaction }),
    bugs: {
      voteNotPersisted: config.bugs?.voteNotPersisted ?? false,
      ackBeforeSync: config.bugs?.ackBeforeSync ?? false,
    },
    trace: config.trace ?? false,
  };
}

/** Longest --election-timeout. */
const ELECTION_TIMEOUT_MAX: Micros = 50 * SECOND;

/**
 * The error with which etcd refuses to start with these intervals; null if it starts. A member does not check
 * them: call this before `etcd.create`, and let the process exit with code 1 on an error. Source: etcd 3.4
 * embed/config.go, Validate.
 */
export function timingRefusal(heartbeat: Micros, election: Micros): string | null {
  const heartbeatMs = Math.trunc(heartbeat / MILLISECOND);
  const electionMs = Math.trunc(election / MILLISECOND);
  if (heartbeatMs <= 0) return `--heartbeat-interval must be >0 (set to ${heartbeatMs}ms)`;
  if (electionMs <= 0) return `--election-timeout must be >0 (set to ${electionMs}ms)`;
  if (5 * heartbeatMs > electionMs) {
    return `--election-timeout[${electionMs}ms] should be at least as 5 times as --heartbeat-interval[${heartbeatMs}ms]`;
  }
  if (election > ELECTION_TIMEOUT_MAX) {
    const most = ELECTION_TIMEOUT_MAX / MILLISECOND;
    return `--election-timeout[${electionMs}ms] is too long, and should be set less than ${most}ms`;
  }
  return null;
}
