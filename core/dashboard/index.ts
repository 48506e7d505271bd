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
export { causeText } from "./failures.js";
export { everyHost, hostPage } from "./host-list.js";
export { hostView } from "./hosts.js";
export {
  CHANGED_HOSTS_MAX,
  countOf,
  csvLines,
  hostChanges,
  hostFields,
  idsOf,
} from "./many-hosts.js";
export type {
  AppView,
  Button,
  ChannelView,
  Counts,
  FailureCounts,
  Failures,
  GroupView,
  HostFilter,
  HostIds,
  HostPage,
  HostQuery,
  HostRow,
  HostSort,
  HostView,
  Instant,
  Overview,
  RebootGroupView,
  ReleaseView,
  RolloutSummary,
  RolloutView,
  SimulatedCluster,
  SimulatedHost,
  StrayView,
  VersionView,
} from "./overview.js";
export { HOST_MARKS, HOST_SORTS } from "./overview.js";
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
export { strayViews } from "./strays.js";
export { versionView } from "./version.js";
