/** The levels of isolation, from the weakest to the strongest. */
export const ISOLATIONS = [
  "read-committed",
  "snapshot-isolation",
  "serializable",
  "strict-serializable",
] as const;

/** One of `ISOLATIONS`. */
export type Isolation = (typeof ISOLATIONS)[number];

/** The name of a list. */
export type Key = number | string;

/** No two appends to one list may have the same value. A read has its `list` if the transaction has committed. */
export type Step =
  | { readonly op: "append"; readonly key: Key; readonly value: number }
  | { readonly op: "read"; readonly key: Key; readonly list?: readonly number[] };

/** One transaction of a history. All lists are empty at first. */
export interface Transaction {
  /** For sentences, such as `T7`. */
  readonly name: string;
  /** A transaction of unknown outcome counts as committed only if a read shows one of its appends. */
  readonly outcome: "committed" | "aborted" | "unknown";
  readonly steps: readonly Step[];
  /** When its first request was sent, and when its outcome arrived, on one clock. Only a committed one needs `ended`. */
  readonly began: number;
  readonly ended?: number;
}

const NAMES = {
  "garbage-read": "a read of a value that nobody wrote",
  duplicate: "a duplicate append",
  internal: "a read that contradicts its own transaction",
  "lost-commit": "a lost commit",
  "incompatible-order": "two versions of one list",
  G0: "a write cycle (G0)",
  G1a: "an aborted read (G1a)",
  G1b: "an intermediate read (G1b)",
  G1c: "a circular information flow (G1c)",
  P2: "a non-repeatable read (P2)",
  P4: "a lost update (P4)",
  "G-single": "a read skew (G-single)",
  "G-nonadjacent": "a long fork (G-nonadjacent)",
  "G2-item": "a write skew (G2-item)",
  "stale-read": "a stale read",
  realtime: "an order that contradicts real time",
} as const;

/** The short name of an anomaly, such as `G2-item`. */
export type AnomalyKind = keyof typeof NAMES;

/** Something that a level of isolation forbids. */
export interface Anomaly {
  readonly kind: AnomalyKind;
  /** Such as `a write skew (G2-item)`. */
  readonly name: string;
  /** Clauses that cannot all be true at that level. For a cycle, each leads from one transaction to the next. */
  readonly reasons: readonly string[];
  readonly transactions: readonly Transaction[];
}

export function anomaly(
  kind: AnomalyKind,
  reasons: readonly string[],
  transactions: readonly Transaction[],
): Anomaly {
  return { kind, name: NAMES[kind], reasons, transactions: [...new Set(transactions)] };
}

export const listText = (list: readonly number[]): string => `[${list.join(", ")}]`;
