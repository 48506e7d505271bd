import type { Micros } from "../../kernel/index.js";
import type { ControlledNode, ControlledPool } from "./config.js";
import { type Entry, first, firstFrom, insert, remove } from "./sorted.js";
import type { ControllerState, NodeState, PoolState } from "./state.js";
import { opensAt } from "./window.js";

const NEVER = Number.POSITIVE_INFINITY;

/** The first time from `time` on that is `phase` plus whole periods. */
export function onGrid(time: Micros, period: Micros, phase: Micros = 0): Micros {
  return period === 0 ? time : time + ((((phase - time) % period) + period) % period);
}

/** Brings the queue and the tallies up to date after a node has changed. */
export function recount(state: ControllerState, id: number): void {
  const node = state.nodes[id] as NodeState;
  const controlled = state.config.nodes[id] as ControlledNode;
  const pool = state.pools[controlled.pool ?? -1];
  const weight = weightOf(state, node);
  const isOutdated = node.needsReboot || node.hasPlace;
  const queuedAs = node.phase === "idle" && mayAsk(state, id) ? node.turn : null;
  state.used += weight - node.weight;
  if (pool !== undefined) {
    pool.used += weight - node.weight;
    pool.outdated += Number(isOutdated) - Number(node.isOutdated);
    if (queuedAs !== node.queuedAs) {
      if (node.queuedAs !== null) remove(pool.queue, node.queuedAs, id);
      if (queuedAs !== null) insert(pool.queue, queuedAs, id);
    }
  }
  node.weight = weight;
  node.isOutdated = isOutdated;
  node.queuedAs = queuedAs;
}

function weightOf({ config }: ControllerState, node: NodeState): number {
  const { cordoned, unready } = config.settings;
  if (unready === "counts-everywhere") return Number(node.hasPlace) + Number(!node.isReady);
  const isUnavailable =
    (unready === "counts" && !node.isReady) || (cordoned === "counts" && node.isCordoned);
  return Number(node.hasPlace || isUnavailable) + Number(node.isDegraded);
}

export function mayAsk({ config, nodes }: ControllerState, id: number): boolean {
  const node = nodes[id] as NodeState;
  const { cordoned, unready } = config.settings;
  if (!node.needsReboot || node.isBlocked || config.nodes[id]?.isPaused) return false;
  if (cordoned === "counts" && node.isCordoned) return false;
  return unready === "picked" || (node.isUp && node.isReady);
}

/**
 * From when on a pool gives a place, if nothing changes until then.
 *
 * @param wasBusy - whether a node of the pool was in progress when this step began
 */
export function freeFrom(state: ControllerState, id: number, now: Micros, wasBusy = false): Micros {
  const { epoch, pools, settings } = state.config;
  const { after, max, procedure } = pools[id] as ControlledPool;
  const pool = state.pools[id] as PoolState;
  if ((settings.unready === "counts-everywhere" ? state.used : pool.used) >= max) return NEVER;
  for (const other of after) if (state.pools[other]?.outdated !== 0) return NEVER;
  const isOverrun = settings.overrunsWindow && (wasBusy || pool.holders > 0);
  if (procedure.window === null || isOverrun) return now;
  return opensAt(procedure.window, epoch + now) - epoch;
}

/**
 * The node of a pool that asks next from `from` on, and when. Polls that would find the lock taken are never looked at. The window
 * may have closed again by that time.
 */
export function nextToAsk(
  state: ControllerState,
  id: number,
  from: Micros,
): { readonly node: number; readonly at: Micros } {
  const { choice, period } = state.config.settings;
  const { queue } = state.pools[id] as PoolState;
  const head = first(queue) as Entry;
  if (choice === "central") return { node: head.id, at: onGrid(from, period) };
  const { id: node, key } = firstFrom(queue, from % period) ?? head;
  return { node, at: onGrid(from, period, key) };
}
