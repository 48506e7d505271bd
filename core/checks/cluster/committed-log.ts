import type { Micros, NodeIndex } from "../../kernel/index.js";
import type { LogData, Running } from "../../models/etcd/index.js";
import { type Entry, entriesFrom } from "../../models/raft/index.js";

/** An entry, and when the first member applied it. */
export interface CommittedEntry {
  readonly entry: Entry<LogData>;
  readonly at: Micros;
}

/**
 * All entries that the members of one cluster have applied, in their order. Members forget old entries, so they are read as
 * soon as the first member has applied them.
 */
export class CommittedLog {
  readonly entries: CommittedEntry[] = [];
  /** When members received snapshots. */
  readonly restores: { readonly node: NodeIndex; readonly at: Micros }[] = [];
  #cluster = "";

  /** Reads what a member has applied since. Call it after each step that may apply entries. */
  read({ clusterId, stores, node }: Running, at: Micros): void {
    if (this.#cluster === "") this.#cluster = clusterId;
    const next = this.entries.length + 1;
    const { index } = stores.applied;
    if (index < next || clusterId !== this.#cluster) return;
    const entries = entriesFrom(node.log, next, Number.POSITIVE_INFINITY);
    if (entries === "compacted") return;
    for (const entry of entries) {
      if (entry.index > index) return;
      this.entries.push({ entry, at });
    }
  }
}
