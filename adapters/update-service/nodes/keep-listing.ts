import { filter, throttleTime } from "rxjs";
import type { Micros } from "../../../core/kernel/index.js";
import {
  dueResidents,
  listingChanges,
  nodeNameOf,
  type ResidentsReply,
  type ResidentsRequest,
} from "../../../core/operate/update-server/index.js";
import { reasonOf } from "../../live/index.js";
import { type BackgroundTask, repeated } from "../background.js";
import { type ServicePort, Unavailable } from "../port.js";
import { type ServedCluster, withIds } from "./cluster.js";

const INTERVAL_MS = { min: 1_000, max: 60_000 };

/** A short timeout needs more listings, so that a loss rests on several. */
const LISTINGS_PER_TIMEOUT = 4;

/** Each look is a process. */
const LOOKS_AT_ONCE = 4;

/** Grants within this time share a listing. */
const WAKE_PAUSE_MS = 10_000;

export function listingIntervalMs(timeout: Micros): number {
  const wantedMs = timeout / 1_000 / LISTINGS_PER_TIMEOUT;
  return Math.min(INTERVAL_MS.max, Math.max(INTERVAL_MS.min, wantedMs));
}

/** Tells the machine which nodes and residents are ready. A wrong context or role also shows in this way, before a host asks. */
export function keepListing(port: ServicePort, cluster: ServedCluster): BackgroundTask {
  const intervalMs = listingIntervalMs(cluster.readyTimeout);
  // The pods of a node must be seen before its reboot, which can follow the grant within a minute.
  const grants = port.facts.pipe(
    filter((fact) => fact.kind === "service.granted" && nodeNameOf(port.state, fact.host) !== null),
    throttleTime(WAKE_PAUSE_MS, undefined, { leading: true, trailing: true }),
  );
  return repeated(
    { intervalMs, retryMs: 5_000 },
    (closed) => listOnce(port, cluster, closed),
    grants,
  );
}

async function listOnce(
  port: ServicePort,
  cluster: ServedCluster,
  closed: AbortSignal,
): Promise<void> {
  const nodes = await cluster.list().then(withIds, reasonOf);
  const hasFailed = typeof nodes === "string";
  const { looks, failure } = await lookAtPods(
    cluster,
    hasFailed ? [] : dueResidents(port.state),
    closed,
  );
  if (closed.aborted) return;
  const listing = hasFailed ? null : listingChanges(port.state, nodes);
  await port.ask({
    kind: "nodes",
    listing,
    ...(looks.length > 0 && { looks }),
    timeout: cluster.readyTimeout,
  });
  if (hasFailed)
    throw new Error(
      `Cannot list the nodes of Kubernetes: ${nodes}. No node may update or reboot until that works.`,
    );
  if (failure !== null)
    throw new Error(
      `Cannot list the pods of Kubernetes: ${failure}. Until that works, the service cannot see whether a release breaks them.`,
    );
}

/** It stops at the first failure, because each further one may take a whole timeout. */
async function lookAtPods(
  cluster: ServedCluster,
  due: readonly ResidentsRequest[],
  closed: AbortSignal,
): Promise<{ looks: ResidentsReply[]; failure: string | null }> {
  const looks: ResidentsReply[] = [];
  const look = async (request: ResidentsRequest): Promise<ResidentsReply> => ({
    node: request.node,
    residents: await cluster.listResidents(request),
  });
  try {
    for (let first = 0; first < due.length && !closed.aborted; first += LOOKS_AT_ONCE)
      looks.push(...(await Promise.all(due.slice(first, first + LOOKS_AT_ONCE).map(look))));
    return { looks, failure: null };
  } catch (error) {
    return { looks, failure: reasonOf(error) };
  }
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
