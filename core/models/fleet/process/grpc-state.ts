import type { Micros } from "../../../kernel/index.js";
import type { EtcdReply } from "../../etcd/index.js";
import type { RegistryCall, RpcRequest } from "../registry/index.js";
import type { FleetHttpClient } from "./events.js";
import type { RpcMemory } from "./grpc-memory.js";

/**
 * State of a fleetd with `enable_grpc`. The registry of units is the leading engine once there is a
 * connection to it, and etcd before that. Source: registry/rpc/registrymux.go, rpcregistry.go.
 */
export interface GrpcState {
  /** The current registry: etcd until an engine has been found. */
  current: "etcd" | "rpc";
  /** The leading engine as last seen. Connections go there. */
  engine: EnginePresence | null;
  client: RpcClient | null;
  /** Outstanding calls by id. */
  waiting: Map<number, WaitingCall>;
  /** Calls made during a change of engines. They wait for its end. */
  held: { readonly id: number; readonly call: RegistryCall }[];
  server: RpcServer | null;
  change: EngineChange | null;
  /** Changes of engines that wait for the current one. */
  changes: EnginePresence[];
  connector: Connector;
  /** When the timer for the calls fires. Null if it isn't armed. */
  timerAt: Micros | null;
}

/** The state before any engine is known. */
export function createGrpc(): GrpcState {
  return {
    current: "etcd",
    engine: null,
    client: null,
    waiting: new Map(),
    held: [],
    server: null,
    change: null,
    changes: [],
    connector: { step: "idle", leader: "", closed: false },
    timerAt: null,
  };
}

/** A call to the leading engine that has no reply yet. */
export interface WaitingCall {
  readonly request: RpcRequest;
  readonly deadline: Micros;
  /** It waits for a connection until its deadline, whatever happens. */
  readonly persistent: boolean;
  /** The address it was sent to. Null while nothing listens. */
  sentTo: string | null;
  /** It was sent over an existing connection. */
  connected: boolean;
}

/** The machine of an engine as the registry lists it. */
export interface EnginePresence {
  readonly id: string;
  readonly publicIp: string;
  readonly grpc: boolean;
}

/** The connection to the leading engine. */
export interface RpcClient {
  /** Address of the other end. Null if there is no connection. */
  connection: string | null;
}

/** Progress of a fleetd without an engine in finding the leading one; see `findEngine`. */
export interface Connector {
  step: "idle" | "lease" | "machines" | "status" | "connect" | "find-lease" | "find-machines";
  leader: string;
  /** It closed its connection because an engine without gRPC led. */
  closed: boolean;
}

/** A change of engines in progress; see `engineChanged`. */
export interface EngineChange {
  readonly engine: EnginePresence;
  /** The new engine runs on another machine. */
  readonly moved: boolean;
  step: "server" | "load" | "machines" | "status" | "connect";
  /** etcd's replies so far while the server loads. */
  replies: EtcdReply[];
  loaded: RpcMemory | null;
}

/**
 * The gRPC server of the leading engine. Changes of units and the schedule are written to etcd
 * first, and to memory if etcd confirms them. If etcd applied a write but did not reply in time,
 * the memory never learns of it. Source: registry/rpc/rpcserver.go.
 */
export interface RpcServer {
  readonly memory: RpcMemory;
  /** Some machines had no gRPC when it started, so states are also written to etcd. */
  readonly hasOthers: boolean;
  /** Clients with a connection. */
  peers: Set<number>;
  /** Calls that wait for etcd, by the id of their request. */
  calls: Map<number, ServedCall>;
}

/** A call that waits for etcd. */
export interface ServedCall {
  readonly client: FleetHttpClient;
  readonly request: RpcRequest;
  replies: EtcdReply[];
}
