import type { Micros } from "../../../core/kernel/index.js";
import { listingChanges } from "../../../core/operate/update-server/index.js";
import { reasonOf } from "../../live/index.js";
import { type BackgroundTask, repeated } from "../background.js";
import { type ServicePort, Unavailable } from "../port.js";
import { type ServedCluster, withIds } from "./cluster.js";

const INTERVAL_MS = { min: 1_000, max: 60_000 };

/** A short timeout needs more listings, so that a loss rests on several. */
const LISTINGS_PER_TIMEOUT = 4;

export function listingIntervalMs(timeout: Micros): number {
  const wantedMs = timeout / 1_000 / LISTINGS_PER_TIMEOUT;
  return Math.min(INTERVAL_MS.max, Math.max(INTERVAL_MS.min, wantedMs));
}

/** Tells the machine which nodes are ready. A wrong context or role also shows in this way, before a host asks. */
export function keepListing(port: ServicePort, cluster: ServedCluster): BackgroundTask {
  const timeout = cluster.readyTimeout;
  const intervalMs = listingIntervalMs(timeout);
  return repeated({ intervalMs, retryMs: 5_000 }, async (closed) => {
    const nodes = await cluster.list().then(withIds, reasonOf);
    if (closed.aborted) return;
    const hasFailed = typeof nodes === "string";
    const listing = hasFailed ? null : listingChanges(port.state, nodes);
    await port.ask({ kind: "nodes", listing, timeout });
    if (hasFailed)
      throw new Error(
        `Cannot list the nodes of Kubernetes: ${nodes}. No node may update or reboot until that works.`,
      );
  });
}

/** For a process without a cluster. The nodes that an earlier one has stored would wait for a listing for ever. */
export async function forgetNodes(port: ServicePort): Promise<void> {
  if (port.state.cluster === undefined) return;
  try {
    await port.ask({ kind: "nodes", listing: listingChanges(port.state, []), timeout: 0 });
  } catch (error) {
    if (!(error instanceof Unavailable)) throw error;
  }
}
