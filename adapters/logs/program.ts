import type { Micros } from "../../core/kernel/index.js";
import type { Fields } from "../../core/view/index.js";
import type { Entry } from "./entry.js";

/** What a message says, as a fact of a kind in `core/view/facts`. */
export interface Said {
  readonly kind: string;
  readonly data: Fields;
  /** Default: the host of the entry. */
  readonly host?: string;
  /** Default: the time of the entry. */
  readonly at?: Micros;
}

/** A row in the table of a program. */
export interface Message {
  /** A text that the message contains, or a pattern. The first row that matches decides. */
  readonly match: string | RegExp;
  /** Returns the facts of the message. A row without it marks a message as understood and routine. */
  readonly says?: (
    groups: Readonly<Record<string, string>>,
    entry: Entry,
  ) => Said | readonly Said[] | null;
}

/** The messages of one program. */
export interface Program {
  readonly name: string;
  /** The tags under which it logs. An entry without a tag is tried with every program. */
  readonly tags: RegExp;
  readonly messages: readonly Message[];
}

/** A fact with the entry that shows it. */
export interface Finding {
  readonly kind: string;
  readonly data: Fields;
  readonly host: string;
  readonly at: Micros;
  readonly entry: Entry;
}

/** All that was found in the logs of one import. */
export interface Findings {
  /** In the order of their files and lines, until the clocks are aligned; then in order of time. */
  readonly facts: readonly Finding[];
  /** Sentences on what was inferred, such as a year or the offset of a clock. */
  readonly assumed: readonly string[];
}

/** A step that needs all files, such as naming members, aligning clocks or deriving the quorum. */
export type Pass = (findings: Findings) => Findings;
