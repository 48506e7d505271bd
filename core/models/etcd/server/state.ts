import type { ArmTimer, Generator, Micros } from "../../../kernel/index.js";
import type { LogIndex, RaftId, RawNode, Ready, Term } from "../../raft/index.js";
import type {
  AuthenticateRequest,
  Caller,
  ClusterRequest,
  LeaseId,
  MaintenanceRequest,
  RangeRequest,
  Revision,
  TxnRequest,
  V3Failure,
  V3Request,
} from "../api/index.js";
import type { Tokens } from "../auth/index.js";
import type { Applier, LogData, StoreImage, Stores } from "../storage/index.js";
import { createDisk, type Disk } from "../storage/index.js";
import type { SparedKeys } from "../v2store/index.js";
import { type EtcdConfig, type ResolvedEtcdConfig, resolveEtcdConfig } from "./config.js";
import type { EtcdRole, EtcdStimulus } from "./events.js";
import type { LeaseCalls } from "./lease-call.js";
import type { WatchHub } from "./watchers.js";

/** A request of this member that waits to be applied, or for the leader's reply. */
export interface PendingRequest {
  /** null for the member's own requests. */
  caller: Caller | null;
  readonly purpose:
    | "v2"
    | "v3"
    /** Of the v3 API; etcd returns its errors without a gRPC code. */
    | "v3-raw"
    | "publish"
    | "cluster-version"
    | "lease"
    | "alarm";
  readonly since: Micros;
  readonly deadline: Micros;
  /** What to do besides the usual reply. */
  readonly after?: AfterApply;
}

export type AfterApply =
  /**
   * The password was checked at this revision of the auth store. If it has changed since, it is checked
   * again.
   */
  | { readonly kind: "login"; readonly request: AuthenticateRequest; readonly revision: number }
  /** Reply with this error in any case, even after a timeout. */
  | { readonly kind: "tell"; readonly answer: V3Failure }
  /** Reply with this error to the caller of another pending request. */
  | { readonly kind: "release"; readonly request: number; readonly answer: V3Failure };

/** A proposal that waits until there is a leader. */
export interface UnsentProposal {
  readonly data: LogData;
}

/** Requests that must see everything committed before they arrived. */
export type ReadRequest = RangeRequest | TxnRequest | HeldRequest;

/** Requests that the member resumes once it has caught up. */
export type HeldRequest =
  | AuthenticateRequest
  | Extract<MaintenanceRequest, { readonly op: "downgrade" }>
  | Extract<ClusterRequest, { readonly op: "member-list" }>;

/** A linearizable read. */
export interface WaitingRead {
  caller: Caller | null;
  readonly request: ReadRequest;
}

/** The current round, whose reads share one read index, and the reads of the next round. */
export interface Reads {
  current: {
    readonly id: number;
    readonly since: Micros;
    /** When the index was last requested. */
    askedAt: Micros;
    /** null until a quorum has confirmed the leader. */
    index: LogIndex | null;
    waiting: WaitingRead[];
  } | null;
  next: WaitingRead[];
}

/** Client input that arrived before the member was ready. */
export type HeldStimulus = Extract<
  EtcdStimulus,
  { readonly kind: "client-request" | "client-message" | "client-flow" }
>;

/** State of automatic compaction. */
export interface Compactor {
  /** Mode `periodic`: revisions at regular intervals of the retention period, oldest first. */
  revisions: Revision[];
  /** When it runs next. */
  nextAt: Micros;
  /** Time of the last compaction; at first, of the process's start. */
  succeededAt: Micros;
  /** Whether it has proposed a compaction since the start. */
  begun: boolean;
  /** The compaction that is not applied yet. */
  pending: { readonly request: number; readonly revision: Revision } | null;
}

/** An orderly stop in progress. */
export interface Stopping {
  /** The member that was asked to take over; 0 while the requests of clients are being finished. */
  readonly successor: RaftId;
  /** When the member stops waiting for that. */
  readonly deadline: Micros;
}

