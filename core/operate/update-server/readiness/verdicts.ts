import type { DenialReason } from "../../../models/update/index.js";
import { listNames } from "../../../text/words/index.js";
import { DEFAULT_HALT } from "../defaults.js";
import type { NodeWatch } from "../state.js";
import { type AppScope, archOf, type GroupScope, type RolloutScope, type Step } from "../step.js";
import { isStale, nodeOfHost } from "./listing.js";
import { lostPodsText } from "./residents.js";

/** A large cluster always loses some nodes. As in the control group, fewer losses than one in so many halt nothing. */
const NODES_PER_LOSS = 100;

const watchesOf = ({ records }: AppScope): NodeWatch[] => [...(records.watches?.values() ?? [])];

const isReady = ({ phase }: NodeWatch): boolean => phase === "ready" || phase === "proven";

/** Somebody may have repaired a node that was lost, so it proves nothing. */
const isProof = (watch: NodeWatch): boolean =>
  isReady(watch) && !watch.wasLost && !watch.residents?.isUncompared;

/** The nodes that got the same payload as a group does. */
function triersOf(scope: GroupScope, version: string): NodeWatch[] {
  const { app, group } = scope;
  const arch = archOf(scope, group.channelId);
  return watchesOf(scope).filter((watch) => {
    if (watch.version !== version) return false;
    const own = app.groups.get(app.instances.get(watch.host)?.groupId ?? "");
    return archOf(scope, own?.channelId ?? null) === arch;
  });
}

/** What the node of a host says against its update; null if nothing, or if it has no node. */
export function nodeStanding({ app, records }: AppScope, host: string): "lost" | "awaited" | null {
  const watch = records.watches?.get(host);
  if (watch === undefined) return null;
  const { phase, version } = watch;
  if (phase === "lost") return phase;
  const hasReported = app.instances.get(host)?.version === version;
  return phase === "away" || (phase === "pending" && hasReported) ? "awaited" : null;
}

/** What keeps the release `next` from a node on `version`. Most hosts reboot without asking, so the grant is the last chance. */
export function nodeHold(
  { state, now }: Pick<Step, "state" | "now">,
  scope: GroupScope,
  { host, version }: Readonly<Record<"host" | "version", string>>,
  next: string,
): DenialReason | null {
  const node = nodeOfHost(state, host);
  if (state.cluster === undefined || node === undefined) return null;
  if (!state.cluster.answers || isStale(state.cluster, now)) return "cluster-unknown";
  // After a floor, the next grant would take the node for one that was broken before.
  const own = scope.records.watches?.get(host);
  const isUnseen = own?.phase === "pending" && own.bootId === node.bootId;
  if (own?.version === version && (own.phase === "away" || isUnseen)) return "node-awaited";
  // All processors share the first node. Then each tries its own payload.
  const all = watchesOf(scope).filter((watch) => watch.version === next);
  const others = (all.some(isProof) ? triersOf(scope, next) : all).filter((watch) => watch !== own);
  const isAwaited = (watch: NodeWatch): boolean => nodeStanding(scope, watch.host) === "awaited";
  return !others.some(isProof) && others.some(isAwaited) ? "node-awaited" : null;
}

/** The nodes that are lost with a release, or on the way to it, in the order of their first grants. */
export const lostNodes = (scope: AppScope, version: string): NodeWatch[] =>
  watchesOf(scope).filter(({ phase, target }) => phase === "lost" && target === version);

/** Such as "the node a is not ready after its update"; null without any. */
export function lostNodesText(lost: readonly NodeWatch[]): string | null {
  if (lost.length === 0) return null;
  const names = listNames(lost.map(({ node }) => node));
  const pods = lostPodsText(lost);
  if (lost.every(({ residents }) => residents?.loss))
    return `on the ${lost.length === 1 ? "node" : "nodes"} ${names}, ${pods}`;
  const also = pods === null ? "" : `, and ${pods}`;
  return lost.length === 1
    ? `the node ${names} is not ready after its update`
    : `the nodes ${names} are not ready after their updates${also}`;
}

/**
 * The lost nodes, if they are enough to halt a rollout. One is, while its payload has worked on no node.
 *
 * @param limit - how many losses the group's policy takes for a halt
 */
export function haltingNodes(scope: RolloutScope, limit: number): NodeWatch[] {
  const { app, group, rollout } = scope;
  const lost = lostNodes(scope, rollout.version);
  const own = lost.filter(({ host }) => app.instances.get(host)?.groupId === group.id);
  const halts = [...new Set(own.map(({ version }) => version))].some((version) => {
    const worked = triersOf(scope, version).filter(isProof).length;
    if (worked === 0 && limit <= DEFAULT_HALT.failures) return true;
    return lost.length >= limit && lost.length * NODES_PER_LOSS >= worked;
  });
  return halts ? lost : [];
}

/** Whether each host for which a release has halted is ready with it, or had not booted it, and no other node is in doubt. */
export function areNodesBack(scope: AppScope, version: string, hosts: readonly string[]): boolean {
  const watches = watchesOf(scope).filter(({ target }) => target === version);
  return (
    hosts.every((host) => scope.records.watches?.get(host)?.target === version) &&
    watches.every((watch) => isReady(watch) || (watch.phase !== "away" && !watch.wasLost))
  );
}
