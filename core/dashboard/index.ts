/**
 * What the web interface shows, as plain JSON, and what it asks. A real update service, a simulated cluster and a driven
 * rollout all answer with these types.
 */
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
