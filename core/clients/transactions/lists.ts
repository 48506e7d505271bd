/** What a history shows of each list, and the anomalies that need no cycle. */
import { type Anomaly, anomaly, type Key, listText, type Transaction } from "./history.js";

/** A read by a committed transaction. */
export interface Read {
  readonly reader: Transaction;
  /**
   * The list without the reader's own appends. A store may put those into the list only at the commit, behind the appends of
   * others, so their place in a read says nothing about the order of versions.
   */
  readonly seen: readonly number[];
}

export interface List {
  readonly key: Key;
  /** Who has appended each value, or tried to. */
  readonly writers: Map<number, Transaction>;
  readonly reads: Read[];
  /** The order of the versions, as far as it is known. */
  longest: Read | undefined;
}

/** @throws {RangeError} if a value is appended to a list twice, or a committed read has no list */
export function listsOf(history: readonly Transaction[]): List[] | Anomaly {
  const lists = new Map<Key, List>();
  for (const transaction of history) {
    const own = new Map<Key, number[]>();
    for (const step of transaction.steps) {
      const { key } = step;
      const list: List = lists.get(key) ?? {
        key,
        writers: new Map(),
        reads: [],
        longest: undefined,
      };
      lists.set(key, list);
      const appended = own.get(key) ?? [];
      if (step.op === "append") {
        if (list.writers.has(step.value))
          throw new RangeError(`${step.value} is appended to list ${key} twice; use unique values`);
        list.writers.set(step.value, transaction);
        own.set(key, [...appended, step.value]);
      } else if (transaction.outcome === "committed") {
        if (step.list === undefined)
          throw new RangeError(`${transaction.name} has committed, but its read has no list`);
        const seen = step.list.slice(0, Math.max(0, step.list.length - appended.length));
        if (!appended.every((value, i) => step.list?.[seen.length + i] === value)) {
          const text = `${transaction.name} appended ${appended.join(", ")} to list ${key}, and then read it as ${listText(step.list)}`;
          return anomaly("internal", [text], [transaction]);
        }
        const read = { reader: transaction, seen };
        list.reads.push(read);
        if (seen.length > (list.longest?.seen.length ?? 0)) list.longest = read;
      }
    }
  }
  return [...lists.values()];
}

const readText = ({ key }: List, { reader, seen }: Read): string =>
  `${reader.name} read list ${key} as ${listText(seen)}`;

/** A value that no committed transaction of another client explains. */
export function dirtyRead(list: List): Anomaly | null {
  for (const read of list.reads) {
    const { reader, seen } = read;
    const found = (kind: Anomaly["kind"], why: string, writer = reader): Anomaly =>
      anomaly(kind, [readText(list, read), why], [writer, reader]);
    const earlier = new Set<number>();
    for (const value of seen) {
      const writer = list.writers.get(value);
      if (writer === undefined) return found("garbage-read", `nobody appended ${value} to it`);
      if (earlier.has(value))
        return found("duplicate", `${writer.name} appended ${value} only once`, writer);
      if (writer === reader) return found("internal", `${value} is its own append, out of place`);
      if (writer.outcome === "aborted")
        return found("G1a", `${writer.name}, which appended ${value}, was aborted`, writer);
      earlier.add(value);
    }
    const last = seen.at(-1);
    const writer = last === undefined ? undefined : list.writers.get(last);
    const final = writer?.steps.findLast(({ op, key }) => op === "append" && key === list.key);
    if (writer !== undefined && final?.op === "append" && final.value !== last)
      return found("G1b", `${writer.name} appended ${final.value} after ${last}`, writer);
  }
  return null;
}

/**
 * A committed append that is missing from a list, although that list has the append of a transaction which began later. Any read may
 * be stale below strict serializability, so only that later append proves a loss.
 */
export function lostCommit(list: List): Anomaly | null {
  let latest: { read: Read; value: number; writer: Transaction } | undefined;
  for (const read of list.reads)
    for (const value of read.seen) {
      const writer = list.writers.get(value);
      if (writer === undefined) continue;
      const isLonger = writer === latest?.writer && read.seen.length > latest.read.seen.length;
      if (latest === undefined || writer.began > latest.writer.began || isLonger)
        latest = { read, value, writer };
    }
  if (latest === undefined) return null;
  const kept = new Set(latest.read.seen);
  for (const [value, writer] of list.writers) {
    const { outcome, ended = Number.POSITIVE_INFINITY } = writer;
    if (outcome !== "committed" || ended >= latest.writer.began || kept.has(value)) continue;
    const reasons = [
      `${writer.name} appended ${value} to list ${list.key} and committed`,
      `${latest.writer.name} began later and appended ${latest.value}`,
      readText(list, latest.read),
    ];
    return anomaly("lost-commit", reasons, [writer, latest.writer, latest.read.reader]);
  }
  return null;
}

/** A list only grows, so each read must be a beginning of the longest one. */
export function incompatibleOrder(list: List): Anomaly | null {
  const { longest, reads } = list;
  const other = reads.find(({ seen }) => seen.some((value, i) => longest?.seen[i] !== value));
  if (longest === undefined || other === undefined) return null;
  const reasons = [readText(list, other), readText(list, longest)];
  return anomaly("incompatible-order", reasons, [other.reader, longest.reader]);
}

/** Two transactions have read one version of a list, and both have appended to it. That needs no read of their result. */
export function lostUpdate(list: List): Anomaly | null {
  const writers = new Set(list.writers.values());
  const byLength = new Map<number, Transaction>();
  for (const { reader, seen } of list.reads) {
    if (!writers.has(reader)) continue;
    const other = byLength.get(seen.length) ?? reader;
    byLength.set(seen.length, reader);
    if (other === reader) continue;
    const text = `${other.name} and ${reader.name} both saw ${listText(seen)} as the version of list ${list.key}, appended to it and committed`;
    return anomaly("P4", [text], [other, reader]);
  }
  return null;
}
