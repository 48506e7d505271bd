import type { Micros } from "../kernel/index.js";
import type { Fields } from "./fields.js";

/** Beside the log of a failure. */
export const TRACE_FILE = "trace.jsonl";

export const TRACE_KINDS = [
  "message",
  "file",
  "power-loss",
  "printed",
  "event",
  "probe",
  "connection",
  "stall",
] as const;

/** Where a host's disk has the followed value. */
export type Holding = "gone" | "written" | "durable";

/** Something that a program did, as a tap on a repeated run has seen it. No log has these. A trace is a list of them, in order. */
export interface TraceNote {
  readonly id: number;
  readonly at: Micros;
  readonly host: string;
  /** An `event` is a fault, or the start or end of a host or process. A `connection` is one that has failed. A `stall` is that of a native thread. */
  readonly kind: (typeof TRACE_KINDS)[number];
  /** The beginning of a message, a call such as `rename new to log`, or a line. Of a power loss: what was not synced. Of a connection: how it failed. */
  readonly text: string;
  /** The note that has led to it, within a process or by a message. Absent after a timer. */
  readonly cause?: number;
  /** The lines of the call, the innermost first. Frequent messages have none. */
  readonly frames?: readonly string[];
  /** Of a message: its receiver, and when it arrived there. Of a connection: the host that was dialled. */
  readonly peer?: string;
  readonly arrivedAt?: Micros;
  /** Of a stall: when its thread ran on. */
  readonly until?: Micros;
  /** The message has the followed value, or is the first reply to one that has. */
  readonly value?: "carries" | "answers";
  /** Of a message that carries the value to a database: the statement that has it, and the database's answer. */
  readonly statement?: string;
  readonly answer?: string;
  /** Present if it has changed which files of its host have that value, or whether that is durable. */
  readonly holding?: Holding;
  readonly files?: readonly string[];
  /** Of an event: the number of its record, and its data with the stacks that only a tapped run has. */
  readonly record?: { readonly seq: number; readonly data: Fields };
}
