import type { Micros } from "../../../core/kernel/index.js";

/** How a bar looks, and what it means. */
export type Tone =
  | "leader"
  | "member"
  | "candidate"
  | "stopped"
  | "up"
  | "down"
  | "rebooting"
  | "removed"
  | "bad"
  | "warn"
  | "fault"
  | "action"
  | "lock"
  | "active"
  | "many";

/** A period in a lane. One that lasts ends with the log. */
export type Bar = readonly [from: Micros, to: Micros, tone: Tone, text: string];

/** The members of an etcd cluster from a moment on. */
export type MemberCount = readonly [at: Micros, alive: number, needed: number, voters: number];

/** A row of the picture. */
export interface Lane {
  /** "" if it continues the lane above. */
  readonly name: string;
  readonly group: "cluster" | "work" | "host" | "unit";
  readonly bars: readonly Bar[];
  /** The OS versions of a host, as indexes of `Incident.versions`. */
  readonly versions?: readonly (readonly [from: Micros, to: Micros, version: number])[];
  readonly members?: readonly MemberCount[];
  /** Whether it is folded at first, because nothing in it belongs to a problem. */
  readonly isPlain: boolean;
}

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

export type Range = readonly [from: Micros, to: Micros];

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
