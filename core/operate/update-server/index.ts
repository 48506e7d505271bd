/**
 * The machine of `orrery update-service`, for real and for simulated hosts. `updateService` decides who may update. This machine runs it, and
 * adds what a service for real hosts needs: names, approvals, authors, rollouts, histories, Zincati and reboot slots.
 *
 *     const state = updateServer.create({ profile: "fixed", epoch });
 *     for (const change of firstChanges()) stepInPlace(updateServer, state, { kind: "change", change, author: "me" }, 0);
 *
 * Read `state.ts` first, then `server.ts`.
 */

export { FLATCAR_APP_ID } from "../../models/update/index.js";
export {
  type AppSpec,
  ARCHES,
  type Arch,
  type ChannelSpec,
  type GroupSpec,
  hashAsTyped,
  hasSameDownloads,
  type RebootGroupSpec,
  type ReleaseSpec,
} from "./catalog.js";
export type { Change, ChangeResult, ForecastBand, Refusal, RolloutAction } from "./change.js";
export { hostCount, isFull, mapOffers } from "./checks.js";
export {
  compareRelease,
  comparisonText,
  isExcess,
  LOST_AFTER,
} from "./control-group/index.js";
export {
  DEFAULT_HALT,
  DEFAULT_POLICY,
  DEFAULT_SETTINGS,
  firstChanges,
  soakOf,
  withHalt,
} from "./defaults.js";
export { dueLook } from "./drains/index.js";
export { historyOf, STATUSES } from "./history.js";
export { haltingLosses } from "./losses.js";
export type {
  Answer,
  Contact,
  Exchanges,
  Health,
  LookRequest,
  NodeEvidence,
  Question,
  ResidentsReply,
  ResidentsRequest,
  ServerEffect,
  ServerFact,
  ServerStimulus,
} from "./messages.js";
export { hostNames, silentHosts } from "./missing.js";
export { earlierStages, evidenceOf, holdOf, trierLimit } from "./promotion.js";
export {
  dueResidents,
  listingChanges,
  lostNodes,
  lostNodesText,
  plainId,
} from "./readiness/index.js";
export { nodeNameOf, unreadNodes } from "./reboot-alarms.js";
export { lookForSlot, slotRequestOf } from "./reboots.js";
export { type LoggedStep, recall, upgradeState } from "./recall.js";
export { actionsOf } from "./rollouts.js";
export { updateServer } from "./server.js";
export { CHECK_ROUND, isGone, MISSED_AFTER } from "./silence.js";
export { needsSlowStart, SURVIVED_AFTER, slowStartLimit } from "./slow-start.js";
export type {
  Activity,
  AppRecord,
  Census,
  ChannelRecord,
  Comparison,
  GroupRecord,
  HaltReason,
  HostEvent,
  HostRecord,
  ListedNode,
  Losses,
  Progress,
  RebootGroup,
  ReleaseProgress,
  ReleaseRecord,
  Rollout,
  RolloutStatus,
  ServerState,
  SilentHosts,
  Stop,
  Stray,
} from "./state.js";
export {
  type AppScope,
  appScope,
  appScopes,
  type GroupScope,
  groupName,
  groupScope,
  groupScopes,
  rolloutOf,
  rolloutScopes,
} from "./step.js";
export { releaseActions } from "./stops.js";
export { type GroupSurvey, standingOf, surveyOf } from "./survey.js";
export { TICK } from "./tick.js";
export { waveProblemOf } from "./wave-order.js";
