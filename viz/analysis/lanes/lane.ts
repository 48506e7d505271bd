import type { Micros } from "../../../core/kernel/index.js";

/** How a bar looks, and what it means. */
export type Tone =
  | "leader"
  | "member"
  | "candidate"
  | "stopped"
  | "up"
  | "unknown"
  | "down"
  | "rebooting"
  | "removed"
  | "bad"
  | "warn"
  | "fault"
  | "action"
  | "lock"
  | "active"
  | "served"
  | "failed"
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
  /** The OS versions of a host, as indexes of `Lanes.versions`. */
  readonly versions?: readonly (readonly [from: Micros, to: Micros, version: number])[];
  readonly members?: readonly MemberCount[];
  /** Whether it is folded at first, because nothing in it belongs to a problem. */
  readonly isPlain: boolean;
}

export type Range = readonly [from: Micros, to: Micros];
