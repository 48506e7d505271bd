/**
 * Updates of the OS, from the update service to the reboot.
 *
 * - `updateEngine`: CoreOS's update_engine, which downloads an update into the inactive slot
 * - `nextBoot`, `bootOutcome`: GRUB's choice of a slot, and whether it boots
 * - `locksmithd`, `locksmithctl`: the reboot lock in etcd
 * - `updateService`: a service like Nebraska or CoreUpdate, with channels, groups and rollout policies
 * - `bottlerocket`: the same for Bottlerocket hosts
 * - `fleetlock`: a reboot lock over HTTP, like airlock
 *
 * The daemons and the service are machines. The slots of a disk are plain data:
 *
 * ```ts
 * const slots = installedSlots("1.0.0"); // USR-A is good, USR-B is empty
 * const choice = nextBoot(slots); // { slot: "USR-A", changes: [] }
 * bootOutcome(slots, choice); // { boot: "up", slot: "USR-A", version: "1.0.0" }
 * ```
 */

export type { HaltCause, Wave } from "../../rules/policy/index.js";
export {
  parseWindow,
  previousPeriod,
  type RebootWindow,
  UTC_TABLE,
  type ZoneTable,
  zoneOf,
} from "../../rules/policy/index.js";
export { parseGoDuration } from "../../text/go/index.js";
export { bootOutcome, nextBoot } from "./bootloader.js";
export * as bottlerocket from "./bottlerocket/index.js";
export { updateEngine } from "./engine.js";
export type {
  PayloadVerdict,
  UpdateEffect,
  UpdateFact,
  UpdateState,
  UpdateStimulus,
  WriteVerdict,
} from "./engine-state.js";
export * as fcosGraph from "./fcos-graph/index.js";
export * as fleetlock from "./fleetlock/index.js";
export {
  type LocksmithctlCommand,
  locksmithctl,
} from "./locksmithctl.js";
export { locksmithd } from "./locksmithd.js";
export type {
  LocksmithEffect,
  LocksmithFact,
  LocksmithState,
  LocksmithStimulus,
  RebootStrategy,
} from "./locksmithd-state.js";
export {
  createPayloadState,
  downloadCompleted,
} from "./payload.js";
export {
  changeFor,
  createSemaphoreRequest,
  getSemaphoreRequest,
  readSemaphore,
  setSemaphoreRequest,
} from "./reboot-lock.js";
export {
  bootTimeOf,
  type CheckpointSettings,
  dumpTimeOf,
  type MethodSettings,
  REBOOT_METHODS,
  RESTORE_OBSTACLES,
  type RebootMethod,
  type RestoreObstacle,
  restoreRefusal,
  restoreTimeOf,
} from "./reboot-method.js";
export {
  type RollingConfig,
  type RollingState,
  type RollingStimulus,
  rollingReboots,
} from "./rolling.js";
export {
  type CheckSchedule,
  type CheckTimes,
  firstCheckDelay,
  nextCheckDelay,
} from "./schedule.js";
export {
  HOLDER_DOES_NOT_EXIST,
  HOLDER_EXISTS,
  type Semaphore,
  semaphoreKey,
  setMax,
} from "./semaphore.js";
export { decodeSemaphore, encodeSemaphore } from "./semaphore-json.js";
export { updateStats, viewGroup } from "./service/counts.js";
export { blameFor, checkHalt, denialKey, errorCodeOf } from "./service/events.js";
export { nextPackage, pathTo, targetOf, wavesSince } from "./service/floors.js";
export { haltCauseOf, newTrial } from "./service/halt.js";
export { stateForHash } from "./service/hash.js";
export { giveUp, unregister } from "./service/instances.js";
export { nextOfficeHour } from "./service/office-hours.js";
export {
  ERROR_CODE,
  ERROR_FLAG_TEST_SERVER,
  EVENT_RESULT,
  EVENT_TYPE,
  type ExtraFile,
  FAILED_CHECKS,
  FLATCAR_APP_ID,
  type OmahaEvent,
  type OmahaManifest,
  type OmahaRelease,
  type OmahaReply,
  type OmahaRequest,
  type OmahaResponse,
  type OmahaUpdateCheck,
} from "./service/omaha.js";
export {
  type GroupView,
  needsCanary,
  type PolicyVerdict,
  rolloutPolicy,
  UNCOUNTED_UPDATES,
} from "./service/policy.js";
export { recallRequest } from "./service/recall.js";
export { offer, offerAll } from "./service/reply.js";
export { createApplication, createChannel, createGroup, updateService } from "./service/service.js";
export type {
  Advice,
  Application,
  DenialReason,
  Dialect,
  Group,
  Instance,
  InstanceStatus,
  NebraskaPolicy,
  Package,
  ServiceConfig,
  ServiceEffect,
  ServiceFact,
  ServiceProfile,
  ServiceState,
  ServiceStimulus,
  Steering,
  UpdateStats,
} from "./service/state.js";
export { fitWaves, hasSeat, paceOf, placeOf, turnOf } from "./service/turn.js";
export { peekVerdict } from "./service/verdict.js";
export {
  compareNebraskaVersions,
  isVersion,
  parseVersion,
} from "./service/version.js";
export {
  activate,
  beginInstall,
  completeInstall,
  healthOf,
  isArmed,
  markGood,
  type SlotHealth,
  type SlotRules,
  slotWith,
} from "./slot-rules.js";
export {
  applySlotFlags,
  clearFlags,
  copySlots,
  installedSlots,
  isEligible,
  otherSlot,
  prioritize,
  SLOT_ORDER,
  type Slot,
  type SlotName,
  type Slots,
  type SlotView,
  UPDATE_ENGINE_SLOTS,
  viewSlots,
} from "./slots.js";
export * as zincati from "./zincati/index.js";
