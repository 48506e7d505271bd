import type { TimerEffect, TimerFired } from "../../../kernel/index.js";
import type { EtcdCall, EtcdCancel, EtcdReplied } from "../../etcd/index.js";
import type { SystemdCall, SystemdReplied, UnitChanged } from "../../systemd/index.js";
import type { FleetHttpRequest, FleetHttpResponse } from "../api/index.js";
import type { RpcReply, RpcRequest } from "../registry/index.js";
import type { AgentTaskType } from "../schedule/index.js";

/** Starts the fleetd process, for the first time or after it has exited. */
export interface FleetStart {
  readonly kind: "start";
}

/** Ends the process: with SIGTERM in order, with SIGKILL immediately. */
export interface FleetStop {
  readonly kind: "stop";
  readonly signal: "SIGTERM" | "SIGKILL";
}

/** SIGHUP: the process reads its configuration again. */
export interface FleetHangUp {
  readonly kind: "hang-up";
}

/**
 * Requests one permutation of 0 … count-1 for each of `counts`: the order in which Go iterates over
 * its maps. Only requested when a pass has more than one possible result.
 */
export interface FleetOrder {
  readonly kind: "order";
  readonly id: number;
  readonly counts: readonly number[];
}

/** The reply to `FleetOrder`: one permutation for each count. */
export interface FleetOrdered {
  readonly kind: "ordered";
  readonly id: number;
  readonly orders: readonly (readonly number[])[];
}

/**
 * The client of an API request. The numbers are chosen by the world and returned with the response.
 */
export interface FleetHttpClient {
  readonly from: number;
  readonly call: number;
}

/** A client's request to the API. One `FleetHttpReply` answers it. */
export interface FleetHttpCall {
  readonly kind: "http-request";
  readonly client: FleetHttpClient;
  readonly request: FleetHttpRequest;
}

/** The response to a `FleetHttpCall`. */
export interface FleetHttpReply {
  readonly kind: "http-response";
  readonly client: FleetHttpClient;
  readonly response: FleetHttpResponse;
}

/**
 * With `enable_grpc`: a call from another fleetd or from this one. One `FleetRpcResponse` answers
 * it.
 */
export interface FleetRpcCall {
  readonly kind: "rpc-request";
  readonly client: FleetHttpClient;
  readonly request: RpcRequest;
}

/** The response to a `FleetRpcCall`. */
export interface FleetRpcResponse {
  readonly kind: "rpc-response";
  readonly client: FleetHttpClient;
  readonly reply: RpcReply;
}

/**
 * Calls the engine at an address, where "" is this host. At most one `FleetRpcReplied` answers it.
 */
export interface FleetRpcAsk {
  readonly kind: "rpc-call";
  readonly id: number;
  readonly address: string;
  readonly request: RpcRequest;
}

/** `refused` if nothing listens at the address. */
export interface FleetRpcReplied {
  readonly kind: "rpc-reply";
  readonly id: number;
  readonly reply: RpcReply;
}

/** Closes the connections of a peer, identified as in `FleetRpcCall`. */
export interface FleetRpcHangup {
  readonly kind: "rpc-hangup";
  readonly peer: number;
}

/** The server at an address has closed its connections. */
export interface FleetRpcClosed {
  readonly kind: "rpc-closed";
  readonly address: string;
}

/**
 * The process has ended. The code is 0 after SIGTERM, 1 if it cannot start or, with `enable_grpc`,
 * cannot reach the leading engine, 2 after a panic, and 137 after SIGKILL.
 */
export interface FleetExit {
  readonly kind: "exit";
  readonly code: number;
}

/** Everything that fleetd reacts to. */
export type FleetStimulus =
  | FleetStart
  | FleetStop
  | FleetHangUp
  | FleetOrdered
  | FleetHttpCall
  | FleetRpcCall
  | FleetRpcReplied
  | FleetRpcClosed
  | TimerFired
  | EtcdReplied
  | SystemdReplied
  | UnitChanged;

/** Everything that fleetd requests from its world. */
export type FleetEffect =
  | EtcdCall
  | EtcdCancel
  | SystemdCall
  | TimerEffect
  | FleetOrder
  | FleetHttpReply
  | FleetRpcAsk
  | FleetRpcResponse
  | FleetRpcHangup
  | FleetExit;

/** What a fleetd reports to the log. `machine` is a machine ID. */
export type FleetFact =
  | { readonly kind: "fleet.registered"; readonly machine: string }
  /** Presence heartbeats failed for too long, so the components stop. */
  | { readonly kind: "fleet.presence-lost"; readonly machine: string }
  | { readonly kind: "fleet.engine-leader"; readonly machine: string }
  | { readonly kind: "fleet.engine-lost"; readonly machine: string }
  | {
      readonly kind: "fleet.scheduled" | "fleet.unscheduled";
      readonly unit: string;
      readonly machine: string;
      readonly reason: string;
    }
  /** An agent completed a task. `unit` is "" for ReloadUnitFiles. */
  | {
      readonly kind: "fleet.task";
      readonly task: AgentTaskType;
      readonly unit: string;
      readonly reason: string;
    }
  /** An agent's task failed, which ends the pass. */
  | {
      readonly kind: "fleet.task-failed";
      readonly task: AgentTaskType;
      readonly unit: string;
      readonly error: string;
      /** systemd's message, such as `Unit b.service not found.` */
      readonly message?: string;
    }
  /** A changed unit state was published. */
  | {
      readonly kind: "fleet.unit-state";
      readonly unit: string;
      readonly active: string;
      readonly sub: string;
    }
  /** This machine's record is missing, so the agent unloads its units (profile `faithful`). */
  | { readonly kind: "fleet.unloaded-all"; readonly machine: string; readonly units: number }
  /** The agent stopped its units because its presence is about to expire (profile `fixed`). */
  | { readonly kind: "fleet.fenced"; readonly machine: string; readonly units: number }
  /** With `enable_grpc`: this engine now serves the registry from memory, loaded from etcd. */
  | {
      readonly kind: "fleet.grpc-serving";
      readonly machine: string;
      readonly units: number;
      readonly scheduled: number;
    }
  /** With `enable_grpc`: registry calls now go to the leading engine, or back to etcd. */
  | {
      readonly kind: "fleet.registry-engine" | "fleet.registry-etcd";
      readonly machine: string;
      /** The machine of the engine. */
      readonly engine: string;
    }
  /** The configuration was read again, and the running server uses it. */
  | { readonly kind: "fleet.reloaded"; readonly machine: string }
  | { readonly kind: "fleet.exited"; readonly machine: string; readonly code: number };
