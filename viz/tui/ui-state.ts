import type { Micros } from "../../core/kernel/index.js";
import type { TraceNote } from "../../core/view/index.js";
import type { LaneRow, Problem } from "../analysis/incident/index.js";
import type { Choice, Excerpt, FilePlace, Hits, Merged, Pattern, Patterns } from "./log-files.js";

export type Panel = "hosts" | "units" | "events" | "details";

/** The picture over time with the story, or tables of hosts and units, or of one part of the cluster. */
export type View = "overview" | "hosts" | "raft" | "network" | "updates" | "daemons";

/** What the details show: the selected record, why the problem happened, or what changed since a mark. */
export type About = "record" | "why" | "changes";

/** A text that a user wrote about a record. */
export interface Note {
  /** `seq` of the record. */
  readonly seq: number;
  readonly text: string;
}

/** An open file of real logs, and its selected line. */
export interface Pager extends FilePlace, Choice {
  /** Present if it shows all files at this time or line. Then `file` is "", and `line` counts rows. */
  readonly around?: Micros | FilePlace;
  /** With `around`: on which sides the excerpt leaves lines out. */
  readonly hasMore?: Merged["hasMore"];
  /** How many characters are hidden on the left. */
  readonly column: number;
  /** What was last read of this file. */
  readonly excerpt: Excerpt | null;
  /** `hits` is null while the search runs. */
  readonly search: {
    readonly text: string;
    readonly pattern: RegExp;
    readonly hits: Hits | null;
  } | null;
}

/** The lanes of a trace, and the selected row. */
export interface TraceView {
  readonly notes: readonly TraceNote[];
  readonly hosts: readonly string[];
  readonly isOpen: boolean;
  readonly folds: boolean;
  /** Only notes with this text are shown. */
  readonly word: string;
  readonly rows: readonly LaneRow[];
  readonly row: number;
  /** The notes from which the user has gone to a cause. */
  readonly trail: readonly TraceNote[];
}

export interface PatternRow extends Pattern {
  readonly section: "changes" | "rates" | "templates";
  readonly total: number;
}

/** The list of what changed, of all writers and of all templates. */
export interface PatternList {
  readonly isOpen: boolean;
  /** Null while the lines are counted. */
  readonly rows: readonly PatternRow[] | null;
  readonly row: number;
  /** For the picture, so the lines are counted at once. Null until then. */
  readonly errors: Patterns["errors"] | null;
  readonly uncounted: number;
  /** Whether the files have grown since they were counted. */
  readonly isStale: boolean;
  /** The keys of the patterns that the lines of all files leave out. */
  readonly hidden: readonly string[];
}

/** What the user can be asked to type. */
export type PromptKind = "filter" | "goto" | "note" | "search" | "line" | "words";

/** The state of the screen: what the user selected. */
export interface UiState {
  /** Index of the selected record. The screen shows the cluster after it. -1 before the first. */
  readonly cursor: number;
  /** The playback time, at or after that of the selected record. */
  readonly clock: Micros;
  readonly playing: boolean;
  /** In thousandths; 1000 is real time. */
  readonly speed: number;
  readonly idleSkip: boolean;
  /** True while the log is being written and read. */
  readonly grows: boolean;
  /** True while the selection stays at the end of a growing log. */
  readonly live: boolean;
  readonly host: number;
  readonly view: View;
  /** Whether the picture has the whole log, and not only the time of the story. */
  readonly showsWhole: boolean;
  readonly about: About;
  readonly panel: Panel;
  readonly unitScroll: number;
  readonly detailScroll: number;
  /** The problem whose story is told; null if nothing went wrong. */
  readonly problem: Problem | null;
  /** True once its beginning was shown. */
  readonly visited: boolean;
  /** The selected moment of its story. */
  readonly step: number;
  readonly filter: string;
  /** The line that is being typed; null if none. */
  readonly prompt: { readonly kind: PromptKind; readonly text: string } | null;
  /** The file that replaces the panels; null if none is open. */
  readonly pager: Pager | null;
  /** An open file covers it. */
  readonly patterns: PatternList;
  readonly trace: TraceView | null;
  /** Why no file can be opened; null if they can. */
  readonly filesProblem: string | null;
  /** Whether a shell can be opened in a host of this log. */
  readonly hasShell: boolean;
  /** With `done`: the user has left the screen for a shell or for the search of a large log, and comes back. */
  readonly leavesFor: "shell" | "search" | null;
  readonly help: boolean;
  readonly helpScroll: number;
  /** Sorted record indexes. */
  readonly bookmarks: readonly number[];
  /** Sorted by `seq`. */
  readonly notes: readonly Note[];
  /** The result of the last key, if the screen doesn't show it otherwise. */
  readonly message: string;
  readonly done: boolean;
}

export function initialUi(notes: readonly Note[] = []): UiState {
  return {
    cursor: -1,
    clock: 0,
    playing: false,
    speed: 1000,
    idleSkip: false,
    grows: false,
    live: false,
    host: 0,
    view: "hosts",
    showsWhole: false,
    about: "record",
    panel: "events",
    unitScroll: 0,
    detailScroll: 0,
    problem: null,
    visited: false,
    step: 0,
    filter: "",
    prompt: null,
    pager: null,
    patterns: {
      isOpen: false,
      rows: null,
      row: 0,
      errors: null,
      uncounted: 0,
      isStale: false,
      hidden: [],
    },
    trace: null,
    filesProblem: "an imported log has only the events; replay the original files for all lines",
    hasShell: false,
    leavesFor: null,
    help: false,
    helpScroll: 0,
    bookmarks: [],
    notes,
    message: "",
    done: false,
  };
}
