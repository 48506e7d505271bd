/**
 * The controller of `orrery rollout`. It runs on real hosts and in the simulator. The phase of a host is in its note, on the host,
 * so that any driver can go on from it. Above the phases are the parts of `Tracked` that pace them.
 *
 *     claiming | update                                        trial        | soak
 *              |                                                            |
 *     to do --> prepared --> installing --> installed --> rebooting --> confirmed --> verdict: unhealthy,
 *       ^          |             |              |             |             |         recovered or failed
 *       +----------+-------------+--------------+             |             |
 *       | withdrawn                             | failure     | failure     | --back
 *       |                                       v             |             |
 *       +------- failed <-- rebooting-back <-- returning <----+-------------+
 *         --retry
 *
 * A host that runs its old slot skips `rebooting-back`. One that has no old slot, or must stay as it is, goes straight to `failed`.
 * A host that is patched in place and needs no reboot is judged in the phase `rebooting` all the same.
 *
 * driver.ts takes each stimulus through replies.ts, claims.ts, steps.ts for the hosts that have begun, and admit.ts for the next
 * one. survey.ts asks the cluster before a host begins or reboots, and watch.ts judges those that are done.
 */
export { hindrance, threatToWayBack } from "./agents.js";
export { keptSlot, lastUpdateIn, returnsAll, wayBackOf } from "./back.js";
export { isIgnored, lostFrom } from "./baseline.js";
export {
  DEFAULT_DRIVER_POLICY,
  type DrainPolicy,
  type DriverPolicy,
  type Gate,
  gatesOf,
  type Hook,
  type PolicyGate,
  type RolloutConfig,
} from "./config.js";
export { awaitedVolumes, nextInDrain, obstaclesIn, obstaclesText } from "./drain-order.js";
export { rolloutDriver } from "./driver.js";
export type {
  Change,
  ChangeResult,
  Claim,
  EndCause,
  GateResult,
  HostEffect,
  HostLook,
  NodeChanged,
  NodeEffect,
  NodeLook,
  NodePod,
  NodeReply,
  NodeRequest,
  Note,
  RolloutEffect,
  RolloutEnded,
  RolloutFact,
  RolloutStimulus,
  Step,
} from "./events.js";
export { answerFromModel, POD_STAYS, unansweredNode } from "./node-model.js";
export { afterFirstLook, type Preview, preview } from "./preview.js";
export { nextProbeAfter } from "./probes.js";
export { type Place, queueOf } from "./queue.js";
export { fingerprint } from "./refusal.js";
export { lostResidents, lostResidentsText, type Resident, readyResidents } from "./residents.js";
export {
  type DriverState,
  failureOf,
  isObserved,
  isPaused,
  isServing,
  isSilent,
  lateFailureIn,
  leftBecause,
  standingOf,
} from "./state.js";
export { steeringOf } from "./steer.js";
export { spareSlot } from "./steps.js";
export { isStoredLoginError, parseReason, type StoredReason } from "./stored-reason.js";
export { type Timetable, timetableOf } from "./timetable.js";
export { wavesStart } from "./turn.js";
