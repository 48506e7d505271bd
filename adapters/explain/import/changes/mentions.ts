import { HOUR, type Micros, SECOND } from "../../../../core/kernel/index.js";
import type { Guess } from "../containers/index.js";
import type { Entry } from "../entry.js";
import { copied } from "../series.js";
import { namesIn, type Tone, toneOf } from "./names.js";
import { type Life, Runs } from "./runs.js";

/** A message with the prefix and the fields of its logger. */
export interface WholeLine {
  readonly original: string;
  readonly level: Entry["level"];
  readonly at: Micros;
  readonly guess: Guess;
}

/** The lines of a template that have the same names and the same tone. */
export interface Mention {
  /** The first of them, with the prefix and the fields of its logger. */
  readonly text: string;
  readonly tone: Tone;
  /** Of a plain line only the first. */
  readonly runs: Runs;
}

/** Of a template, and of a whole import. */
const MENTIONS_MAX = { each: 24, all: 20_000 };
const LENGTH_MAX = 600;

/** The lines that are read: the first of a template, some after each pause, and of one that reports trouble some in each period. */
const READ = { first: 32, later: 8, period: 2 * SECOND };

/** Notes whom the lines of one template name. That is too slow for every line, so of a frequent template it reads only a few. */
export class Mentions {
  readonly byNames = new Map<string, Mention>();
  #left = READ.first;
  #nextPeriod: Micros = Infinity;

  /** @param shared - counts for the whole import */
  constructor(readonly shared: { mentions: number }) {}

  add(line: WholeLine, isAfterPause: boolean, process: Life, quote: () => Entry): void {
    const { at } = line;
    if (isAfterPause || at >= this.#nextPeriod) {
      this.#left = Math.max(this.#left, READ.later);
      this.#nextPeriod = Infinity;
    }
    if (this.#left === 0) return;
    this.#left--;
    const text = line.original.slice(0, LENGTH_MAX);
    const tone = toneOf(text, line.level);
    if (tone === "lost" || tone === "troubled")
      this.#nextPeriod = Math.min(this.#nextPeriod, at + READ.period);
    const names = namesIn(text).map((name) => name.text);
    if (tone === "plain" && names.length === 0) return;
    const key = `${tone} ${names.join()}`;
    const known = this.byNames.get(key);
    if (known === undefined ? !this.#makeRoom(at) : tone === "plain") return;
    const mention = known ?? { text: copied(text), tone, runs: new Runs() };
    if (known === undefined) this.byNames.set(copied(key), mention);
    mention.runs.add(at, line.guess, process, quote);
  }

  /** Over days, clients would take all places, so a mention that has not come for an hour gives way. */
  #makeRoom(at: Micros): boolean {
    if (this.byNames.size < MENTIONS_MAX.each && this.shared.mentions < MENTIONS_MAX.all) {
      this.shared.mentions++;
      return true;
    }
    const old = this.byNames
      .entries()
      .find(([, { runs }]) => at - (runs.all.at(-1)?.to ?? at) > HOUR);
    return old !== undefined && this.byNames.delete(old[0]);
  }
}
