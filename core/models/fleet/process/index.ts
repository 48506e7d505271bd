/**
 * The state of one fleetd process and the types of its messages: `FleetStimulus` goes in, `FleetEffect` and
 * `FleetFact` come out.
 *
 * A `Step` is the context of one step. The functions of `engine`, `agent`, `grpc` and `fleetd` take it as their
 * first argument. Each call to etcd or systemd has an owner, which receives the reply:
 *
 * ```ts
 * callEtcd(step, "engine", readLease(step.state.config.keyPrefix));
 * arm(step, "engine", step.state.config.engineReconcileInterval);
 * ```
 *
 * `cancelCalls` and `exit` end what is outstanding when the process stops.
 */

export type { CallOwner, TimerName } from "./calls.js";
export { FLEET_DEFAULTS, type FleetConfig, presenceOf } from "./config.js";
export type {
  FleetEffect,
  FleetFact,
  FleetHttpCall,
  FleetHttpClient,
  FleetHttpReply,
  FleetRpcAsk,
  FleetRpcClosed,
  FleetRpcReplied,
  FleetStimulus,
} from "./events.js";
export { cancelCalls, exit, stopServer } from "./exit.js";
export {
  beat,
  destroy,
  emptyMemory,
  type RpcMemory,
  saveState,
  scheduledUnit,
  scheduleOf,
  setTargetState,
  statesOf,
  unitsOf,
} from "./grpc-memory.js";
export type {
  EngineChange,
  EnginePresence,
  GrpcState,
  RpcServer,
  ServedCall,
  WaitingCall,
} from "./grpc-state.js";
export { countFailures, countTask, metricsText, passFailures } from "./metrics.js";
export type { Order } from "./order.js";
export {
  type ApiRequest,
  type CachedUnit,
  createState,
  type EngineLoop,
  type FleetState,
  type JobEntry,
  type PublishWorker,
  type PurgeStep,
  type TaskCall,
  type UnitsRead,
} from "./state.js";
export {
  arm,
  callEtcd,
  callSystemd,
  disarm,
  fixesOf,
  forget,
  isFaithful,
  newCall,
  republishInterval,
  type Step,
  sendEtcd,
  ttlSeconds,
} from "./step.js";
