import type { Micros, NodeIndex } from "../../kernel/index.js";
import type { LogData, Running } from "../../models/etcd/index.js";
import { type Entry, entriesFrom } from "../../models/raft/index.js";

/** An entry, and when the first member applied it. */
export interface CommittedEntry {
  readonly entry: Entry<LogData>;
  readonly at: Micros;
}

/**
 * All entries that the members of each cluster have applied, in their order. Members forget old entries, so they are read as
 * soon as the first member has applied them.
 */
export class CommittedLog {
  /** Those of the cluster that began first. */
  readonly entries: CommittedEntry[] = [];
  /** When members received snapshots. */
  readonly restores: { readonly node: NodeIndex; readonly at: Micros }[] = [];
  readonly #byCluster = new Map<string, CommittedEntry[]>();
  /** The first cluster of each host, in the order of their first entries. */
  readonly #clusters = new Map<NodeIndex, string>();

  /** Returns the first cluster in which one of these hosts applied an entry, with all its entries. */
  of(hosts: readonly NodeIndex[]): { cluster: string; entries: readonly CommittedEntry[] } {
    const cluster = [...this.#clusters].find(([host]) => hosts.includes(host))?.[1] ?? "";
    return { cluster, entries: this.#byCluster.get(cluster) ?? [] };
  }

  /** Reads what a member has applied since. Call it after each step that may apply entries. */
  read({ clusterId, stores, node }: Running, at: Micros, host?: NodeIndex): void {
    if (host !== undefined && !this.#clusters.has(host)) this.#clusters.set(host, clusterId);
    const known =
      this.#byCluster.get(clusterId) ?? (this.#byCluster.size === 0 ? this.entries : []);
    this.#byCluster.set(clusterId, known);
    const next = known.length + 1;
    const { index } = stores.applied;
    if (index < next) return;
    const entries = entriesFrom(node.log, next, Number.POSITIVE_INFINITY);
    if (entries === "compacted") return;
    for (const entry of entries) {
      if (entry.index > index) return;
      known.push({ entry, at });
    }
  }
}
