import { DAY, MINUTE, type Micros, SECOND } from "../../../../core/kernel/index.js";
import { inYear, nearestYear, type Stamp, yearOf } from "./stamp.js";

/** All zones differ by multiples of this. */
const QUARTER = 15 * MINUTE;

/** A collector is at most this late. A larger difference between the two times of a line means that one of them is wrong. */
const LATE_MAX = 5 * MINUTE;

/** Logs go forward, so a gap of ten months is likelier than a step back by two. */
const FORWARD = 120 * DAY;

/** What the user says about files that lack it. */
export interface TimeOptions {
  /** Of the first line. */
  readonly year?: number;
  /** A time since 1970 that the user asks about. It shows the year better than the date of a file, which may be a later copy. */
  readonly asked?: Micros;
  /** How far the zone is ahead of UTC. */
  readonly offset?: Micros;
}

/** What was guessed for the times of a part of a file. It is corrected when the file, or another one, shows more. */
export class Guess {
  /** The most that one of its times lacked. `time`: no line had one. */
  lacks: Stamp["lacks"] | "time" = "nothing";
  /** Whether the zone was guessed too. */
  isZoneOpen = false;
  years = 0;
  shift: Micros = 0;

  corrected(at: Micros): Micros {
    return (this.years === 0 ? at : inYear(at, yearOf(at) + this.years)) + this.shift;
  }
}

/** Gives a full time to each message of a file, from the time of its collector, that of its logger, and the lines around it. */
export class FileClock {
  guess = new Guess();
  /** How far the zone of times without one is ahead of UTC, if the file shows it. */
  offset: Micros | null = null;
  /** The zone in which the file is written. */
  shown: Micros = 0;
  /** Whether the file shows the year. */
  hasYear = false;
  #lackedZone = false;
  readonly #options: TimeOptions;
  /** The first line is not later than this. */
  #latest: Micros;
  /** The last time without a year, as it is written, and what gives it its year. */
  #written: Micros | null = null;
  #toYear: Micros = 0;
  #last: Micros | null = null;
  #bootAt: Micros | null = null;
  #sinceBoot: Micros = 0;
  /** Whether the logger's zone is the only hint at that of the collector. */
  #loggerOffset: Micros | null = null;

  /** @param modified - when the file was last written */
  constructor(modified: Micros, options: TimeOptions) {
    this.#latest = modified;
    this.#options = options;
  }

