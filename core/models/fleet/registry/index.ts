/**
 * fleet's registry: the keys in etcd that all fleetds share. There is one function for each request that
 * fleet makes, and one parser for each value:
 *
 * ```ts
 * const request = readJobs("/_coreos.com/fleet"); // a v2 GET of /_coreos.com/fleet/job
 * const reply = yield request;
 * ```
 *
 * A `RegistryRead` is a generator that makes several requests and returns what it has read; the caller
 * sends them. With `enable_grpc` the leading engine answers some of the calls instead of etcd, and a
 * `RegistryCall` has both forms. `readPicture` reads the whole registry for `explainUnit`.
 */

export {
  type ApiMachine,
  type ApiUnit,
  apiMachines,
  BROKEN,
  etcdSchedule,
  etcdScheduledUnit,
  etcdStates,
  etcdUnit,
  etcdUnits,
  isJobState,
  jsonFields,
  NOWHERE,
  type Schedule,
  type StoredUnit,
} from "./api-registry.js";
export { createUnit } from "./create-unit.js";
export {
  isRpcReply,
  type RegistryCall,
  type RegistryReply,
  type RpcError,
  type RpcReply,
  type RpcRequest,
  type RpcScheduled,
  type RpcUnit,
  type RpcUnitState,
  rpcError,
} from "./grpc-calls.js";
export type { JobState } from "./job-state.js";
export type { MachineState } from "./machine.js";
export {
  hasGrpc,
  type MachinePresence,
  parseMachine,
  publicIpOf,
} from "./machine-record.js";
export {
  type FleetPicture,
  type PicturedMachine,
  type PicturedUnit,
  pictureOfApi,
  readPicture,
  type UnitDefect,
} from "./picture.js";
export {
  clearHeartbeat,
  createUnitFile,
  deleteJob,
  deleteMachine,
  deleteUnitFile,
  ENGINE_VERSION,
  heartbeat,
  isExisting,
  isNews,
  isNotFound,
  isTrigger,
  type JobDirectory,
  type Lease,
  parseJobObject,
  parseLease,
  parseUnitValue,
  type RegisteredState,
  readEngineVersion,
  readJobDirectory,
  readJobs,
  readLease,
  readMachine,
  readMachines,
  readTarget,
  readUnitFiles,
  readUnitStates,
  releaseLease,
  removeUnitState,
  renewHeartbeat,
  saveUnitState,
  schedule,
  unschedule,
  watchJobs,
  writeEnding,
  writeEngineVersion,
  writeJob,
  writeLease,
  writeMachine,
  writeMachineMetadata,
  writeTargetState,
} from "./registry.js";
export {
  afterReplies,
  inEither,
  inEtcd,
  type RegistryRead,
  type RegistrySession,
} from "./session.js";
export type { UnitReport } from "./unit-report.js";
export { baseName, textsOf } from "./value.js";
