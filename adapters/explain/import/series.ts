import type { Micros } from "../../../core/kernel/index.js";
import { type Fields, textOf } from "../../../core/view/index.js";
import type { Guess } from "./containers/index.js";
import type { Entry } from "./entry.js";
import type { Finding } from "./program.js";
import { mapTexts } from "./secrets.js";

/** With more facts than this, the longest series are thinned. */
const FACTS_MAX = 20_000;

/** With more series than this in one file, numbers in names no longer tell series apart; with twice as many, only kinds do. */
const SERIES_MAX = 2_000;

/** A fact as it is read. */
export interface Kept {
  finding: Finding;
  readonly guess: Guess;
  readonly order: number;
  /** How many facts like it were dropped behind it. */
  repeats: number;
  /** How long its series was quiet before it. */
  readonly pause: Micros;
  isCopied: boolean;
}

/** A fact that is in no series, and whose entry is copied. */
export function keptOf(finding: Finding, guess: Guess): Kept {
  return { finding, guess, order: 0, repeats: 0, pause: 0, isCopied: true };
}

/** Facts of one file that differ only in their times, numbers and long texts. */
interface Series {
  facts: Kept[];
  /** A fact is dropped if its neighbours on both sides are at most this far away. Negative until the series is thinned. */
  gap: Micros;
  readonly subject: Subject;
}

/** The series about one unit of a host, or about the host itself. */
interface Subject {
  readonly series: Series[];
  /** The order of the latest fact of a series that was not thinned. */
  lastRare: number;
}

/**
 * Keeps the facts of an import in bounded memory. A log of any size has few kinds of facts, some of them very often. Of these, only the
 * first and the last of each burst are kept. Rare facts, which explain an incident, are never dropped. Neither are the facts next
 * to them, because the next run of a job shows how long its one failure lasted.
 */
export class FactStore {
  /** How many facts were dropped. */
  dropped = 0;
  readonly #all: Series[] = [];
  #open = new Map<string, Series>();
  #subjects = new Map<string, Subject>();
  #size = 0;
  #max: number;
  #order = 0;

  constructor(max = FACTS_MAX) {
    this.#max = max;
  }

