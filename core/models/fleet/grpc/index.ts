/**
 * fleet with `enable_grpc`: the leading engine keeps the registry of units in memory, and the other fleetds
 * call it over gRPC instead of reading etcd. Source: fleet 1.0, registry/rpc.
 *
 * `engineChanged` switches the registry when another engine leads. `callRegistry` sends a call to the current
 * registry, and `callAnswered` returns it once it is finished:
 *
 * ```ts
 * const id = callRegistry(step, "agent", { rpc: { rpc: "GetUnits" }, etcd: readJobs(prefix) });
 * ```
 *
 * `handleCall` is the server's side. `findEngine` is for fleetds that run without an engine of their own.
 */

export {
  beatCall,
  callAnswered,
  callRegistry,
  callsDue,
  connectionClosed,
  type FinishedCall,
  requestStatus,
} from "./client.js";
export { connectorReplied, findEngine } from "./connector.js";
export { changeReplied, engineChanged, enginesIn } from "./mux.js";
export { handleCall, serverReplied } from "./server.js";
