import type { NodeRequest } from "../../../core/operate/rollout/index.js";
import { dueLook } from "../../../core/operate/update-server/index.js";
import { type BackgroundTask, repeated } from "../background.js";
import type { ServicePort } from "../port.js";
import { effectOn, type ServedCluster } from "./cluster.js";
import { keepListing } from "./keep-listing.js";

/** The pause between two rounds is that of `kubectl drain`. */
const ROUNDS = { intervalMs: 5_000, retryMs: 5_000 };

/** A controller that undoes each change must not keep a round from ending. */
const REQUESTS_MAX = 5;

/** How often the tasks are compared with the state, which a failed write replaces without a fact. */
const UPKEEP_MS = 500;

/** Carries out the drains that are in the state, also those of an earlier process, and watches the nodes. */
export function keepDraining(port: ServicePort, cluster: ServedCluster): BackgroundTask {
  const listing = keepListing(port, cluster);
  // Each has its own task, so that the evictions of one node don't delay the cordon of another.
  const tasks = new Map<string, BackgroundTask>();
  const timer = setInterval(() => {
    const { drains } = port.state;
    for (const host of drains?.keys() ?? []) {
      if (tasks.has(host)) continue;
      tasks.set(
        host,
        repeated(ROUNDS, (closed) => round(port, cluster, host, closed)),
      );
    }
    for (const [host, task] of tasks) if (!drains?.has(host) && tasks.delete(host)) task.close();
  }, UPKEEP_MS);
  const all = (): BackgroundTask[] => [listing, ...tasks.values()];
  return {
    get problem() {
      return all().find(({ problem }) => problem !== null)?.problem ?? null;
    },
    close() {
      clearInterval(timer);
      for (const task of all()) task.close();
    },
  };
}

async function round(
  port: ServicePort,
  { perform, timeout, readyTimeout }: ServedCluster,
  host: string,
  closed: AbortSignal,
): Promise<void> {
  const drain = port.state.drains?.get(host);
  if (drain === undefined) return;
  let request: NodeRequest | null = dueLook(drain);
  for (let sent = 0; request !== null && sent < REQUESTS_MAX && !closed.aborted; sent++) {
    const reply = await perform(effectOn(drain.node, drain.machineId, request));
    if (closed.aborted) return;
    // The answer comes only once the drain is stored, and only to the process that serves.
    request = (await port.ask({ kind: "node", host, reply, timeout, readyTimeout })).next;
    const { error } = reply.kind === "node-looked" ? reply.sight : reply;
    if (error !== "")
      throw new Error(
        `A request about the node ${drain.node} failed: ${error}. The service keeps trying.`,
      );
  }
}
