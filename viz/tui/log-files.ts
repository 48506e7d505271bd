import type { Micros } from "../../core/kernel/index.js";

/** A line of a file, counted from 1. */
export interface FilePlace {
  readonly file: string;
  readonly line: number;
}

/** A line without its secrets. */
interface FileLine {
  readonly text: string;
  /** For a list: the text, or the time, host, program and message of a journal's JSON. */
  readonly row: string;
  /** Where it is, if the excerpt has the lines of all files. */
  readonly place?: FilePlace;
  /** Known only among the lines of all files. */
  readonly isTrouble?: boolean;
}

/** Consecutive lines of a file; at least one. */
export interface Excerpt {
  readonly file: string;
  /** The number of the first line. */
  readonly first: number;
  readonly lines: readonly FileLine[];
  readonly reachesEnd: boolean;
  /** Why the lines may not be those of the records; "" if nothing suggests that. */
  readonly warning: string;
}

/** The result of a search. */
export interface Hits {
  /** The sorted numbers of the matching lines, for each file that was searched. */
  readonly byFile: ReadonlyMap<string, readonly number[]>;
  /** Files that were not searched to their end. */
  readonly skipped: number;
}

/** The lines of all files around a moment, by their times. */
export interface Merged {
  readonly lines: readonly (FilePlace & {
    readonly at: Micros;
    readonly host: string;
    readonly program: string;
    /** The text without the time and the fields of its logger. */
    readonly message: string;
    readonly text: string;
    readonly isTrouble: boolean;
  })[];
  readonly hasMore: { readonly before: boolean; readonly after: boolean };
  /** Of the first line that is not before that moment. */
  readonly index: number;
  /** How many lines of the whole logs have no time. */
  readonly untimed: number;
}

/** Which of the lines of all files are wanted. */
export interface Choice {
  /** Words that a line must have, or after `!` must lack. */
  readonly words?: string;
  /** Asks for the lines around the next or previous one that reports trouble, if there is one. */
  readonly seeks?: 1 | -1;
  /** The key of the only pattern that is wanted; "" for all. */
  readonly only?: string;
  /** The keys of patterns that are left out, unless `only` is given. */
  readonly hidden?: readonly string[];
}

/** The lines of one program on one host, or of one template on all hosts. */
export interface Pattern {
  readonly key: string;
  readonly hosts: ReadonlySet<string>;
  readonly program: string;
  /** Of a template, one message. */
  readonly example: string;
  /** The lines in equal parts of the log's time, and those of them that report trouble. */
  readonly counts: Uint32Array;
  readonly troubles: Uint32Array;
  /** Whether it has one of the marked lines. */
  readonly isMarked: boolean;
}

/** All lines, counted twice. */
export interface Patterns {
  readonly writers: readonly Pattern[];
  readonly templates: readonly Pattern[];
  /** The lines that are missing in either list. */
  readonly uncounted: number;
  /** The sorted times of the lines that report trouble. */
  readonly errors: Float64Array;
}

/** The files of real logs. All functions reject with a message for the user. */
export interface LogFiles {
  /** Reads the lines around a place, or the last ones if it is beyond the end. */
  read(place: FilePlace, signal: AbortSignal): Promise<Excerpt>;
  search(pattern: RegExp, signal: AbortSignal): Promise<Hits>;
  /** @param around - a time of the log, or a line */
  merge(around: Micros | FilePlace, signal: AbortSignal, choice?: Choice): Promise<Merged>;
  count(duration: Micros, marks: readonly FilePlace[], signal: AbortSignal): Promise<Patterns>;
}
