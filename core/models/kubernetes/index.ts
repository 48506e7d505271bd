/**
 * The decisions of Kubernetes about draining nodes: the scheduler's filters and preemption, budgets and the eviction API,
 * replacements by owners, and `kubectl drain`.
 *
 *     const cluster = new Cluster(snapshot);
 *     nodesFor(cluster, cluster.pod(0).spec); // where another such pod fits
 *     const plane = new ControlPlane(cluster, behaviour);
 *     drainToTheEnd(plane, [0], KUBECTL_DRAIN); // what keeps node 0 from being drained
 *
 * Read `objects.ts` first. `Cluster` indexes a snapshot and can undo changes; `ControlPlane` lets time pass in it.
 */
export { type Blocker, blockersOf, type Homeless, homelessOf } from "./blockers.js";
export { Cluster } from "./cluster.js";
export { type Behaviour, ControlPlane, type PodEvent } from "./control-plane.js";
export {
  beginDrain,
  type Drain,
  type DrainOptions,
  drainStatus,
  drainToTheEnd,
  evictWaiting,
  heldText,
  holdsOf,
  isDrained,
  KUBECTL_DRAIN,
  type Obstacle,
} from "./drain.js";
export {
  behaviourOf,
  type DrainForecast,
  drainForecast,
} from "./drain-forecast.js";
export { budgetStatus, type Refusal, refusalOf } from "./eviction.js";
export { afterFailure, isDown, type WorkloadLoss, watchWorkloads } from "./failure.js";
export { Fit, type Misfit, misfitsOf, nodesFor } from "./filters.js";
export { belongsToNode, interruptedBy, isOrphan, lacksRoom, workloadOf } from "./harms.js";
export { hasEtcdLabel, membersAmong, membersDown } from "./members.js";
export { type MovedWorkload, shortWorkloads } from "./moved-workloads.js";
export { newNodeFit } from "./new-node.js";
export type { DrainVerdict, NodeDrain } from "./node-drain.js";
export {
  type AffinityTerm,
  type Autoscaler,
  type Budget,
  type CephRecovery,
  type Disk,
  type Gate,
  type Hold,
  type HostPort,
  isLive,
  isModelled,
  type Labels,
  NODE_DRAIN_POLICIES,
  NODE_NAME,
  type Node,
  type NodePool,
  type NodeTerms,
  type Owner,
  PLAIN_SPEC,
  type Platform,
  type Pod,
  type PodSpec,
  type PoolUpgrade,
  type Preferences,
  type PreStop,
  pendingPod,
  podTitle,
  type Quantities,
  type Rebuild,
  type Replica,
  type ReplicatedVolume,
  type Requirement,
  replacementSpec,
  type Selector,
  type Snapshot,
  type Spread,
  START_MS_MAX,
  stopTimeOf,
  type Taint,
  type Toleration,
  withReleasedBudgets,
} from "./objects.js";
export {
  forbidsCordon,
  type Outlook,
  outlookBeforeCordon,
  outlookBeforeReboot,
  outlookOf,
  outlookText,
  withWaits,
} from "./outlook.js";
export { ownerKind, ownerOf, replacingOf, waitsForSibling } from "./owners.js";
export {
  addedNodes,
  canGrow,
  copyOf,
  growthDoubt,
  isPassingTaint,
  poolDoubt,
  poolOf,
  withSpareNodes,
} from "./pools.js";
export { findPreemption } from "./preemption.js";
export { readQuantity } from "./quantity.js";
export { withRemedies } from "./remedies.js";
export { isHealthy, isInstanceManager } from "./replica-index.js";
export { afterRebuilds } from "./replicas.js";
export { withOtherNodes } from "./resize.js";
export { isUpdated, type RolledPod, type Strategy, updateStep } from "./rolling-update.js";
export { chooseNode } from "./scheduler.js";
export {
  barringTaint,
  CORDON,
  covers,
  parseSelector,
  runsDaemon,
  selectorOf,
  selects,
  selectsNode,
  tolerates,
  UNREACHABLE,
} from "./selectors.js";
export { possibleRebuildsFrom, volumesStoppedBy } from "./storage.js";
export { withSwitchovers } from "./switchovers.js";
export { withDrainTimes, withTimeLimit } from "./time-limit.js";
export { overflowsBy, unusedOn, usedBy, usedOn } from "./usage.js";
export {
  blockerHelp,
  blockerText,
  homelessText,
  misfitsText,
  misfitText,
  namesText,
} from "./words.js";
export { readyPodsOf, workloadName } from "./workloads.js";
