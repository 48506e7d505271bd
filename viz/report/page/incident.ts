import type { Micros } from "../../../core/kernel/index.js";
import type { Lane, Range } from "../../analysis/lanes/index.js";

export type { Bar, Lane, MemberCount, Range } from "../../analysis/lanes/index.js";

/** A moment of a story, as the picture marks it. */
export interface Mark {
  readonly seq: number;
  readonly at: Micros;
  readonly text: string;
}

/** A problem with the moments that led to it. */
export interface ToldProblem {
  readonly text: string;
  /** When it was there. */
  readonly spans: readonly (readonly [from: Micros, to: Micros])[];
  /** What the picture shows when the problem is selected. */
  readonly view: Range;
  readonly marks: readonly Mark[];
  /** The moment that is selected with it. */
  readonly loss: Mark;
}

/** A record of the log. `host` and `kind` are indexes of `Incident.names`. */
export type PageRecord = readonly [
  seq: number,
  at: Micros,
  host: number,
  kind: number,
  text: string,
];

/** What the page's script knows of a log. Times are in µs since its beginning. */
export interface Incident {
  /** UTC of time 0, in µs since 1970; null for simulated time. */
  readonly start: Micros | null;
  readonly end: Micros;
  readonly lanes: readonly Lane[];
  readonly versions: readonly string[];
  /** The worst one first. */
  readonly problems: readonly ToldProblem[];
  /** In the order of the log. Some may be missing. */
  readonly records: readonly PageRecord[];
  readonly names: readonly string[];
}
