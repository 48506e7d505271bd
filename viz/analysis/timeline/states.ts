import type { Micros } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import { facts, type LoggedFact } from "./facts.js";
import { Indexes } from "./indexes.js";
import type { Timeline } from "./timeline.js";

/** From the worst to the most ordinary. */
export const SEVERITIES = ["bad", "warn", "good", "plain"] as const;

export type Severity = (typeof SEVERITIES)[number];

/** What something does from a record on, in printable words. */
export interface State {
  readonly name: string;
  readonly text: string;
  readonly severity: Severity;
  readonly at: Micros;
}

/** The states of some things over time, such as nodes or pods. The screen reads them at a record, and the page draws them as lanes. */
export class States {
  readonly #tracks = new Map<string, { readonly from: Indexes; readonly states: State[] }>();

  /** Records must come in order. The text "" ends a state. */
  set(name: string, { index, at }: LoggedFact, text: string, severity: Severity = "plain"): void {
    const state = { name: printable(name), text: printable(text), severity, at };
    if (state.text === (this.of(name)?.text ?? "")) return;
    const track = this.#tracks.getOrInsertComputed(name, () => ({
      from: new Indexes(),
      states: [],
    }));
    if (track.from.has(index)) track.states.pop();
    else track.from.push(index);
    track.states.push(state);
  }

  /** The state after a record; by default the latest. */
  of(name: string, index = Infinity): State | undefined {
    const track = this.#tracks.get(name);
    const state = track?.states[track.from.countUpTo(index) - 1];
    return state?.text ? state : undefined;
  }

  /** All that have a state after a record, in the order in which they first had one. */
  at(index: number): State[] {
    return [...this.#tracks.keys()].flatMap((name) => this.of(name, index) ?? []);
  }

  /** For each of them, all its states. Each lasts until the next. */
  get tracks(): (readonly State[])[] {
    return [...this.#tracks.values()].map(({ states }) => states);
  }

  get isEmpty(): boolean {
    return this.#tracks.size === 0;
  }
}

/** Folds the facts of some kinds. */
interface Fold {
  add(fact: LoggedFact): void;
}

/** Returns a function for a log's fold. It reads each record once, also while the log grows. */
export function foldOf<History extends Fold>(
  kinds: readonly string[],
  create: (timeline: Timeline) => History,
): (timeline: Timeline) => History {
  const known = new WeakMap<Timeline, { readonly history: History; read: number }>();
  return (timeline) => {
    const entry = known.getOrInsertComputed(timeline, () => ({
      history: create(timeline),
      read: 0,
    }));
    if (entry.read < timeline.length)
      for (const fact of facts(timeline, kinds, entry.read)) entry.history.add(fact);
    entry.read = timeline.length;
    return entry.history;
  };
}