  /** Learns from a date that is not before the first line, such as the end in the header of journalctl. */
  date({ clock, lacks, offset }: Stamp): void {
    if (this.#written !== null) return;
    this.#latest = clock + offset;
    this.hasYear = true;
    if (lacks === "nothing") this.offset = offset;
  }

  /** Learns the year and the zone of a collector's time from the logger's time on the same line. */
  learn(outer: Stamp | null, inner: Stamp | null): void {
    if (outer === null || inner === null || outer.lacks === "nothing") return;
    if (outer.lacks === "date" || outer.lacks === "present" || inner.lacks === "year") return;
    const isKnown = this.hasYear && this.#written !== null && this.offset !== null;
    if (
      isKnown &&
      Math.abs(outer.clock + this.#toYear - (this.offset ?? 0) - inner.clock) < LATE_MAX
    )
      return;
    const local =
      outer.lacks === "year"
        ? inYear(outer.clock, nearestYear(outer.clock, inner.clock))
        : outer.clock;
    const offset = Math.round((local - inner.clock) / QUARTER) * QUARTER + 0;
    if (Math.abs(offset) > 14 * 60 * MINUTE || Math.abs(local - inner.clock - offset) > LATE_MAX)
      return;
    const before = this.#zone;
    const isFirstZone = this.offset === null && inner.lacks === "nothing";
    if (inner.lacks === "nothing") this.offset = offset;
    else this.#loggerOffset ??= offset;
    if (this.guess.isZoneOpen) this.guess.shift += before - this.#zone;
    if (outer.lacks === "year" && !this.hasYear) {
      if (this.#written !== null)
        this.guess.years = yearOf(local) - yearOf(this.#withYear(outer.clock));
      this.#latest = local;
      this.hasYear = true;
      if (this.guess.lacks === "year") this.guess.lacks = "zone";
    }
    if (outer.lacks === "year" && this.#written !== null) this.#setYear(outer.clock, yearOf(local));
    if (isFirstZone) this.guess.isZoneOpen = false;
    if (isFirstZone || this.guess.years !== 0 || this.guess.shift !== 0) this.guess = new Guess();
  }

  /** The time of the next message. The logger's time is preferred, because a collector is late just when the host has trouble. */
  at(outer: Stamp | null, inner: Stamp | null): Micros {
    const stamp =
      outer === null || (outer.lacks === "date" && inner !== null && this.#bootAt === null)
        ? inner
        : outer;
    if (stamp === null) {
      if (this.#last === null) this.guess.lacks = "time";
      this.#last ??= this.#latest;
      return this.#last;
    }
    let at = this.#resolve(stamp);
    let { isCoarse } = stamp;
    if (
      inner !== null &&
      inner !== stamp &&
      stamp.lacks !== "date" &&
      (isCoarse || !inner.isCoarse)
    ) {
      const late = at - inner.clock - Math.round((at - inner.clock) / QUARTER) * QUARTER;
      if (inner.lacks === "nothing" && !this.guess.isZoneOpen) at = inner.clock;
      else if (Math.abs(late) < LATE_MAX) at -= late;
      isCoarse = inner.isCoarse;
    }
    // A whole second must not move a line before those that precede it in the same second.
    if (isCoarse && this.#last !== null && this.#last > at && this.#last < at + SECOND)
      at = this.#last;
    this.#last = at;
    return at;
  }

  get #zone(): Micros {
    return this.offset ?? this.#options.offset ?? this.#loggerOffset ?? 0;
  }

  #resolve(stamp: Stamp): Micros {
    const { clock, lacks } = stamp;
    const { guess } = this;
    if (guess.lacks === "time") this.guess = new Guess();
    if (lacks === "date") return this.#afterBoot(clock);
    if (lacks === "present") {
      if (this.#last === null) this.guess.lacks = "present";
      return this.#latest + clock;
    }
    if (lacks === "nothing") {
      this.shown = stamp.offset;
      // Lines of several loggers in one file share its zone and year.
      if (this.#written === null && !this.#lackedZone) this.date(stamp);
      else if (guess.lacks === "year") this.#learnYear(clock);
      return clock;
    }
    this.#lackedZone = true;
    this.shown = this.#zone;
    if (this.offset === null && this.#options.offset === undefined) this.guess.isZoneOpen = true;
    if (lacks === "zone") {
      if (this.guess.lacks === "nothing") this.guess.lacks = "zone";
      if (this.#written === null) this.date(stamp);
      return clock - this.#zone;
    }
    if (!this.hasYear && this.#options.year === undefined) this.guess.lacks = "year";
    return this.#withYear(clock) - this.#zone;
  }

  /** A kubelet writes a line without a year before it turns to JSON. The correction of that year must not move the full times. */
  #learnYear(full: Micros): void {
    const [last, written] = [this.#last, this.#written];
    if (last === null || written === null) return;
    const year = nearestYear(last, full);
    const years = year - yearOf(last);
    if (years === 0 || Math.abs(inYear(last, year) - full) > DAY) return;
    this.guess.years = years;
    this.guess.lacks = "zone";
    this.guess = new Guess();
    this.hasYear = true;
    this.#setYear(written, yearOf(written + this.#toYear) + years);
  }

  #withYear(clock: Micros): Micros {
    const written = this.#written;
    if (written === null) {
      const year = yearOf(this.#latest + DAY);
      const latest = inYear(clock, year) > this.#latest + 2 * DAY ? year - 1 : year;
      const { asked, year: given } = this.#options;
      const guessed = asked === undefined ? latest : nearestYear(clock, asked - FORWARD);
      this.#setYear(clock, this.hasYear ? latest : (given ?? guessed));
    } else if (Math.floor(clock / DAY) !== Math.floor(written / DAY)) {
      this.#setYear(clock, nearestYear(clock, written + this.#toYear + FORWARD));
    }
    return clock + this.#toYear;
  }

  #setYear(clock: Micros, year: number): void {
    this.#written = clock;
    this.#toYear = inYear(clock, Math.min(year, 2199)) - clock;
  }

  /** A later boot is placed right after the line before it. */
  #afterBoot(sinceBoot: Micros): Micros {
    if (this.#last === null) this.guess.lacks = "date";
    if (this.#bootAt === null) this.#bootAt = (this.#last ?? this.#latest) - sinceBoot;
    else if (sinceBoot < this.#sinceBoot - 10 * SECOND) this.#bootAt = this.#last ?? this.#latest;
    this.#sinceBoot = sinceBoot;
    return this.#bootAt + sinceBoot;
  }
}
