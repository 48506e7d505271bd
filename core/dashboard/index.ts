/**
 * What the web interface shows, as plain JSON, and what it asks. A real update service, a simulated cluster and a driven
 * rollout all answer with these types.
 *
 *     const { hosts } = hostPage(state, { standing: "waiting", offset: 0, limit: 100 }, now);
 *     for (const { name, sentence } of hosts) console.log(name, sentence);
 *
 * The projections of a service change nothing of its state but the cache `Group.counts`.
 */

export { DrivenRollout } from "./driven.js";
export { hostPage, hostView } from "./hosts.js";
export type {
  AppView,
  Button,
  ChannelView,
  Counts,
  DashboardMode,
  GroupView,
  HostPage,
  HostQuery,
  HostRow,
  HostView,
  Instant,
  Overview,
  RebootGroupView,
  ReleaseView,
  RolloutSummary,
  RolloutView,
  SimulatedCluster,
  SimulatedHost,
  WaveView,
} from "./overview.js";
export {
  type Assumptions,
  DASHBOARD_ROUTES,
  type ForecastAnswer,
  type ForecastQuestion,
  type FoundPayload,
  type Identity,
  type Outlook,
} from "./questions.js";
export { rolloutView } from "./rollouts.js";
export { serviceOverview } from "./service.js";
