/**
 * The machine of `orrery update-service`. The simulator's `updateService` decides who may update. This machine runs it, and
 * adds what a service for real hosts needs: names, approvals, authors, rollouts, histories, Zincati and reboot slots.
 */
export {
  type AppSpec,
  ARCHES,
  type Arch,
  type ChannelSpec,
  type GroupSpec,
  type RebootGroupSpec,
  type ReleaseSpec,
  type ServerSettings,
} from "./catalog.js";
export type { Change, ChangeResult, ForecastBand, Refusal, RolloutAction } from "./change.js";
export type {
  Answer,
  Contact,
  Exchanges,
  Health,
  Question,
  ServerEffect,
  ServerFact,
  ServerStimulus,
} from "./messages.js";
export type {
  Activity,
  AppRecord,
  Census,
  ChannelRecord,
  GroupRecord,
  HaltReason,
  HostEvent,
  HostRecord,
  Progress,
  RebootGroup,
  ReleaseRecord,
  Rollout,
  RolloutEvent,
  RolloutStatus,
  ServerConfig,
  ServerState,
  Standing,
  Stray,
} from "./state.js";
