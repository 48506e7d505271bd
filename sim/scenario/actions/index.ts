/**
 * The actions of the timeline: one definition and one row of `table.ts` for each.
 *
 * ```ts
 * export const defragment = defineAction({
 *   kinds: ["defragment"],
 *   about: "etcdctl defrag",
 *   keys: { host: text.describe("Host of the member") },
 *   fields: { host: json.node },
 *   perform: ({ kind, host }, _, operator) => operator.etcd(defragmentSession(), host, kind),
 * });
 * ```
 */

export { clusterIds, clusterOf, inCluster, peerUrl, type Target } from "./clusters.js";
export type { Disturbance, DriverLaunch, EntryContext, OperatorTools } from "./define.js";
export {
  compactSession,
  findMember,
  isTransient,
  joinAs,
  lockHolders,
  locksmithSession,
  memberAdd,
  promote,
  removeById,
  type Session,
} from "./etcd-sessions.js";
export { FLEETCTL_ACTIONS, type FleetctlAction } from "./fleet.js";
export { SYSTEMCTL_VERBS, type SystemctlVerb } from "./systemctl.js";
export {
  ACTION_ROWS,
  type Action,
  actionRow,
  holdsNodes,
  type RawTimelineEntry,
  type TimelineEntry,
} from "./table.js";
export { dropInOf, upgradeOf } from "./upgrade-program.js";
