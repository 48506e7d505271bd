import type { NodeIndex } from "../../../core/kernel/index.js";
import type { ClientReply } from "../../../core/models/etcd/index.js";
import type { Process, ProgramRun } from "../runtime/index.js";
import type { Frame } from "./grpc-frames.js";
import type { Address, Listener } from "./tcp.js";

export const CLIENT_PORT = 2379;

/** The client ports of a run's etcd. The network does not know etcd's protocols, so the thread supplies them. */
export interface EtcdServers {
  at(address: Address): { readonly grpc: Listener<Frame>; readonly http: Listener<Buffer> } | null;
  replied(call: number, reply: ClientReply): void;
  stopped(node: NodeIndex): void;
}

export type EtcdServersClass = new (
  run: ProgramRun,
  close: (server: Process) => void,
) => EtcdServers;
