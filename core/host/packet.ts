import { alwaysByReference } from "../kernel/index.js";
import type { DiscoveryReply, RegistryRequest } from "../models/discovery/index.js";
import type {
  ClientReply,
  ClientRequest,
  Member,
  PeerMessage,
  WatchMessage,
} from "../models/etcd/index.js";
import type {
  FleetHttpRequest,
  FleetHttpResponse,
  RpcReply,
  RpcRequest,
} from "../models/fleet/index.js";
import type { RaftId } from "../models/raft/index.js";
import type { bottlerocket, OmahaReply, OmahaRequest, zincati } from "../models/update/index.js";
import type { Question } from "../operate/update-server/index.js";

/** A message between the copies of a user's daemon, or a request to one. It is a datagram on any network. */
export interface DaemonPacket {
  readonly kind: "daemon";
  readonly program: string;
  readonly stimulus:
    | { readonly kind: "message"; readonly from: string; readonly message: unknown }
    | { readonly kind: "request"; readonly request: unknown };
}

/**
 * A packet between two nodes of a cluster. Packets are immutable. `call` and `id` are numbers that
 * the sender chooses and the reply repeats.
 */
export type Packet =
  | DaemonPacket
  /** Between etcd members. */
  | {
      readonly kind: "peer";
      readonly from: RaftId;
      readonly message: PeerMessage;
      /** The sender doesn't listen at its peer URL, so the receiver cannot dial it. */
      readonly isSenderClosed?: true;
    }
  /** From a client of etcd to a member, and the reply. */
  | {
      readonly kind: "etcd-request";
      readonly call: number;
      readonly request: ClientRequest;
      /** Token of a client that has logged in. */
      readonly token?: string;
      /** The client prefers an error to waiting for a leader. */
      readonly requireLeader?: boolean;
    }
  | { readonly kind: "etcd-cancel"; readonly call: number }
  /** A further message on the stream that the `etcd-request` with this number opened. */
  | { readonly kind: "etcd-message"; readonly call: number; readonly message: WatchMessage }
  /** The client of a stream has stopped reading, or has resumed. */
  | { readonly kind: "etcd-flow"; readonly call: number; readonly blocked: boolean }
  | { readonly kind: "etcd-response"; readonly call: number; readonly reply: ClientReply }
  /** Requests the member list (`/members` on the peer port) for a member that wants to join. */
  | { readonly kind: "members-request" }
  | {
      readonly kind: "members-response";
      readonly clusterId: string;
      readonly members: readonly Member[];
    }
  /** Asks whether the host's etcd member is healthy. */
  | { readonly kind: "health-request"; readonly call: number }
  | { readonly kind: "health-response"; readonly call: number; readonly healthy: boolean }
  /** From a client of fleet's API to a fleetd, and the reply. */
  | { readonly kind: "fleet-request"; readonly call: number; readonly request: FleetHttpRequest }
  | { readonly kind: "fleet-response"; readonly call: number; readonly response: FleetHttpResponse }
  /**
   * From a fleetd to the lead engine, with `enable_grpc`, and the reply. `fleet-rpc-closed` ends
   * its connections.
   */
  | { readonly kind: "fleet-rpc"; readonly call: number; readonly request: RpcRequest }
  | { readonly kind: "fleet-rpc-reply"; readonly call: number; readonly reply: RpcReply }
  | { readonly kind: "fleet-rpc-closed"; readonly address: string }
  /** From update_engine to the update service, and the reply. */
  | { readonly kind: "omaha-request"; readonly id: number; readonly request: OmahaRequest }
  | { readonly kind: "omaha-response"; readonly id: number; readonly reply: OmahaReply }
  | OperatorRequest
  | AgentRequest
  | AgentReply
  /** From etcd's discovery client to the discovery service, and the reply. */
  | {
      readonly kind: "discovery-request";
      readonly id: number;
      readonly request: RegistryRequest["request"];
    }
  /** The client has cancelled a request. */
  | { readonly kind: "discovery-hangup"; readonly id: number }
  | { readonly kind: "discovery-response"; readonly id: number; readonly reply: DiscoveryReply }
  /** From a user to a balancer (`port` is null) or from a balancer to a backend, and the reply. */
  | { readonly kind: "web-request"; readonly call: number; readonly port: number | null }
  | { readonly kind: "web-response"; readonly call: number; readonly status: number }
  /** A defect on one host that ends the same process on other hosts. */
  | { readonly kind: "poison"; readonly process: string; readonly code: number };

/** An operator's change of the update service, as its web interface sends it. */
export interface OperatorRequest {
  readonly kind: "operator-request";
  readonly question: Question<"change">;
}

/**
 * From Zincati to the update graph's server or the FleetLock server, and from Bottlerocket's updater to its update
 * repository.
 */
export type AgentRequest =
  | Omit<Extract<zincati.ZincatiEffect, { kind: "graph-request" }>, "timeout">
  | Omit<Extract<zincati.ZincatiEffect, { kind: "fleet-lock-request" }>, "timeout">
  | Extract<bottlerocket.UpdaterEffect, { kind: "manifest-request" }>;

/** What answers an `AgentRequest`. */
export type AgentReply =
  | Extract<zincati.ZincatiStimulus, { kind: "graph-reply" | "fleet-lock-answer" }>
  | Extract<bottlerocket.UpdaterStimulus, { kind: "manifest" }>;

/**
 * Whether a packet belongs to a TCP connection of an etcd client, a fleet client or a fleetd. Such
 * packets arrive once and in order, or the connection is lost.
 */
export function isClientTraffic(packet: Packet): boolean {
  switch (packet.kind) {
    case "etcd-request":
    case "etcd-cancel":
    case "etcd-message":
    case "etcd-flow":
    case "etcd-response":
    case "fleet-request":
    case "fleet-response":
    case "fleet-rpc":
    case "fleet-rpc-reply":
    case "fleet-rpc-closed":
      return true;
    default:
      return false;
  }
}

/**
 * Whether a duplicate of this packet would count as a second request. This holds for requests of
 * clients and for proposals that members forward to their leader. Raft tolerates duplicates of all
 * other messages, but would apply a duplicated proposal twice. etcd's transport, which uses TCP
 * streams, never duplicates one.
 */
export function isNeverDuplicated(packet: Packet): boolean {
  if (packet.kind !== "peer") return isClientTraffic(packet);
  const { type } = packet.message;
  return type === "MsgProp" || type === "forward";
}

/** Returns the approximate size of a packet on the wire, in bytes, for the bandwidth model. */
export function packetBytes(packet: Packet): number {
  switch (packet.kind) {
    case "etcd-request":
    case "etcd-response":
    case "fleet-request":
    case "fleet-response":
    case "fleet-rpc":
    case "fleet-rpc-reply":
    case "discovery-request":
    case "discovery-response":
      return 600;
    case "omaha-request":
    case "omaha-response":
      return 1500;
    case "graph-reply":
    case "manifest":
      return 20_000;
    default:
      return 120;
  }
}

alwaysByReference({ kind: "peer", from: 0, message: null }, "from");
