/** A row of a table of prices. */
export interface Price {
  /** The name of an instance type, such as `m6i.2xlarge`. */
  readonly type: string;
  /** Of one node, in millionths of the currency. */
  readonly millionths: number;
  /** The machine's size: `cpu` in thousandths of a core, and `memory` in bytes. Without it, only nodes in the cluster tell the size. */
  readonly size?: { readonly cpu: number; readonly memory: number };
  /** The most pods on one node. */
  readonly pods?: number;
  /** As in the label `kubernetes.io/arch`. */
  readonly arch?: string;
}

export interface PriceList {
  readonly prices: readonly Price[];
  /** As the table writes it, such as `$` or `EUR`; null if it has none. */
  readonly currency: string | null;
  /** The time that a price pays for; null if the table doesn't say. */
  readonly period: "hour" | "day" | "month" | "year" | null;
}

/** A kind of node that a pool can have. */
export interface NodeType {
  /** The instance type; null if the nodes have no such label. */
  readonly name: string | null;
  /** What pods may use: `cpu` in thousandths of a core, `memory` in bytes, and `pods`. It has those that the hosts state. */
  readonly size: Readonly<Record<string, number>>;
  /** Of one node, in millionths of the currency, or of a core without prices. */
  readonly millionths: number;
  /** Present if the cluster has no such node, so that `size` is estimated from the table of prices. */
  readonly isEstimated?: true;
}

/** The nodes of a pool. */
export interface PoolNodes {
  /** The type of all its nodes. */
  readonly type: NodeType;
  /** The number of nodes in each of the pool's `zones`. */
  readonly nodes: readonly number[];
}

/** What becomes of the nodes that differ only in their zone. */
export interface FoundPool {
  /** The name of the pool, or what the names in its zones have in common; null if it has none. */
  readonly name: string | null;
  /** Its zones; null for hosts without one. */
  readonly zones: readonly (string | null)[];
  /** Its nodes today. */
  readonly before: PoolNodes;
  /** The nodes that were found. */
  readonly after: PoolNodes;
}

/** The answer to `--find nodes`. */
export interface FoundNodes {
  /** Each pool, whether it changes or not. */
  readonly pools: readonly FoundPool[];
  /** The sum of the prices, or of the cores without `--prices`. */
  readonly cost: {
    /** The cost of today's nodes. */
    readonly before: number;
    /** The cost of the nodes that were found. */
    readonly after: number;
  };
  /** So many other placements of the pods were tried in a row, and needed no more nodes. */
  readonly placements: number;
  /** The part of `cost.after` that was added for other placements. */
  readonly spare: number;
  /** The properties that are broken or open with ample nodes too. The nodes that were found add no harm to them. */
  readonly unmended: readonly string[];
  /** The types among the prices that no pool could take. */
  readonly untried: readonly string[];
  /** The number of sets of nodes that were simulated. */
  readonly trials: number;
  /** Present if the search has stopped before it had tried all other types and all trades between pools. */
  readonly isCutShort?: true;
}
