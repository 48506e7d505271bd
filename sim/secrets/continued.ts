/** Finds a secret whose name is on an earlier line. A journal makes an entry of each line of a printed object. */
import { awaitsValue } from "./fields.js";
import { findSecrets } from "./mask.js";
import { NAME_HINT } from "./names.js";
import type { Span } from "./span.js";
import { KEY_BEGINS } from "./tokens.js";

/** A value follows its name within so many characters. */
const TAIL_MAX = 300;
const WRITERS_MAX = 100;

/** A line can await a value only if it ends in one of these. Checking that costs almost nothing. */
const LAST_SIGNS = ":=>([{,|-+'";

/** The line of a key. PEM has 64 characters in each, and OpenSSH 70. */
const BASE64 = /^\s*[A-Za-z\d+/=]+$/;

/** Takes the lines of one file in order. */
export class ContinuedSecrets {
  /** By writer, the end of its last lines if they await a value. */
  readonly #tails = new Map<string, string>();
  /** The bracket in which the last line ends, if any. The name of a pair may follow. */
  #opening = "";

  /** The secrets of a line that continues earlier ones. @param writer - differs between processes, whose lines may alternate */
  find(line: string, writer: string): Span[] {
    const tail = this.#tails.size === 0 ? undefined : this.#tails.get(writer);
    const opening = this.#opening;
    const last = line.charAt(line.length - 1);
    const isOpen = last !== "" && LAST_SIGNS.includes(last);
    this.#opening = last === "(" || last === "[" ? last : "";
    if (tail === undefined && !isOpen) return [];
    if (tail !== undefined && KEY_BEGINS.test(tail) && BASE64.test(line)) return [[0, line.length]];
    this.#tails.delete(writer);
    const before = `${tail ?? opening}\n`;
    const text = before + line;
    if (isOpen) this.#remember(text.slice(-TAIL_MAX), writer);
    if (tail === undefined) return [];
    return findSecrets(text)
      .filter(([from]) => from >= before.length)
      .map(([from, to]) => [from - before.length, to - before.length]);
  }

  #remember(tail: string, writer: string): void {
    if (!NAME_HINT.test(tail)) return;
    const beginsKey = KEY_BEGINS.test(tail.slice(-50));
    if (!beginsKey && !awaitsValue(tail)) return;
    if (this.#tails.size >= WRITERS_MAX) this.#tails.clear();
    this.#tails.set(writer, tail);
  }
}
