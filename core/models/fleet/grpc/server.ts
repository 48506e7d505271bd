import { SECOND, unreachable } from "../../../kernel/index.js";
import type { EtcdReply } from "../../etcd/index.js";
import { etcdCreate, rpcJobState } from "../api/index.js";
import type { FleetHttpClient, RpcServer, ServedCall } from "../process/index.js";
import {
  beat,
  callEtcd,
  destroy,
  type Step,
  saveState,
  scheduledUnit,
  scheduleOf,
  setTargetState,
  statesOf,
  unitsOf,
} from "../process/index.js";
import {
  afterReplies,
  BROKEN,
  deleteJob,
  etcdStates,
  etcdUnits,
  isNotFound,
  type RegistryRead,
  type RpcReply,
  type RpcRequest,
  type RpcUnit,
  removeUnitState,
  rpcError,
  type StoredUnit,
  saveUnitState,
  schedule,
  unschedule,
  writeTargetState,
} from "../registry/index.js";

/** Handles a call of a fleetd, which can be this one. */
export function handleCall(step: Step, client: FleetHttpClient, request: RpcRequest): void {
  const server = step.state.grpc?.server ?? null;
  if (server === null) {
    answer(step, client, rpcError("refused"));
    return;
  }
  server.peers.add(client.from);
  serve(step, server, { client, request, replies: [] });
}

/** Handles etcd's reply to a call in progress. */
export function serverReplied(step: Step, id: number, reply: EtcdReply): void {
  const server = step.state.grpc?.server;
  const call = server?.calls.get(id);
  if (server === undefined || server === null || call === undefined) return;
  server.calls.delete(id);
  call.replies.push(reply);
  serve(step, server, call);
}

function serve(step: Step, server: RpcServer, call: ServedCall): void {
  const next = afterReplies(handle(step, server, call.request), call.replies);
  if (next.done) answer(step, call.client, next.result);
  else server.calls.set(callEtcd(step, "rpc-server", next.request), call);
}

function answer(step: Step, client: FleetHttpClient, reply: RpcReply): void {
  step.out.effects.push({ kind: "rpc-response", client, reply });
}

const DONE: RpcReply = { ok: true, rpc: "done" };

/**
 * The steps of a call. The memory only changes in the last one, because the earlier steps are
 * replayed after each reply.
 */
function* handle(step: Step, server: RpcServer, request: RpcRequest): RegistryRead<RpcReply> {
  const { memory, hasOthers } = server;
  const { config } = step.state;
  const { keyPrefix } = config;
  switch (request.rpc) {
    case "Status":
      return DONE;
    case "GetUnits": {
      const units = unitsOf(memory);
      if (!hasOthers) return { ok: true, rpc: "units", units };
      const stored = yield* etcdUnits(keyPrefix);
      if (stored === BROKEN) return rpcError("failed");
      const others = stored.filter(({ name }) => !memory.units.has(name)).map(rpcUnit);
      return { ok: true, rpc: "units", units: [...units, ...others] };
    }
    case "GetUnit":
      return { ok: true, rpc: "unit", unit: memory.units.get(request.unit) ?? null };
    case "GetScheduledUnits":
      return { ok: true, rpc: "schedule", units: scheduleOf(memory) };
    case "GetScheduledUnit":
      return { ok: true, rpc: "schedule", units: [scheduledUnit(memory, request.unit)] };
    case "GetUnitStates": {
      const states = statesOf(memory, step.now);
      if (!hasOthers) return { ok: true, rpc: "states", states };
      const stored = yield* etcdStates(keyPrefix);
      if (stored === BROKEN) return rpcError("failed");
      // Only the last machine of each unit is known here, so states of other machines appear twice.
      const told = new Map(states.map(({ name, machine }) => [name, machine]));
      const others = stored
        .filter(({ unit, machine }) => told.get(unit) !== machine)
        .map(({ unit, reporter: _, ...state }) => ({ name: unit, ...state }));
      return { ok: true, rpc: "states", states: [...states, ...others] };
    }
    case "GetUnitState": {
      const states = statesOf(memory, step.now).filter(({ name }) => name === request.unit);
      return { ok: true, rpc: "states", states: states.slice(0, 1) };
    }
    case "CreateUnit": {
      if (!(yield* etcdCreate(config, request.unit))) return rpcError("failed");
      memory.units.set(request.unit.name, request.unit);
      return DONE;
    }
    case "DestroyUnit": {
      // fleet also treats it as an error if the key is already gone, so the unit stays in memory.
      if (!(yield deleteJob(keyPrefix, request.unit)).ok) return rpcError("failed");
      destroy(memory, request.unit);
      return DONE;
    }
    case "SetUnitTargetState": {
      const { unit, state } = request;
      if (!(yield writeTargetState(keyPrefix, unit, state)).ok) return rpcError("failed");
      setTargetState(memory, unit, state);
      return DONE;
    }
    case "ScheduleUnit": {
      const { unit, machine } = request;
      if (!(yield schedule(keyPrefix, unit, machine)).ok) return rpcError("failed");
      memory.schedule.set(unit, machine);
      return DONE;
    }
    case "UnscheduleUnit": {
      const { unit, machine } = request;
      const reply = yield unschedule(keyPrefix, unit, machine);
      if (!reply.ok && !isNotFound(reply)) return rpcError("failed");
      memory.schedule.delete(unit);
      return DONE;
    }
    case "UnitHeartbeat":
      beat(memory, request.unit, request.machine);
      return DONE;
    case "ClearUnitHeartbeat":
      memory.heartbeats.delete(request.unit);
      return DONE;
    case "SaveUnitState": {
      const { state, ttl } = request;
      const { name, machine, ...report } = state;
      const writes = hasOthers ? saveUnitState(keyPrefix, name, machine, report, ttl) : [];
      for (const write of writes) yield write;
      saveState(memory, state, step.now + ttl * SECOND);
      return DONE;
    }
    case "RemoveUnitState": {
      for (const write of hasOthers ? removeUnitState(keyPrefix, request.unit, null) : []) {
        const reply = yield write;
        if (!reply.ok && !isNotFound(reply)) break;
      }
      memory.states.delete(request.unit);
      return DONE;
    }
    default:
      return unreachable(request);
  }
}

/** Converts a unit from etcd to its gRPC form. */
export function rpcUnit({ name, file, desiredState }: StoredUnit): RpcUnit {
  return { name, file, state: rpcJobState(desiredState) };
}
