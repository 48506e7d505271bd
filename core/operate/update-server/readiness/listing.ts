import { MINUTE, type Micros } from "../../../kernel/index.js";
import type { ListingChanges } from "../messages.js";
import type { KnownCluster, KnownNode, ListedNode, ServerState } from "../state.js";
import type { Step } from "../step.js";

/** Listings come each minute, and may take another. After a longer gap, the API or the service was away. */
const LISTING_HOLDS: Micros = 3 * MINUTE;

/** Clients write the same id with or without dashes. */
export const plainId = (id: string): string => id.replaceAll("-", "").toLowerCase();

export const nodeOfHost = ({ cluster }: ServerState, host: string): KnownNode | undefined =>
  cluster?.nodes.get(cluster.names.get(plainId(host)) ?? "");

export const isStale = ({ listedAt }: KnownCluster, now: Micros): boolean =>
  now - listedAt > LISTING_HOLDS;

/** What a listing adds to a state. Whole listings would fill the log. */
export function listingChanges(
  { cluster }: ServerState,
  nodes: readonly ListedNode[],
): ListingChanges {
  const names = new Set(nodes.map(({ name }) => name));
  const changed = nodes.filter(({ name, isReady, bootId, ids }) => {
    const known = cluster?.nodes.get(name);
    if (known?.isReady !== isReady || known.bootId !== bootId) return true;
    return known.ids.length !== ids.length || known.ids.some((id, index) => id !== ids[index]);
  });
  return { changed, gone: [...(cluster?.nodes.keys() ?? [])].filter((name) => !names.has(name)) };
}

export function applyListing({ state, now }: Step, { changed, gone }: ListingChanges): void {
  const nodes = state.cluster?.nodes ?? new Map<string, KnownNode>();
  const names = state.cluster?.names ?? new Map<string, string>();
  for (const name of [...gone, ...changed.map((node) => node.name)])
    for (const id of nodes.get(name)?.ids ?? []) names.delete(id);
  for (const name of gone) nodes.delete(name);
  for (const node of changed) {
    const before = nodes.get(node.name);
    const fellAt = before?.isReady ? now : (before?.fellAt ?? null);
    nodes.set(node.name, { ...node, fellAt: node.isReady ? null : fellAt });
    for (const id of node.ids) names.set(id, node.name);
  }
  if (nodes.size === 0) delete state.cluster;
  else state.cluster = { nodes, names, listedAt: now, answers: true };
}
