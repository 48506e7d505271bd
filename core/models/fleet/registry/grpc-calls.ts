import type { EtcdReply, V2Request } from "../../etcd/index.js";
import type { UnitFile } from "../unit/index.js";
import type { JobState } from "./job-state.js";
import type { UnitReport } from "./unit-report.js";

/**
 * fleet 1.0 with `enable_grpc`: the calls that fleetds send to the leading engine instead of etcd,
 * and its replies. Source: protobuf/fleet.proto.
 */

/** A unit as it is sent and stored: its file and its target state. */
export interface RpcUnit {
  readonly name: string;
  readonly file: UnitFile;
  readonly state: JobState;
}

/**
 * The machine of a unit ("" if unscheduled) and the state that the leading engine derives for it.
 */
export interface RpcScheduled {
  readonly name: string;
  readonly machine: string;
  readonly state: JobState;
}

/** A unit's state as a machine has published it. */
export interface RpcUnitState extends UnitReport {
  readonly name: string;
  readonly machine: string;
}

/** A call to the leading engine. */
export type RpcRequest =
  | { readonly rpc: "Status" | "GetUnits" | "GetScheduledUnits" | "GetUnitStates" }
  | {
      readonly rpc:
        | "GetUnit"
        | "GetScheduledUnit"
        | "GetUnitState"
        | "DestroyUnit"
        | "ClearUnitHeartbeat"
        | "RemoveUnitState";
      readonly unit: string;
    }
  | { readonly rpc: "CreateUnit"; readonly unit: RpcUnit }
  | { readonly rpc: "SetUnitTargetState"; readonly unit: string; readonly state: JobState }
  | {
      readonly rpc: "ScheduleUnit" | "UnscheduleUnit" | "UnitHeartbeat";
      readonly unit: string;
      readonly machine: string;
    }
  | {
      readonly rpc: "SaveUnitState";
      readonly state: RpcUnitState;
      /** In seconds. */
      readonly ttl: number;
    };

/**
 * `refused`: nothing listens at the address. `unavailable`: the connection broke. `deadline`: no
 * reply in time. `failed`: the leading engine could not complete the request in etcd.
 */
export type RpcError = "refused" | "unavailable" | "deadline" | "failed";

/** The reply of the leading engine. */
export type RpcReply =
  | { readonly ok: false; readonly rpc: "error"; readonly error: RpcError }
  /** The request was completed. For `Status`: the engine serves the registry. */
  | { readonly ok: true; readonly rpc: "done" }
  | { readonly ok: true; readonly rpc: "units"; readonly units: readonly RpcUnit[] }
  | { readonly ok: true; readonly rpc: "unit"; readonly unit: RpcUnit | null }
  | { readonly ok: true; readonly rpc: "schedule"; readonly units: readonly RpcScheduled[] }
  | { readonly ok: true; readonly rpc: "states"; readonly states: readonly RpcUnitState[] };

/** A call of fleet's unit registry, in the form for etcd and the form for the leading engine. */
export interface RegistryCall {
  readonly rpc: RpcRequest;
  /** The first of the requests that have the same effect in etcd. */
  readonly etcd: V2Request;
}

/** The reply of either registry. */
export type RegistryReply = EtcdReply | RpcReply;

/** Whether a reply came from the leading engine. */
export function isRpcReply(reply: RegistryReply): reply is RpcReply {
  return "rpc" in reply;
}

/** A failed reply of the leading engine. */
export function rpcError(error: RpcError): RpcReply {
  return { ok: false, rpc: "error", error };
}
