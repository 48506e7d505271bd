import type { NodeReading, NodeStatus } from "../../../core/operate/status/index.js";
import type { LookRequest, NodeEvidence } from "../../../core/operate/update-server/index.js";
import { reasonOf } from "../../live/index.js";
import { effectOn, nodeWithId, type ServedCluster } from "./cluster.js";

/** A listing only says which node a host is, so requests may share it for so long. */
const LISTING_HOLDS_MS = 5_000;

/** A request for a reboot. */
interface Asking<Answer> {
  /** The look that the machine needs at this moment. */
  needed(): LookRequest | null;
  decide(seen: NodeEvidence | null): Promise<Answer>;
}

/**
 * Looks at the nodes of hosts that ask for a reboot. Hosts are not authenticated, so the work is bounded: one listing for all,
 * one look for each node, and one forecast at a time.
 */
export class NodeLooks {
  readonly #cluster: ServedCluster;
  readonly #busy = new Set<string>();
  #listing: Promise<readonly NodeStatus[]> | null = null;
  #forecasts: Promise<unknown> = Promise.resolve();

  constructor(cluster: ServedCluster) {
    this.#cluster = cluster;
  }

  /** Whether the hosts of a reboot group are nodes. */
  covers(group: string): boolean {
    return !this.#cluster.skipped.includes(group);
  }

  /** Gathers what the request of the host with this id needs, and has it decided. */
  async answer<Answer>(id: string, { needed, decide }: Asking<Answer>): Promise<Answer> {
    if (needed() === null) return decide(null);
    const { node, error } = await this.#find(id);
    if (node === null) return decide({ sight: { node, error, pods: [] }, away: [] });
    if (this.#busy.has(node.name)) return decide(null);
    this.#busy.add(node.name);
    const look = async (): Promise<Answer> => decide(await this.#look(node, needed()));
    const isForecast = needed()?.forecast !== undefined;
    // The decision is a part of the turn, so that the next forecast knows whether this node is away.
    const answer = isForecast ? this.#forecasts.then(look, look) : look();
    if (isForecast) this.#forecasts = answer;
    return answer.finally(() => this.#busy.delete(node.name));
  }

  async #look(node: NodeStatus, request: LookRequest | null): Promise<NodeEvidence | null> {
    if (request === null) return null;
    const reply = await this.#cluster.perform(effectOn(node.name, node.machineId, request));
    const away = request.forecast?.away ?? [];
    return reply.kind === "node-looked" ? { sight: reply.sight, away } : null;
  }

  #find(id: string): Promise<NodeReading> {
    this.#listing ??= this.#cluster.list().finally(() => {
      setTimeout(() => {
        this.#listing = null;
      }, LISTING_HOLDS_MS).unref();
    });
    return this.#listing.then(
      (nodes) => nodeWithId(id, nodes),
      (error: unknown) => ({ node: null, error: reasonOf(error) }),
    );
  }
}
