import { HOUR, MINUTE, type Micros } from "../../../core/kernel/index.js";
import { groupBy } from "../../../core/view/index.js";
import { rememberedTemplate } from "./complaints.js";
import { type HostLog, hasTime, isStack, reportsTrouble, type Timed } from "./host-log.js";
import { quoted, withError } from "./programs/said.js";
import type { UnusualLine } from "./records.js";
import { withoutSecrets } from "./secrets.js";
import { copied } from "./series.js";

const WINDOW = 5 * MINUTE;
const ROWS_MAX = 5;

/** The window has room of its own, so that the hours before it cannot displace its lines. */
const TEMPLATES_MAX = { outside: 50_000, inside: 10_000 };

/** The rest of a message is mostly its arguments. */
const TEMPLATE_LENGTH = 70;

/** How much a line counts. A program writes a fatal one only once. */
const WEIGHTS = { plain: 1, trouble: 3, fatal: 9 };

/** The lines of one template. */
interface Tally {
  inside: number;
  outside: number;
  first: Micros;
  last: Micros;
}

/** The first line of a template in the window. */
interface Example {
  readonly quote: Omit<UnusualLine, "count" | "total">;
  readonly tally: Tally;
  readonly weight: number;
  readonly logBegan: Micros;
}

/** Finds the lines of any level that are written in the five minutes up to a time, and seldom otherwise. */
export class UnusualLines {
  /** Whether there were too many templates to count all. */
  isPartial = false;
  readonly #tallies = new Map<string, Tally>();
  readonly #examples = new Map<string, Example>();

  /** @param end - since 1970 */
  constructor(readonly end: Micros) {}

  /** Counts a message whose guess is settled. */
  add(timed: Timed, log: HostLog): void {
    if (!hasTime(timed) || isStack(timed)) return;
    const at = timed.guess.corrected(timed.at);
    const entry = log.entryOf(timed);
    const message = withError(entry);
    const template = rememberedTemplate("", message.slice(0, 400)).replace(/\s+/g, " ");
    const key = `${entry.program} ${entry.level} ${template.slice(0, TEMPLATE_LENGTH)}`;
    const part = at > this.end || at < this.end - WINDOW ? "outside" : "inside";
    const tally = this.#tallies.get(key) ?? this.#begin(key, at, part === "inside");
    if (tally === null) return;
    tally[part]++;
    tally.first = Math.min(tally.first, at);
    tally.last = Math.max(tally.last, at);
    if (part !== "inside" || at >= (this.#examples.get(key)?.quote.at ?? Infinity)) return;
    const { host, program, file, line } = entry;
    const text = withoutSecrets(quoted(message));
    this.#examples.set(copied(key), {
      quote: structuredClone({ at, host, program, file, line, text }),
      tally,
      weight:
        WEIGHTS[
          entry.level === "fatal" ? "fatal" : reportsTrouble(timed, "") ? "trouble" : "plain"
        ],
      logBegan: log.first.guess.corrected(log.first.at),
    });
  }

  #begin(key: string, at: Micros, isInside: boolean): Tally | null {
    const isFull = isInside
      ? this.#examples.size >= TEMPLATES_MAX.inside
      : this.#tallies.size >= TEMPLATES_MAX.outside;
    this.isPartial ||= isFull;
    if (isFull) return null;
    const tally = { inside: 0, outside: 0, first: at, last: at };
    this.#tallies.set(copied(key), tally);
    return tally;
  }

  /** The most unusual first. Times are since 1970, and hosts are as their files name them. */
  rows(): UnusualLine[] {
    const sorted = [...this.#examples.values()]
      .filter((example) => isNew(example) || !isSteady(example.tally))
      .sort((a, b) => scoreOf(b) - scoreOf(a) || a.quote.at - b.quote.at);
    // Each program gets a row before any gets two, so that a noisy one cannot fill the list.
    const best = [...groupBy(sorted, ({ quote }) => quote.program).values()].map(([one]) => one);
    return [...new Set([...best, ...sorted])]
      .slice(0, ROWS_MAX)
      .map(({ quote, tally }) => ({ ...quote, count: tally.inside, total: totalOf(tally) }));
  }
}

const totalOf = ({ inside, outside }: Tally): number => inside + outside;

/** A line that has just begun, in a log that ran without it, is unusual however long it goes on afterwards. */
const isNew = ({ logBegan, quote, tally }: Example): boolean =>
  quote.at - tally.first < WINDOW && tally.first - logBegan > WINDOW;

/** Whether the window has at most twice the rate of the time around it. */
function isSteady({ inside, outside, first, last }: Tally): boolean {
  const around = last - first - WINDOW;
  return around > WINDOW && inside / WINDOW <= (2 * outside) / around;
}

function scoreOf(example: Example): number {
  const { tally, weight } = example;
  // At most an average hour counts, or else a log of weeks would make every line usual.
  const usual = tally.outside / Math.max(1, (tally.last - tally.first) / HOUR);
  const share = isNew(example) ? 1 : tally.inside / (tally.inside + usual);
  return weight * Math.log2(1 + tally.inside) * share;
}
