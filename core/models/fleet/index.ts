/**
 * fleet 1.0, the cluster manager of CoreOS, as a deterministic state machine, with the bugs of the
 * original or without them (`FLEET_FIXES`).
 *
 * `fleetd` is the machine of one host. Its engine schedules units, its agent runs them, and both
 * communicate only through keys in etcd. Every call to etcd or systemd is an effect whose reply comes
 * back as a stimulus:
 *
 * ```ts
 * const state = fleetd.create({ ...FLEET_DEFAULTS, machineId: "0123456789abcdef0123456789abcdef" });
 * const { effects } = stepInPlace(fleetd, state, { kind: "start" }, 0);
 * ```
 *
 * `fleetctl` makes the requests of an operator, and `explainUnit` says why a unit runs where it does. The
 * folders, from the bottom: `unit` (files), `registry` (keys in etcd), `schedule` (placement decisions),
 * `api` (HTTP), `process` (state of a fleetd), `fleetctl`, `grpc`, `engine`, `agent`, `fleetd`.
 */

export {
  beginRequest,
  type FleetHttpRequest,
  type FleetHttpResponse,
  nextStep,
} from "./api/index.js";
export { engineReplied, ordered, runEngine } from "./engine/index.js";
export {
  type FleetctlCommand,
  fleetctl,
  fleetctlApi,
} from "./fleetctl/index.js";
export { fleetd, renewalsOf } from "./fleetd/index.js";
export { engineChanged } from "./grpc/index.js";
export {
  createState,
  type EnginePresence,
  FLEET_DEFAULTS,
  type FleetConfig,
  type FleetEffect,
  type FleetFact,
  type FleetHttpClient,
  type FleetHttpReply,
  type FleetRpcAsk,
  type FleetState,
  type FleetStimulus,
  type Step,
} from "./process/index.js";
export {
  FLEET_FIXES,
  type FleetProfile,
} from "./profile.js";
export {
  type ApiMachine,
  type ApiUnit,
  BROKEN,
  createUnitFile,
  type FleetPicture,
  heartbeat,
  type JobState,
  type MachineState,
  pictureOfApi,
  type RegisteredState,
  type RpcReply,
  type RpcRequest,
  type RpcUnit,
  readPicture,
  rpcError,
  saveUnitState,
  schedule,
  textsOf,
  writeJob,
  writeMachine,
  writeMachineMetadata,
  writeTargetState,
} from "./registry/index.js";
export {
  ableToRun,
  agentTasks,
  type ClusterState,
  type CurrentUnit,
  desiredUnits,
  type EngineChange,
  type EngineJob,
  type EngineTask,
  explainUnit,
  HASH_DIFFERS,
  IncrementalEngine,
  listedOrder,
  type MachineExplanation,
  type NamedUnit,
  passOrder,
  type Reason,
  reconcilePass,
  type UnitExplanation,
} from "./schedule/index.js";
export {
  hasSection,
  isGlobalUnit,
  parseUnit,
  parseUnitBytes,
  recognizedUnitType,
  requirements,
  type UnitFile,
  type UnitOption,
  unitContents,
  unitFromOptions,
  unitNameInfo,
  unitText,
  unknownRequirements,
  validateOptions,
  validateUnitName,
  withServiceSuffix,
} from "./unit/index.js";
