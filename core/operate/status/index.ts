/**
 * The state of a host's operating system: its release, its slots, its update agent and its etcd member.
 *
 *     for (const fact of factsBetween(before, after)) console.log(fact.kind);
 *
 * A log holds each status that differs from the one before in a fact `status.seen`.
 */
export {
  type Baseline,
  type BaselinePart,
  type BootRisk,
  describeUnlisted,
  type Listener,
  listenerName,
  type Packages,
  parseListener,
} from "./baseline.js";
export { type StatusFact, UNREACHABLE } from "./facts.js";
export {
  type HostIdentity,
  isNodeReady,
  type NodeReading,
  type NodeStatus,
  nodeOf,
  type SurveyedNode,
} from "./node.js";
export {
  type AgentStatus,
  armedSlot,
  bootedSlot,
  downloadedSlot,
  fallbackSlot,
  type HostReading,
  type HostStatus,
  isAnswering,
  isSameReading,
  isUnconfirmed,
  LOGIND,
  type LockStatus,
  type MemberStatus,
  type MemberTrouble,
  type RestartedService,
  type RolloutTrace,
  type SlotStatus,
  STEADY,
  type UnitStatus,
  type UpdateSystem,
} from "./status.js";
export {
  type HostState,
  type Survey,
  type SurveyedCluster,
  type SurveyedHost,
  survey,
} from "./survey.js";
export {
  describeUnread,
  PART_NAMES,
  type StatusPart,
  unreadUpdates,
} from "./unread.js";
export {
  type ClusterFact,
  type ClusterStimulus,
  type ClusterWatcherState,
  clusterWatcher,
  type HostWatcherState,
  hostWatcher,
  type Looked,
  witnessOf,
} from "./watcher.js";