  add(finding: Finding, guess: Guess): void {
    const series = this.#seriesOf(finding);
    const { facts, gap, subject } = series;
    const before = facts.at(-2);
    const last = facts.at(-1);
    const pause =
      last === undefined ? Number.MAX_VALUE : Math.abs(finding.at - last.finding.at) || 0;
    const kept = { finding, guess, order: this.#order++, repeats: 0, pause, isCopied: false };
    if (gap < 0) subject.lastRare = kept.order;
    const isCalm = before !== undefined && subject.lastRare <= before.order;
    if (isCalm && last !== undefined && last.pause <= gap && pause <= gap) {
      this.#drop(last, before);
      facts[facts.length - 1] = kept;
    } else {
      if (last !== undefined) copy(last);
      facts.push(kept);
    }
    if (++this.#size > this.#max) this.#thin();
    if (this.#order % 10_000 === 0) this.#copyLast();
  }

  /** Ends the series of a file. */
  endFile(): void {
    this.#copyLast();
    this.#open = new Map();
    this.#subjects = new Map();
  }

  /** All facts in the order in which they were added. */
  facts(): Kept[] {
    return this.#all.flatMap(({ facts }) => facts).sort((a, b) => a.order - b.order);
  }

  #seriesOf({ host, kind, data }: Finding): Series {
    let key = `${host} ${kind}`;
    let details = "";
    for (const name in data) {
      const value = data[name];
      if (typeof value === "boolean" || (typeof value === "string" && value.length <= 80))
        details += ` ${value}`;
    }
    const known = this.#open.get(key + details);
    if (known !== undefined) return known;
    const { size } = this.#open;
    if (size < SERIES_MAX) key += details;
    else if (size < 2 * SERIES_MAX) key += details.replace(/[0-9a-f]*\d[0-9a-z]*/g, "0");
    let series = this.#open.get(key);
    if (series === undefined) {
      const about = copied(`${host} ${textOf(data, "unit")}`);
      const subject = this.#subjects.getOrInsert(about, { series: [], lastRare: -1 });
      series = { facts: [], gap: -1, subject };
      subject.series.push(series);
      this.#open.set(copied(key), series);
      this.#all.push(series);
    }
    return series;
  }

  #drop(fact: Kept, into: Kept): void {
    into.repeats += fact.repeats + 1;
    this.dropped++;
    this.#size--;
  }

  #thin(): void {
    const long = this.#all.filter(({ facts }) => facts.length > 4);
    while (this.#size > 0.75 * this.#max && long.length > 0) {
      long.sort((a, b) => a.facts.length - b.facts.length);
      // Many series of the same length are halved together, so that sorting stays rare.
      const half = (long.at(-1)?.facts.length ?? 0) / 2;
      const longest = long.filter(({ facts }) => facts.length > half);
      for (const series of longest) series.gap = Math.max(series.gap, 0);
      const shortened = longest.filter((series) => this.#halve(series));
      long.splice(
        -longest.length,
        longest.length,
        ...shortened.filter(({ facts }) => facts.length > 4).slice(0, 10_000),
      );
    }
    // Very many files can each have short series only.
    this.#max = Math.max(this.#max, 1.25 * this.#size);
  }

  /** Returns whether it has dropped a fact. */
  #halve(series: Series): boolean {
    const { facts, subject } = series;
    const rare = subject.series
      .flatMap((other) => (other.gap < 0 ? other.facts.map(({ order }) => order) : []))
      .sort((a, b) => a - b);
    subject.lastRare = rare.at(-1) ?? -1;
    let next = 0;
    const apart = facts.map(({ pause }, i) => {
      const [before, after] = [facts[i - 1], facts[i + 1]];
      if (before === undefined || after === undefined) return Infinity;
      while ((rare[next] ?? Infinity) < before.order) next++;
      const isNextToRare = (rare[next] ?? Infinity) < after.order;
      return isNextToRare ? Infinity : Math.max(pause, after.pause);
    });
    const inner = apart.filter(Number.isFinite).sort((a, b) => a - b);
    series.gap = Math.max(series.gap, inner[inner.length >> 1] ?? 0);
    series.facts = [];
    for (const [i, fact] of facts.entries()) {
      const before = series.facts.at(-1);
      if (before !== undefined && (apart[i] ?? 0) <= series.gap) this.#drop(fact, before);
      else series.facts.push(fact);
    }
    return series.facts.length < facts.length;
  }

  #copyLast(): void {
    for (const { facts } of this.#open.values()) {
      const last = facts.at(-1);
      if (last !== undefined) copy(last);
    }
  }
}

/** A text that was cut out of a line keeps the whole block of the file in memory, until it is copied. */
export const copied = (text: string): string => (text.length < 13 ? text : ` ${text}`.slice(1));

function copy(kept: Kept): void {
  if (kept.isCopied) return;
  const { finding } = kept;
  kept.isCopied = true;
  kept.finding = {
    ...finding,
    host: copied(finding.host),
    data: copiedFields(finding.data),
    entry: copiedEntry(finding.entry),
  };
}

/** What a kept fact has of a long message. */
const KEPT_MAX = 2_000;

export function copiedEntry(entry: Entry): Entry {
  const original = copied(entry.original.slice(0, KEPT_MAX));
  const message =
    entry.message === entry.original ? original : copied(entry.message.slice(0, KEPT_MAX));
  const { program, unit, boot, fields } = entry;
  return {
    ...entry,
    original,
    message,
    program: copied(program),
    unit: copied(unit),
    boot: copied(boot),
    fields: copiedFields(fields),
  };
}

/** The fields that the journal adds by itself say nothing about a message, but are most of it. */
const OF_JOURNAL = /^(?:_(?!MACHINE_ID)|MESSAGE$|CODE_|SYSLOG_|stacktrace$|__proto__$)/;

function copiedFields(fields: Fields): Fields {
  const copy: Record<string, unknown> = {};
  for (const name in fields) {
    if (OF_JOURNAL.test(name)) continue;
    const value = fields[name];
    copy[name] = Array.isArray(value)
      ? mapTexts(value, (text) => copied(text.slice(0, KEPT_MAX)))
      : copiedValue(value);
  }
  return copy;
}

const copiedValue = (value: unknown): unknown =>
  typeof value === "string" ? copied(value.slice(0, KEPT_MAX)) : value;
