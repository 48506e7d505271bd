import type { Micros } from "../../../core/kernel/index.js";
import type { Fields } from "../../../core/view/index.js";
import type { Entry } from "./entry.js";

/** What a message says, as a fact of a kind in `core/view/facts`. */
export interface Said {
  readonly kind: string;
  readonly data: Fields;
  /** Default: the host of the entry. */
  readonly host?: string;
  /** Default: the time of the entry. */
  readonly at?: Micros;
  /** The evidence. Default: the entry that matched. */
  readonly entry?: Entry;
}

/** What a row returns for a line whose facts it has just told. Unlike any other empty list, it does not make the line routine. */
export const REPEATED: readonly Said[] = [];

/** What a table knows beside the entry. */
export interface Context {
  /** Belongs to this program on this host, while one file is read. Keep it small. */
  readonly memory: Map<string, unknown>;
  /** The entry before this one on this host in this file, whatever wrote it. */
  previous(): Entry | null;
  /**
   * The last entries of any process on this host in this file, oldest first, whether a table knows them or not: of the one with this
   * `pid`, else of the latest with this `unit`, else of the latest with this tag. Without any of these, of the latest but systemd and the kernel.
   */
  lastWords(of?: {
    readonly pid?: string;
    readonly unit?: string;
    readonly program?: string;
  }): readonly Entry[];
}

/** A row in the table of a program. */
export interface Message {
  /** A text that the message contains, or a pattern. The first row that matches decides. */
  readonly match: string | RegExp;
  /** The row does not apply to a line that reports trouble, because its pattern is only a topic. */
  readonly isTopic?: true;
  /** Returns the facts of the message. A row without it marks a message as routine, and so does an empty list. */
  readonly says?: (
    groups: Readonly<Record<string, string>>,
    entry: Entry,
    context: Context,
  ) => Said | readonly Said[] | null;
}

/** The messages of one program. */
export interface Program {
  readonly name: string;
  /** The tags under which it logs. An entry without a tag is tried with every program. */
  readonly tags: RegExp;
  readonly messages: readonly Message[];
  /** Returns the facts of an entry at level fatal for which no row has any. */
  readonly dies?: (entry: Entry, context: Context) => Said | null;
  /** Returns the facts of an entry of any tag that is the first of its host in a file, or has another `boot` than the one before. */
  readonly boots?: (entry: Entry, context: Context) => Said | readonly Said[] | null;
}

/** A fact with the entry that shows it. */
export interface Finding {
  readonly kind: string;
  readonly data: Fields;
  readonly host: string;
  readonly at: Micros;
  readonly entry: Entry;
}

/**
 * All that was found in the logs of one import. The facts `log.began` and `log.ended` mark the first and the last line of each host in each
 * file. The header is made from them after the passes, so a pass that moves or renames them corrects it too.
 */
export interface Findings {
  /** In the order of their files and lines, until a pass sorts them. A stable sort by time follows the last pass. */
  readonly facts: readonly Finding[];
  /** The hosts that have a file, also an empty one, by their names before any pass. */
  readonly hosts: readonly string[];
  /** Sentences on what was inferred, such as a year or the offset of a clock. */
  readonly assumed: readonly string[];
}

/** A step that needs all files, such as naming members, aligning clocks or deriving the quorum. */
export type Pass = (findings: Findings) => Findings;
