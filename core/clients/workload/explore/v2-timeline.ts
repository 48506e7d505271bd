import { type Micros, SECOND } from "../../../kernel/index.js";
import type { LogData, Revision } from "../../../models/etcd/index.js";
import type { Entry } from "../../../models/raft/index.js";
import {
  changeV2,
  firstExpired,
  removeItem,
  type V2Change,
  type V2Item,
  type V2Items,
} from "./v2-model.js";

/** The store at one index. */
export interface V2Moment {
  readonly items: V2Items;
  /** The change with this index; null if it was outside the keys. */
  readonly change: V2Change | null;
  /** Index of the log entry that made the change. */
  readonly entry: number;
  /** When the first member applied it. */
  readonly at: Micros;
  /** When the first entry of its term was applied. */
  readonly ledSince: Micros;
}

/** The leader looks for expired items twice a second. */
const EXPIRED_WITHIN: Micros = 2 * SECOND;

/**
 * The v2 store at each of its indexes, according to the model and the committed entries of the log. Every entry that
 * changes anything has an index of its own, so an index in a reply says which store was meant.
 */
export class V2Timeline {
  /** By index, from 0. */
  readonly moments: V2Moment[] = [{ items: new Map(), change: null, entry: 0, at: 0, ledSince: 0 }];
  /** Expiries that were too early, or that are missing. */
  readonly findings: string[] = [];
  readonly #members = new Set<string>();
  #term = 0;
  #termSince: Micros = 0;

  /** @param clockError - how wrong the clocks of members were at most */
  constructor(readonly clockError: Micros) {}

  /** Adds the next committed entry. `at` is when the first member applied it. */
  add(entry: Entry<LogData>, at: Micros): void {
    if (entry.term !== this.#term) {
      this.#term = entry.term;
      this.#termSince = at;
    }
    if (entry.type === "EntryConfChange") {
      const { context } = entry.data;
      if (context?.kind === "member-change") this.#addMemberChange(context.change, entry.index, at);
      return;
    }
    const data = entry.type === "EntryNormal" ? entry.data : null;
    switch (data?.kind) {
      case "v2": {
        const change = changeV2(this.#last.items, data.command, this.moments.length);
        if (!("errorCode" in change)) this.#push(change, entry.index, at);
        return;
      }
      case "v2-sync":
        this.#expire(data.cutoff, entry.index, at);
        return;
      case "publish":
        if (this.#members.has(data.member)) this.#push(null, entry.index, at);
        return;
      case "cluster-version":
        this.#push(null, entry.index, at);
        return;
      default:
    }
  }

  get #last(): V2Moment {
    return this.moments[this.moments.length - 1] as V2Moment;
  }

  #push(change: V2Change | null, entry: number, at: Micros): void {
    const items = change?.items ?? this.#last.items;
    this.moments.push({ items, change, entry, at, ledSince: this.#termSince });
  }

  /** etcd keeps its members in the same store, below a key that clients can't see. */
  #addMemberChange(
    change: Extract<LogData, { readonly kind: "member-change" }>["change"],
    entry: number,
    at: Micros,
  ): void {
    const id = change.change === "add" ? change.member.id : change.id;
    if ((change.change === "add") === this.#members.has(id)) return;
    if (change.change === "add") this.#members.add(id);
    if (change.change === "remove") {
      this.#members.delete(id);
      // One change removes the member, another one remembers that its id was used.
      this.#push(null, entry, at);
    }
    this.#push(null, entry, at);
  }

  #expire(cutoff: Micros, entry: number, at: Micros): void {
    for (;;) {
      const item = firstExpired(this.#last.items, cutoff);
      if (item === null) break;
      const early = (item.expires ?? 0) - at;
      if (early > this.clockError) this.findings.push(`${item.key} expired ${early} µs too early`);
      this.#push(removeItem(this.#last.items, item, "expire", this.moments.length), entry, at);
    }
  }

  /** The highest index that any member had reached before a time. */
  indexAt(time: Micros): Revision {
    let low = 0;
    let high = this.moments.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.moments[middle]?.at ?? 0) < time) low = middle + 1;
      else high = middle;
    }
    return Math.max(0, low - 1);
  }

  /** Index of the last change. */
  get index(): Revision {
    return this.moments.length - 1;
  }
}

/** An item that must have expired before a write that was requested at `asked` and made this change; null for none. */
export function overdueAt(before: V2Moment, { ledSince }: V2Moment, asked: Micros): V2Item | null {
  const expired = asked - EXPIRED_WITHIN;
  return ledSince > expired ? null : firstExpired(before.items, expired);
}
