import type { Micros } from "../../../core/kernel/index.js";
import type { LoggedKind, Predicate } from "../../../core/view/index.js";
import {
  clockOf,
  factsAbout,
  factsBack,
  findFact,
  type LoggedFact,
  recentDaemonFacts,
  type Timeline,
  type Whose,
} from "../timeline/index.js";
import { type Cause, type Explanation, inOrder, worded } from "./explanation.js";

/** Records that are searched. What led to the state of a host is seldom further back, and logs can be very long. */
const SEARCHED_MAX = 100_000;

/** A download or a drain that takes longer has stalled, µs. */
const STEP_MAX = 20 * 60_000_000;

/** A question about one host at one time: finds its facts, and words the answer. */
export class Inquiry {
  readonly timeline: Timeline;
  readonly host: string;
  /** The moment that is explained. */
  readonly at: Micros;
  readonly #end: number;

  constructor(timeline: Timeline, host: string, at: Micros) {
    this.timeline = timeline;
    this.host = host;
    this.at = at;
    this.#end = timeline.seekTime(at);
  }

  /** Formats a time of the log as its readers know it. */
  time(at: Micros): string {
    return clockOf(this.timeline.header).format(at);
  }

  /** Explains the host with a state, its cause, what comes next, and what shows it. */
  explain(
    state: Predicate,
    cause: Cause,
    next: string,
    ...moments: readonly (LoggedFact | null)[]
  ): Explanation {
    const isStuck = cause !== "";
    return { host: this.host, ...worded(state, cause), next, isStuck, moments: inOrder(moments) };
  }

  /** Like `explain`, for a host that goes on by itself. */
  onItsWay(...words: Parameters<Inquiry["explain"]>): Explanation {
    return { ...this.explain(...words), isStuck: false };
  }

  /** Like `onItsWay`, but the host is stuck if a step that began with a fact takes too long. */
  unlessSoon(begun: LoggedFact | null, ...words: Parameters<Inquiry["explain"]>): Explanation {
    return { ...this.explain(...words), isStuck: this.at - (begun?.at ?? this.at) > STEP_MAX };
  }

  /** The last fact of one of these kinds on the host itself. */
  last<Kind extends LoggedKind>(...kinds: readonly Kind[]): LoggedFact<Kind> | null {
    return this.lastWith(kinds, () => true);
  }

  /** The last fact of one of these kinds on the host itself for which a condition holds. */
  lastWith<Kind extends LoggedKind>(
    kinds: readonly Kind[],
    isIt: (moment: LoggedFact<Kind>) => boolean,
  ): LoggedFact<Kind> | null {
    return findFact(this.#about(kinds, "own"), isIt);
  }

  /** The last fact of one of these kinds, wherever it happened. */
  lastAnywhere<Kind extends LoggedKind>(
    kinds: readonly Kind[],
    isIt: (moment: LoggedFact<Kind>) => boolean,
  ): LoggedFact<Kind> | null {
    return findFact(this.back(kinds), isIt);
  }

  /** The last fact of the update service about the host. */
  lastOfService<Kind extends LoggedKind>(...kinds: readonly Kind[]): LoggedFact<Kind> | null {
    return findFact(this.#about(kinds, "named"), () => true);
  }

  /** The last facts of the daemons of plugins on the host. */
  ofDaemons(): LoggedFact[] {
    return recentDaemonFacts(this.timeline, this.host, this.#end);
  }

  /** Since when facts of a kind say the same, going back from `last`. */
  since<Kind extends LoggedKind>(
    last: LoggedFact<Kind> & { readonly kind: Kind },
    isSame: (moment: LoggedFact<Kind>) => boolean,
  ): LoggedFact<Kind> {
    let first: LoggedFact<Kind> = last;
    const subject = last.host === this.host ? "own" : "named";
    for (const moment of this.#about<Kind>([last.kind], subject, last.index - 1)) {
      if (!isSame(moment)) break;
      first = moment;
    }
    return first;
  }

  #about<Kind extends LoggedKind>(
    kinds: readonly Kind[],
    subject: Whose,
    from = this.#end,
  ): Generator<LoggedFact<Kind>> {
    const until = this.#end - SEARCHED_MAX;
    return factsAbout(this.timeline, kinds, { host: this.host, subject, from, until });
  }

  /** The facts of some kinds up to a record, the last one first. */
  back<Kind extends LoggedKind>(
    kinds: readonly Kind[],
    from = this.#end,
  ): Generator<LoggedFact<Kind>> {
    return factsBack(this.timeline, kinds, from, { until: this.#end - SEARCHED_MAX });
  }
}
