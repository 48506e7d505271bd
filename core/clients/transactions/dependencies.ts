/** The edges of Adya's graph of dependencies. Each says that one transaction must come before another. */
import type { Key, Transaction } from "./history.js";
import type { List } from "./lists.js";

export interface Edge {
  readonly from: Transaction;
  readonly to: Transaction;
  /**
   * - `ww`: `to` appended `value` after an append of `from`
   * - `wr`: `to` read the `value` of `from`
   * - `rw`: `from` read the list without the `value` of `to`
   * - `time`: `from` ended before `to` began
   */
  readonly kind: "ww" | "wr" | "rw" | "time";
  readonly key?: Key;
  readonly value?: number;
}

/** Those that are known to have committed: by their reply, or because a read shows one of their appends. */
export function committedOf(
  history: readonly Transaction[],
  lists: readonly List[],
): Set<Transaction> {
  const shown = lists.flatMap(({ longest, writers }) =>
    (longest?.seen ?? []).flatMap((value) => writers.get(value) ?? []),
  );
  return new Set([...history.filter(({ outcome }) => outcome === "committed"), ...shown]);
}

/** The reads of the list must be free of the anomalies that `lists.ts` finds. */
export function edgesOfList(list: List, committed: ReadonlySet<Transaction>): Edge[] {
  const { key, writers, reads } = list;
  const order = list.longest?.seen ?? [];
  const shown = new Set(order);
  // No read gives the order of these, but each comes after all that were shown.
  const unseen = [...writers].flatMap(([value, writer]) =>
    committed.has(writer) && !shown.has(value) ? value : [],
  );
  const successors = (count: number): readonly number[] =>
    count < order.length ? order.slice(count, count + 1) : unseen;
  const edges: Edge[] = [];
  const add = (kind: Edge["kind"], value: number, from?: Transaction, to?: Transaction): void => {
    if (from !== undefined && to !== undefined && from !== to)
      edges.push({ from, to, kind, key, value });
  };
  for (const [i, value] of order.entries())
    for (const next of successors(i + 1)) add("ww", next, writers.get(value), writers.get(next));
  for (const { reader, seen } of reads) {
    const last = seen.at(-1);
    if (last !== undefined) add("wr", last, writers.get(last), reader);
    for (const next of successors(seen.length)) add("rw", next, reader, writers.get(next));
  }
  return edges;
}

/** Only the latest of the transactions that had ended get an edge to a new one, because the other edges follow from those. */
export function edgesOfTime(committed: ReadonlySet<Transaction>): Edge[] {
  const moments = [...committed].flatMap((each) => [
    { each, at: each.began, isEnd: false },
    // Without a reply, it may have committed at any later time.
    ...(each.outcome === "committed" && each.ended !== undefined
      ? [{ each, at: each.ended, isEnd: true }]
      : []),
  ]);
  // An end and a beginning at the same time count as an overlap.
  moments.sort((a, b) => a.at - b.at || Number(a.isEnd) - Number(b.isEnd));
  const edges: Edge[] = [];
  let latest: typeof moments = [];
  for (const moment of moments) {
    const { each, isEnd } = moment;
    if (isEnd) latest = [...latest.filter(({ at }) => at >= each.began), moment];
    else for (const { each: from } of latest) edges.push({ from, to: each, kind: "time" });
  }
  return edges;
}
