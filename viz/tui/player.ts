import { type Observable, Subject } from "rxjs";
import type { Timeline } from "../analysis/timeline/index.js";
import { Matches, parseFilter } from "./filter.js";
import { Findings } from "./findings.js";
import { carriedOver } from "./rereading.js";
import { type Action, reduceUi, type UiState } from "./state.js";

/** Records to search for matches at a time, which takes about 10 ms. */
const FILTER_SLICE = 10_000;

/** Holds the state of the screen and the matches of its filter, and notifies listeners of changes. */
export class Player {
  #timeline: Timeline;
  #ui: UiState;
  #matches: Matches;
  readonly #changes = new Subject<void>();
  /** Emits whenever the screen must be drawn again. */
  readonly changes: Observable<void> = this.#changes;

  constructor(timeline: Timeline, ui: UiState) {
    this.#timeline = timeline;
    this.#ui = ui;
    this.#matches = matchesOf(ui.filter, timeline);
  }

  get timeline(): Timeline {
    return this.#timeline;
  }

  get ui(): UiState {
    return this.#ui;
  }

  get matches(): Matches {
    return this.#matches;
  }

  dispatch(action: Action): void {
    const next = reduceUi(this.#ui, action, this.timeline, this.#matches);
    if (next.filter !== this.#ui.filter) this.#matches = matchesOf(next.filter, this.timeline);
    this.#ui = next;
    this.#dropSlowFilter();
    // The state may be the same, although the log has grown.
    this.#changes.next();
  }

  /** Goes on with a later reading of the same real logs. */
  replace(timeline: Timeline, notes: UiState["notes"]): void {
    this.#ui = carriedOver(this.#ui, this.#timeline, timeline, notes);
    this.#timeline = timeline;
    this.#matches = matchesOf(this.#ui.filter, timeline);
    this.#changes.next();
  }

  /** True while something goes on without a key: the playback, the search for matches, or the making of lanes. */
  get busy(): boolean {
    return this.#ui.playing || !this.#matches.complete || this.#matches.tooSlow || this.#lacksLanes;
  }

  get #lacksLanes(): boolean {
    const findings = Findings.of(this.timeline);
    return (
      this.#ui.view === "overview" && !findings.awaitsSearch && !findings.hasLanes(this.#ui.problem)
    );
  }

  /** Lets real time pass. */
  pass(elapsedMicros: number): void {
    if (!this.#matches.complete || this.#matches.tooSlow) {
      this.#matches.advance(FILTER_SLICE);
      this.#dropSlowFilter();
      this.#changes.next();
    }
    if (this.#lacksLanes) {
      Findings.of(this.timeline).renewLanes(this.#ui.problem);
      this.#changes.next();
    }
    if (this.#ui.playing) this.dispatch({ kind: "tick", elapsed: elapsedMicros });
  }

  #dropSlowFilter(): void {
    if (!this.#matches.tooSlow) return;
    const message = `filter removed, because it takes too long: ${this.#ui.filter}`;
    this.#ui = { ...this.#ui, filter: "", message };
    this.#matches = matchesOf("", this.timeline);
  }
}

function matchesOf(text: string, timeline: Timeline): Matches {
  const parsed = parseFilter(text);
  const filter = parsed.ok ? parsed.filter : { text: "", terms: [] };
  const matches = new Matches(filter, timeline.store);
  matches.advance(FILTER_SLICE);
  return matches;
}
