import type { ArmTimer, Bytes, CancelTimer, TimerFired } from "../../../kernel/index.js";
import type { LogIndex, Message, RaftFact, RaftId, Term } from "../../raft/index.js";
import type { EtcdReply, LeaseId, V2Request, V3Request, WatchMessage } from "../api/index.js";
import type { LogData, StoreImage } from "../storage/index.js";
import type { V3Response } from "./response.js";

/** A raft message between members. */
export type RaftMessage = Message<LogData, StoreImage>;

/** Messages between members outside raft; etcd sends them over HTTP on the peer port. */
export type PeerNote =
  /** The receiver was removed from the cluster (HTTP 410 in rafthttp). */
  | { readonly type: "member-removed" }
  /** Keeps a connection open that raft does not use. */
  | { readonly type: "link-heartbeat" }
  /** The connection was closed or reset. */
  | { readonly type: "link-closed" }
  /** Instead of a message: the connection was refused, because the sender is of this other cluster (HTTP 412). */
  | { readonly type: "other-cluster"; readonly cluster: string }
  /** The request that carried a snapshot was answered. */
  | { readonly type: "snapshot-received" }
  /** A request that only the leader can answer (`/leases`, `/leases/internal`, `/members/promote`). */
  | { readonly type: "forward"; readonly id: number; readonly request: ClientRequest }
  | { readonly type: "forwarded"; readonly id: number; readonly reply: ClientReply };

/** Distinguished by `type`: those of raft begin with `Msg`. */
export type PeerMessage = RaftMessage | PeerNote;

export type ClientRequest = V2Request | V3Request;
export type ClientReply = EtcdReply | V3Response;

/** Inputs of a member. */
export type EtcdStimulus =
  /** The process starts from what is durable on its disk. */
  | { readonly kind: "start" }
  | TimerFired
  | { readonly kind: "peer-message"; readonly from: RaftId; readonly message: PeerMessage }
  /** The transport could not deliver to a peer. Optional, because raft also notices. */
  | { readonly kind: "peer-unreachable"; readonly peer: RaftId }
  | {
      readonly kind: "client-request";
      /** Unique among the requests of this process. */
      readonly id: number;
      /** The client; returned as `to` of the reply. */
      readonly from: string;
      readonly request: ClientRequest;
      /** The token that `authenticate` returned, if the client has logged in; v3 only. */
      readonly token?: string | undefined;
      /** Fail, or end the stream, while the member has no leader (gRPC metadata `hasleader`); v3 only. */
      readonly requireLeader?: boolean | undefined;
    }
  /** A further message on the stream that this request opened. */
  | { readonly kind: "client-message"; readonly id: number; readonly message: WatchMessage }
  /** The client of a stream has stopped reading (`blocked`), or reads again. At first it reads. */
  | { readonly kind: "client-flow"; readonly id: number; readonly blocked: boolean }
  /** The client is gone and gets no further reply. What it proposed may still be applied. */
  | { readonly kind: "client-cancel"; readonly id: number }
  /** Everything written up to `token` is durable. */
  | { readonly kind: "disk-synced"; readonly token: number }
  /** SIGTERM: the member finishes its requests and hands over leadership. Then it stops, with an `exit` effect. */
  | { readonly kind: "terminate" }
  /** The process ends at once, in good order: everything written becomes durable. */
  | { readonly kind: "stop" }
  /** The process is killed. Of the writes that were not synced only the first `surviving` remain. */
  | { readonly kind: "crash"; readonly surviving: number };

/** What a member asks of its world. */
export type EtcdEffect =
  | ArmTimer
  | CancelTimer
  | {
      readonly kind: "send";
      readonly to: RaftId;
      readonly message: PeerMessage;
      readonly sizeBytes: Bytes;
    }
  /** Bytes written without waiting for the disk. */
  | { readonly kind: "disk-write"; readonly bytes: Bytes }
  /**
   * Bytes written; the world answers with `disk-synced` and this token once they, and all before them, are
   * durable.
   */
  | { readonly kind: "fsync"; readonly token: number; readonly bytes: Bytes }
  | {
      readonly kind: "client-reply";
      readonly id: number;
      readonly to: string;
      readonly reply: ClientReply;
      /** False if more replies of this id may follow (streams). */
      readonly last: boolean;
    }
  /** The process exits by itself. After an orderly stop it does so by raising `signal` again. */
  | {
      readonly kind: "exit";
      readonly code: number;
      readonly reason: string;
      readonly signal?: "SIGTERM";
    };

export type EtcdRole = "follower" | "pre-candidate" | "candidate" | "leader" | "learner";

/** Facts about a member, those of raft included. */
export type EtcdFact =
  | RaftFact
  | {
      readonly kind: "etcd.started";
      /** Ids are 16 hex digits. */
      readonly member: string;
      readonly cluster: string;
      readonly version: string;
    }
  /**
   * A change of role, term or leader. `lead` is the leader's name, its id until it has published a name, or
   * "" for none.
   */
  | {
      readonly kind: "etcd.role";
      readonly role: EtcdRole;
      readonly term: Term;
      readonly lead: string;
    }
  /** The member has published its name and serves clients. */
  | { readonly kind: "etcd.ready" }
  /** A leader that was told to stop asks the member with this name to take over. */
  | { readonly kind: "etcd.handover"; readonly to: string }
  /** The member refuses the messages of a member of another cluster. Reported once for each `cluster`. */
  | { readonly kind: "etcd.cluster-mismatch"; readonly cluster: string; readonly own: string }
  | {
      readonly kind: "etcd.member-added";
      readonly member: string;
      readonly peerUrls: readonly string[];
      readonly learner: boolean;
    }
  | { readonly kind: "etcd.member-removed"; readonly member: string }
  | { readonly kind: "etcd.member-promoted"; readonly member: string }
  /** A v3 lease ran out. `ttl` in seconds; `keys` are the first of the `keyCount` keys that it deleted. */
  | {
      readonly kind: "etcd.lease-expired";
      readonly lease: LeaseId;
      readonly ttl: number;
      readonly keys: readonly string[];
      readonly keyCount: number;
    }
  | { readonly kind: "etcd.snapshot"; readonly index: LogIndex }
  /** A snapshot replaced the stores. `from` is `disk`, or the name of the leader that sent it. */
  | { readonly kind: "etcd.restored"; readonly index: LogIndex; readonly from: string }
  /** `reason` is `stopped`, `crashed` or etcd's error. `panic`: the process ended itself because of an impossible state. */
  | { readonly kind: "etcd.stopped"; readonly reason: string; readonly panic?: true };
