import {
  type FleetHttpClient,
  type FleetRpcAsk,
  type FleetStimulus,
  type RpcReply,
  rpcError,
} from "../models/fleet/index.js";
import type { HostStep } from "./context.js";
import { type Packet, packetBytes } from "./packet.js";

/**
 * Calls between fleetds with `enable_grpc`. Each fleetd calls the lead engine, which may run on its
 * own host.
 */
export function callEngine(step: HostStep, { id, address, request }: FleetRpcAsk): void {
  const { host } = step;
  const own = host.config.index;
  const node = address === "" ? own : host.config.directory[address];
  if (node === undefined) {
    stepFleetd(step, { kind: "rpc-reply", id, reply: rpcError("refused") });
    return;
  }
  const call = host.nextCall++;
  host.rpcs ??= new Map();
  host.rpcs.set(call, id);
  if (node === own) stepFleetd(step, { kind: "rpc-request", client: { from: own, call }, request });
  else send(step, node, { kind: "fleet-rpc", call, request });
}

/** Handles a call from another host. */
export function rpcCalled(
  step: HostStep,
  from: number,
  { call, request }: Packet & { readonly kind: "fleet-rpc" },
): void {
  const client = { from, call };
  if (step.host.fleet === null) answerCall(step, client, rpcError("refused"));
  else stepFleetd(step, { kind: "rpc-request", client, request });
}

export function answerCall(step: HostStep, client: FleetHttpClient, reply: RpcReply): void {
  if (client.from === step.host.config.index) rpcAnswered(step, client.call, reply);
  else send(step, client.from, { kind: "fleet-rpc-reply", call: client.call, reply });
}

/** Delivers the reply to a call. It is ignored if the fleetd that made the call has ended. */
export function rpcAnswered(step: HostStep, call: number, reply: RpcReply): void {
  const id = step.host.rpcs?.get(call);
  if (id === undefined) return;
  step.host.rpcs?.delete(call);
  stepFleetd(step, { kind: "rpc-reply", id, reply });
}

/** Closes a peer's connections to the server on this host. */
export function hangUp(step: HostStep, peer: number): void {
  const address = step.host.fleet?.config.publicIp ?? "";
  if (peer === step.host.config.index) stepFleetd(step, { kind: "rpc-closed", address });
  else send(step, peer, { kind: "fleet-rpc-closed", address });
}

function stepFleetd(step: HostStep, stimulus: FleetStimulus): void {
  step.inbox.push({ to: "fleet", stimulus });
}

function send(step: HostStep, to: number, packet: Packet): void {
  step.out.effects.push({ kind: "send", to, packet, bytes: packetBytes(packet) });
}