/** State of a running process. */
export interface Running {
  readonly id: RaftId;
  /** 16 hex digits, like `clusterId`. */
  readonly memberId: string;
  readonly clusterId: string;
  node: RawNode<LogData, StoreImage>;
  stores: Stores;
  /** Index of the last snapshot that was begun. */
  snapshotIndex: LogIndex;
  /** The Ready that is being written; `token` is its last record. null if none is. */
  saving: {
    readonly token: number;
    readonly ready: Ready<LogData, StoreImage>;
    /** Whether its messages are already sent: a leader sends them while it writes. */
    readonly sent: boolean;
    readonly since: Micros;
  } | null;
  /** The snapshot that is being written; the log is compacted to `compactTo` afterwards. */
  snapshotting: { readonly token: number; readonly compactTo: LogIndex } | null;
  /** By request number, oldest first. */
  requests: Map<number, PendingRequest>;
  unsent: UnsentProposal[];
  nextRequest: number;
  reads: Reads;
  /** Requests to resume at the end of the step, because the member has caught up. */
  caughtUp: { readonly caller: Caller; readonly request: HeldRequest }[];
  /** Requests whose token comes from an entry that is not applied yet. */
  waiting: { readonly caller: Caller; readonly request: V3Request }[];
  tokens: Tokens;
  /** Draws the letters of tokens. */
  tokenLetters: Generator;
  applier: Applier;
  watches: WatchHub;
  /** Calls about leases without a reply yet. */
  leaseCalls: LeaseCalls;
  /** Rounds of revocations: leases that are still to be revoked, and pending requests. */
  revokes: { waiting: LeaseId[]; pending: number[] }[];
  /** Consecutive checks without a leader, and the time of the next check. */
  leaderless: { count: number; checkAt: Micros };
  /** Clients that watch v2 keys, by request id. */
  watching: Map<number, Caller>;
  /** Whether the cluster knows the member's name. Once it does, the member serves clients. */
  published: boolean;
  ready: boolean;
  held: HeldStimulus[];
  /** Entries up to this index were already applied before the last stop. */
  readonly replayUntil: LogIndex;
  /** Role, term and leader in the last `etcd.role`. */
  reportedRole: EtcdRole | null;
  reportedTerm: Term;
  reportedLead: RaftId;
  /** When this member last became the leader. */
  electedAt: Micros | null;
  /** The leadership transfer in progress. */
  transfer: { readonly caller: Caller; readonly target: RaftId; readonly deadline: Micros } | null;
  /** Snapshots that were sent and not confirmed; each counts as lost at the given time. */
  snapshotsSent: Map<RaftId, Micros>;
  /** Peers with the start of their connection and the time of their last message. */
  connections: Map<RaftId, { readonly since: Micros; lastMessageAt: Micros }>;
  /** When the leader checks the cluster version next. */
  versionCheckAt: Micros;
  stats: ServerStats;
  /** When idle connections get their next message. */
  linkHeartbeatAt: Micros;
  /** Raft ids of removed members. */
  removed: Set<RaftId>;
  /** When a removed member stops; null for a current member. */
  stopsAt: Micros | null;
  /** Undefined until SIGTERM. */
  stopping?: Stopping | undefined;
  /** Undefined unless the member is in lockstep: the proposals that the simulator has not taken yet. */
  inStep?: LogData[] | undefined;
  /** Ids of other clusters whose members have tried to connect; undefined if there were none. */
  otherClusters?: string[] | undefined;
  /** When a tick next has to check deadlines. */
  nextDue: Micros;
  /** Absent unless --auto-compaction-retention is set. */
  readonly compactor?: Compactor;
  /** The effect that arms the timer of the next tick. */
  readonly tickTimer: ArmTimer;
}

/** Statistics of `/v2/stats/self` and `/v2/stats/leader`, since the process started. */
export interface ServerStats {
  readonly startedAt: Micros;
  /** When the current leader was first known; null if there was none yet. */
  leaderSince: Micros | null;
  /** Append requests received and sent. */
  appendsReceived: number;
  appendsSent: number;
  /** Append requests by peer: sent, and known to have failed. */
  peers: Map<RaftId, { sent: number; failed: number }>;
}

/** One etcd process and the disk under it. */
export interface EtcdState {
  readonly config: ResolvedEtcdConfig;
  disk: Disk;
  /** null while the process is down. */
  run: Running | null;
  /** Keys whose renewals a simulator skips. Absent if it never did. */
  spared?: SparedKeys;
}

export function createEtcdState(config: EtcdConfig): EtcdState {
  return {
    config: resolveEtcdConfig(config),
    disk: createDisk(),
    run: null,
  };
}

/**
 * The member with other settings and the same disk, as after an edit of its flags and a restart. Settings
 * don't change what the disk already holds, such as ids and members.
 *
 * @throws Error if its process is running
 */
export function reconfigureEtcd(state: EtcdState, config: EtcdConfig): EtcdState {
  if (state.run !== null) throw new Error(`etcd ${state.config.name} is running: stop it first`);
  return { config: resolveEtcdConfig(config), disk: state.disk, run: null };
}
