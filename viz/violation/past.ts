import { raftIdOf } from "../../core/etcd/index.js";
import type { Micros } from "../../core/kernel/index.js";
import { type Fields, fieldsOf, printable, textOf } from "../../core/view/index.js";
import type { Timeline } from "../timeline/index.js";

/** A fact of a log. */
export interface PastFact {
  readonly index: number;
  readonly seq: number;
  readonly at: Micros;
  readonly host: string;
  readonly kind: string;
  readonly data: Fields;
}

const RAFT_ID = /\b\d{9,16}\b/g;

/** The facts up to a violation, and the names of the members in them. */
export class Past {
  readonly timeline: Timeline;
  /** Index of the last record that belongs to the past. */
  readonly end: number;
  #hosts: ReadonlyMap<string, string> | null = null;

  constructor(timeline: Timeline, end: number) {
    this.timeline = timeline;
    this.end = end;
  }

  /** The facts of some kinds, from the record at `from` on. */
  *facts(kinds: readonly string[], from = 0): Generator<PastFact> {
    const ids = this.#idsOf(kinds);
    if (ids.size === 0) return;
    for (let i = Math.max(from, 0); i <= this.end; i++) if (this.#is(i, ids)) yield this.at(i);
  }

  /** The facts of some kinds, from the record at `from` back to the first one. */
  *back(kinds: readonly string[], from = this.end): Generator<PastFact> {
    const ids = this.#idsOf(kinds);
    if (ids.size === 0) return;
    for (let i = Math.min(from, this.end); i >= 0; i--) if (this.#is(i, ids)) yield this.at(i);
  }

  /** The first fact of some kinds from `from` on for which a condition holds. */
  first(
    kinds: readonly string[],
    from: number,
    isIt: (fact: PastFact) => boolean,
  ): PastFact | null {
    for (const fact of this.facts(kinds, from)) if (isIt(fact)) return fact;
    return null;
  }

  /** The last fact of some kinds up to `from` for which a condition holds. */
  last(kinds: readonly string[], from: number, isIt: (fact: PastFact) => boolean): PastFact | null {
    for (const fact of this.back(kinds, from)) if (isIt(fact)) return fact;
    return null;
  }

  /** The fact at an index. */
  at(index: number): PastFact {
    const { store } = this.timeline;
    return {
      index,
      seq: store.seq(index),
      at: store.at(index),
      host: store.host(index),
      kind: store.kind(index),
      data: fieldsOf(store.data(index)),
    };
  }

  /** The host of the etcd member with a raft ID, or the ID if its member never started. */
  memberName(raftId: string): string {
    this.#hosts ??= new Map(
      [...this.facts(["etcd.started"])].map(({ host, data }) => [raftIdIn(data), host]),
    );
    return this.#hosts.get(raftId) ?? raftId;
  }

  /** A text without control characters, in which members and machines have the names of their hosts. */
  named(text: string): string {
    const { names } = this.timeline;
    return printable(names.inText(text.replace(RAFT_ID, (id) => this.memberName(id))));
  }

  #idsOf(kinds: readonly string[]): ReadonlySet<number> {
    const { store } = this.timeline;
    return new Set(kinds.map((kind) => store.kindId(kind)).filter((id) => id >= 0));
  }

  #is(index: number, ids: ReadonlySet<number>): boolean {
    const { store } = this.timeline;
    return ids.has(store.kindIdAt(index)) && store.type(index) === "fact";
  }
}

function raftIdIn(data: Fields): string {
  const member = textOf(data, "member");
  return /^[0-9a-f]{16}$/.test(member) ? String(raftIdOf(member)) : member;
}
