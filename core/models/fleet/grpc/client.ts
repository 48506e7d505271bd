import { MILLISECOND, type Micros, SECOND } from "../../../kernel/index.js";
import type { CallOwner, GrpcState, WaitingCall } from "../process/index.js";
import { arm, newCall, type Step, sendEtcd, ttlSeconds } from "../process/index.js";
import {
  heartbeat,
  type RegistryCall,
  type RpcError,
  type RpcReply,
  type RpcRequest,
  rpcError,
} from "../registry/index.js";

/** A finished call with its reply. */
export interface FinishedCall {
  readonly id: number;
  readonly reply: RpcReply;
}

const CALL_PATIENCE = 5 * SECOND;
const DIAL_INTERVAL = 200 * MILLISECOND;

/** Calls the current registry, which is etcd or the leading engine. Returns the id of the call. */
export function callRegistry(step: Step, owner: CallOwner | null, call: RegistryCall): number {
  const id = newCall(step, owner);
  const { grpc } = step.state;
  if (grpc !== null && grpc.change !== null) grpc.held.push({ id, call });
  else dispatch(step, id, call);
  return id;
}

/** The call that reports that this machine runs a unit. */
export function beatCall({ state }: Step, unit: string): RegistryCall {
  const { keyPrefix, machineId: machine } = state.config;
  const etcd = heartbeat(keyPrefix, unit, machine, ttlSeconds(state));
  return { rpc: { rpc: "UnitHeartbeat", unit, machine }, etcd };
}

/** After a change of engines: sends the waiting calls to the new registry. */
export function sendHeldCalls(step: Step, grpc: GrpcState): void {
  for (const { id, call } of grpc.held.splice(0)) dispatch(step, id, call);
}

function dispatch(step: Step, id: number, call: RegistryCall): void {
  const { grpc } = step.state;
  if (grpc === null || grpc.current === "etcd") sendEtcd(step, id, call.etcd);
  else sendRpc(step, grpc, id, call.rpc, CALL_PATIENCE, false);
}

/** Asks whether the engine at the other end of the connection serves the registry. */
export function requestStatus(step: Step, grpc: GrpcState, owner: CallOwner): void {
  sendRpc(step, grpc, newCall(step, owner), { rpc: "Status" }, CALL_PATIENCE, false);
}

/** Opens a new connection within `patience`. The result is the reply of a call. */
export function connect(step: Step, grpc: GrpcState, owner: CallOwner, patience: Micros): void {
  grpc.client = { connection: null };
  sendRpc(step, grpc, newCall(step, owner), { rpc: "Status" }, patience, true);
}

function sendRpc(
  step: Step,
  grpc: GrpcState,
  id: number,
  request: RpcRequest,
  patience: Micros,
  persistent: boolean,
): void {
  const deadline = step.now + patience;
  const call = { request, deadline, persistent, sentTo: null, connected: false };
  grpc.waiting.set(id, call);
  attempt(step, grpc, id, call);
}

function attempt(step: Step, grpc: GrpcState, id: number, call: WaitingCall): void {
  const connection = grpc.client?.connection ?? null;
  call.connected = connection !== null;
  call.sentTo = connection ?? grpc.engine?.publicIp ?? null;
  const { sentTo, request } = call;
  if (sentTo !== null) step.out.effects.push({ kind: "rpc-call", id, address: sentTo, request });
  lookAfter(step, grpc, sentTo === null ? step.now + DIAL_INTERVAL : call.deadline);
}

function lookAfter(step: Step, grpc: GrpcState, at: Micros): void {
  if (grpc.timerAt !== null && grpc.timerAt <= at) return;
  grpc.timerAt = at;
  arm(step, "rpc", at - step.now);
}

/**
 * Handles the calls whose deadline has passed: they fail, or are retried if nothing was listening.
 */
export function callsDue(step: Step, grpc: GrpcState): FinishedCall[] {
  grpc.timerAt = null;
  const finished: FinishedCall[] = [];
  for (const [id, call] of [...grpc.waiting]) {
    if (step.now >= call.deadline) {
      grpc.waiting.delete(id);
      finished.push({ id, reply: rpcError("deadline") });
    } else if (call.sentTo === null) attempt(step, grpc, id, call);
    else lookAfter(step, grpc, call.deadline);
  }
  return finished;
}

/** Handles the reply to a call. Returns null if the call continues or is already finished. */
export function callAnswered(
  step: Step,
  grpc: GrpcState,
  id: number,
  reply: RpcReply,
): FinishedCall | null {
  const call = grpc.waiting.get(id);
  if (call === undefined) return null;
  if (reply.rpc === "error" && reply.error === "refused") return lost(step, grpc, id, call);
  grpc.waiting.delete(id);
  if (grpc.client !== null) grpc.client.connection ??= call.sentTo;
  return { id, reply };
}

/** The server at an address has closed its connections. */
export function connectionClosed(step: Step, grpc: GrpcState, address: string): FinishedCall[] {
  if (grpc.client?.connection === address) grpc.client.connection = null;
  return [...grpc.waiting].flatMap(([id, call]) => {
    if (call.sentTo !== address) return [];
    call.connected = true;
    return lost(step, grpc, id, call) ?? [];
  });
}

/** A connection ended. Calls sent over it fail; calls that were waiting for it are retried. */
function lost(step: Step, grpc: GrpcState, id: number, call: WaitingCall): FinishedCall | null {
  if (grpc.client?.connection === call.sentTo) grpc.client.connection = null;
  if (call.connected && !call.persistent) {
    grpc.waiting.delete(id);
    const error: RpcError = "unavailable";
    return { id, reply: rpcError(error) };
  }
  call.sentTo = null;
  lookAfter(step, grpc, Math.min(step.now + DIAL_INTERVAL, call.deadline));
  return null;
}
