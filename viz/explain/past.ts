import type { Micros } from "../../core/kernel/index.js";
import { fieldsOf, textOf } from "../../core/view/index.js";
import { clockOf, recentDaemonFacts, type Timeline } from "../timeline/index.js";
import { type Explanation, inOrder, type Moment } from "./explanation.js";

/** Records that are searched. What led to the state of a host is seldom further back, and logs can be very long. */
const SEARCHED_MAX = 100_000;

/** The facts about one host up to a moment. */
export class Past {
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
    state: string,
    cause: string,
    next: string,
    ...moments: readonly (Moment | null)[]
  ): Explanation {
    const isStuck = cause !== "";
    return { host: this.host, state, cause, next, isStuck, moments: inOrder(moments) };
  }

  /** Like `explain`, for a host that goes on by itself. */
  onItsWay(...words: Parameters<Past["explain"]>): Explanation {
    return { ...this.explain(...words), isStuck: false };
  }

  /** The last fact of one of these kinds on the host itself. */
  last(...kinds: readonly string[]): Moment | null {
    return this.lastWith(kinds, () => true);
  }

  /** The last fact of one of these kinds on the host itself for which a condition holds. */
  lastWith(kinds: readonly string[], isIt: (moment: Moment) => boolean): Moment | null {
    for (const moment of this.back(kinds, Number.POSITIVE_INFINITY, this.host)) {
      if (isIt(moment)) return moment;
    }
    return null;
  }

  /** The last fact of one of these kinds, wherever it happened. */
  lastAnywhere(kinds: readonly string[], isIt: (moment: Moment) => boolean): Moment | null {
    return this.#find(kinds, isIt);
  }

  /** The last fact of the update service about the host. */
  lastOfService(...kinds: readonly string[]): Moment | null {
    const { names } = this.timeline;
    return this.#find(kinds, ({ data }) => names.ofMachine(textOf(data, "host")) === this.host);
  }

  /** The last facts of the daemons of plugins on the host. */
  ofDaemons(): Moment[] {
    return recentDaemonFacts(this.timeline, this.host, this.#end).map((i) => this.#moment(i));
  }

  /** Since when facts of a kind say the same, going back from `last`. */
  since(last: Moment, isSame: (moment: Moment) => boolean): Moment {
    let first = last;
    for (const moment of this.back([last.kind], last.seq)) {
      const isAbout =
        moment.host === this.host ||
        this.timeline.names.ofMachine(textOf(moment.data, "host")) === this.host;
      if (!isAbout) continue;
      if (!isSame(moment)) break;
      first = moment;
    }
    return first;
  }

  #find(kinds: readonly string[], isIt: (moment: Moment) => boolean): Moment | null {
    for (const moment of this.back(kinds)) {
      if (isIt(moment)) return moment;
    }
    return null;
  }

  /**
   * The facts of some kinds with a lower `seq` than `before`, the last one first.
   *
   * @param host - only those on this host, without reading the others
   */
  *back(
    kinds: readonly string[],
    before = Number.POSITIVE_INFINITY,
    host: string | null = null,
  ): Generator<Moment> {
    const { store } = this.timeline;
    const hostId = host === null ? null : store.hostId(host);
    const ids = new Set(kinds.map((kind) => store.kindId(kind)).filter((id) => id >= 0));
    if (ids.size === 0) return;
    const until = Math.max(-1, this.#end - SEARCHED_MAX);
    for (let i = this.#end + 1; ; ) {
      i = store.ofKinds(ids, i, -1);
      if (i <= until) return;
      if (store.seq(i) >= before) continue;
      if (hostId !== null && store.hostIdAt(i) !== hostId) continue;
      yield this.#moment(i);
    }
  }

  #moment(i: number): Moment {
    const { store } = this.timeline;
    return {
      at: store.at(i),
      seq: store.seq(i),
      host: store.host(i),
      kind: store.kind(i),
      data: fieldsOf(store.data(i)),
    };
  }
}
