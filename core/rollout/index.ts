/** The controller of `orrery rollout`. It runs on real hosts and in the simulator. */
export {
  DEFAULT_DRIVER_POLICY,
  type DrainPolicy,
  type DriverPolicy,
  type Gate,
  type Hook,
  type PolicyGate,
  type RolloutConfig,
} from "./config.js";
export { NOT_RETURNED, rolloutDriver } from "./driver.js";
export type {
  Change,
  ChangeResult,
  Claim,
  EndCause,
  FailureCause,
  HostEffect,
  HostLook,
  NodeChanged,
  NodeEffect,
  NodeLook,
  NodePod,
  Note,
  RolloutEffect,
  RolloutEnded,
  RolloutFact,
  RolloutOutcome,
  RolloutStimulus,
  Step,
  WaitReason,
} from "./events.js";
export { type Preview, preview } from "./preview.js";
export { type Place, queueOf } from "./queue.js";
export { fingerprint } from "./refusal.js";
export { type DriverState, failureOf, isPaused, isSilent, standingOf } from "./state.js";
export { steeringOf } from "./steer.js";
export { waveOf, wavesStart } from "./turn.js";
