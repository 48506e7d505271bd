import type { Micros } from "../../../kernel/index.js";
import type { Fields, LiveView } from "../../../view/index.js";

/** A fact as an invariant sees it. The view already includes it. */
export interface SeenFact {
  readonly kind: string;
  /** "" for facts of the whole cluster. */
  readonly host: string;
  readonly at: Micros;
  readonly fields: Fields;
}

/** What an invariant can use while it watches a run or a log. */
export interface InvariantContext {
  readonly view: LiveView;
  /** Reports a violation by these hosts. Only the first one by the same hosts counts. */
  violate(detail: string, hosts: readonly string[]): void;
  /** Whether the world has cut the host off for so long that the cluster may give it up. Only a simulator knows. */
  isExcused(host: string, at: Micros): boolean;
}

/** An invariant while it watches one run or log. */
export interface InvariantWatch {
  /** A function for each kind of fact that it needs; `*` gets all. */
  readonly on: Readonly<Record<string, (fact: SeenFact) => void>>;
  /** Called after facts, and then whenever time passes, for as long as it returns true. */
  elapse?(at: Micros): boolean;
}

/** A statement about a cluster that facts can decide, so that it holds or not in any kind of log. */
export interface Invariant {
  /** What it says, as a sentence without a full stop. */
  readonly about: string;
  watch(context: InvariantContext): InvariantWatch;
}
