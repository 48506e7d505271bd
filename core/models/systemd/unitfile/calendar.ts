import { SECOND } from "../../../kernel/index.js";
import { fieldsOf } from "./calendar-date.js";

/** `start`, `start..stop`, `start/repeat` or `start..stop/repeat`. */
export interface CalendarTerm {
  readonly start: number;
  /** The last value, a whole number of repetitions after `start`. Null: no end. */
  readonly stop: number | null;
  /** 0: only `start` matches. */
  readonly repeat: number;
}

/** The values of a field in ascending order. Null allows any. */
export type CalendarField = readonly CalendarTerm[] | null;

/** A calendar event of systemd.time(7). It fires whenever all fields match. */
export interface CalendarSpec {
  /** One bit for each weekday, Monday lowest. Null allows any. */
  readonly weekdays: number | null;
  readonly year: CalendarField;
  readonly month: CalendarField;
  readonly day: CalendarField;
  /** `~`: days are counted from the end of the month, where 1 is the last day. */
  readonly lastDays: boolean;
  readonly hour: CalendarField;
  readonly minute: CalendarField;
  /** Second and fraction together, in microseconds. */
  readonly microsecond: CalendarField;
  /** "" for the host's zone, "UTC", or the name of a zone. */
  readonly zone: string;
}

/** The first and last year that systemd supports. */
const YEAR_MIN = 1970;
export const YEAR_MAX = 2199;

/** The maximum number of terms in a field (CALENDARSPEC_COMPONENTS_MAX + 1). */
const TERMS_MAX = 241;

/** The largest number that the parser accepts in any field. */
const NUMBER_MAX = 0x7fff_ffff;

const SHORTHANDS: ReadonlyMap<string, string> = new Map([
  ["minutely", "*-*-* *:*:00"],
  ["hourly", "*-*-* *:00:00"],
  ["daily", "*-*-* 00:00:00"],
  ["weekly", "Mon *-*-* 00:00:00"],
  ["monthly", "*-*-01 00:00:00"],
  ["quarterly", "*-01,04,07,10-01 00:00:00"],
  ["semiannually", "*-01,07-01 00:00:00"],
  ["semi-annually", "*-01,07-01 00:00:00"],
  ["biannually", "*-01,07-01 00:00:00"],
  ["bi-annually", "*-01,07-01 00:00:00"],
  ["yearly", "*-01-01 00:00:00"],
  ["annually", "*-01-01 00:00:00"],
  ["anually", "*-01-01 00:00:00"],
]);

export const DAYS = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"] as const;
const EVERY_DAY = 127;

/** The fields of a calendar event before they are sorted and the zone is known. */
type Draft = Omit<CalendarSpec, "zone">;

/**
 * Parses the value of OnCalendar= as systemd 252 does (calendar_spec_from_string): sorts the
 * fields, completes two-digit years and cuts ranges to a whole number of repetitions.
 *
 * @returns null if it isn't a calendar event
 */
export function parseCalendar(text: string): CalendarSpec | null {
  const { rest, zone } = splitZone(text);
  if (rest === "") return null;
  const read = new CalendarReader(SHORTHANDS.get(lowerCase(rest)) ?? rest).read();
  if (read === null) return null;
  const { draft, utc } = read;
  const days = draft.weekdays;
  const spec: CalendarSpec = {
    weekdays: days === EVERY_DAY ? null : days,
    year: inOrder(draft.year?.map(wholeYears) ?? null),
    month: inOrder(draft.month),
    day: inOrder(draft.day),
    lastDays: draft.lastDays && draft.day !== null,
    hour: inOrder(draft.hour),
    minute: inOrder(draft.minute),
    microsecond: inOrder(draft.microsecond),
    zone: utc ? "UTC" : zone,
  };
  return isWithinBounds(spec) ? spec : null;
}

/** Lowercase for ASCII only, because no other letter may match a keyword. */
const lowerCase = (text: string): string =>
  text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());

/** Years of two digits are those from 1970 to 2069. */
function wholeYears({ start, stop, repeat }: CalendarTerm): CalendarTerm {
  const whole = (year: number) => (year < 70 ? year + 2_000 : year < 100 ? year + 1_900 : year);
  return { start: whole(start), stop: stop === null ? null : whole(stop), repeat };
}

/** Sorts the terms, removes duplicates and cuts ranges to whole repetitions (normalize_chain). */
function inOrder(field: CalendarField): CalendarField {
  if (field === null) return null;
  const cut = field.map(({ start, stop, repeat }): CalendarTerm => {
    const over = stop !== null && stop > start && repeat > 0 ? (stop - start) % repeat : 0;
    // A range of one value is a single value, and a repetition that doesn't fit in the range is
    // dropped.
    if (stop !== null && stop - over === start) return { start, stop: null, repeat: 0 };
    return { start, stop: stop === null ? null : stop - over, repeat };
  });
  cut.sort(compareTerms);
  return cut.filter((term, at) => {
    const before = cut[at - 1];
    return before === undefined || compareTerms(before, term) !== 0;
  });
}

const compareTerms = (left: CalendarTerm, right: CalendarTerm): number =>
  left.start - right.start || (left.stop ?? -1) - (right.stop ?? -1) || left.repeat - right.repeat;

/** Whether all fields are in range (calendar_spec_valid). */
function isWithinBounds({ year, month, day, lastDays, hour, minute, microsecond }: Draft): boolean {
  return (
    isFieldWithin(year, YEAR_MIN, YEAR_MAX) &&
    isFieldWithin(month, 1, 12) &&
    (lastDays ? areLastDays(day) : isFieldWithin(day, 1, 31)) &&
    isFieldWithin(hour, 0, 23) &&
    isFieldWithin(minute, 0, 59) &&
    isFieldWithin(microsecond, 0, 60 * SECOND - 1)
  );
}

/** Whether the values of a field are in range, and each repetition occurs at least once. */
function isFieldWithin(field: CalendarField, from: number, to: number): boolean {
  return (field ?? []).every(
    ({ start, stop, repeat }) =>
      start >= from &&
      start <= to &&
      repeat <= to - from &&
      (stop === null ? start + repeat <= to : stop <= to && start + repeat <= stop),
  );
}

/**
 * Whether days counted from the end of the month are valid. Every month has 28 of them, and systemd
 * 252 subtracts three for each further term. Without an end, repetitions run towards the end of the
 * month.
 */
function areLastDays(field: CalendarField): boolean {
  return (field ?? []).every(({ start, stop, repeat }, at) => {
    const to = 28 - 3 * at;
    if (start < 1 || start > to || repeat > to - 1) return false;
    return stop === null ? start - repeat >= 1 : stop <= to && start + repeat <= stop;
  });
}

/** Splits off a time zone at the end. */
function splitZone(text: string): { readonly rest: string; readonly zone: string } {
  const space = text.lastIndexOf(" ");
  if (space < 0) return { rest: text, zone: "" };
  const word = text.slice(space + 1);
  if (/^utc$/i.test(word)) return { rest: text.slice(0, space), zone: "UTC" };
  return isZone(word) ? { rest: text.slice(0, space), zone: word } : { rest: text, zone: "" };
}

/** Zones of the tz database without a region. Those before the others are aliases of UTC. */
const UTC_NAMES = "GMT GMT+0 GMT-0 GMT0 Greenwich UCT Universal Zulu".split(" ");
const PLACES: ReadonlySet<string> = new Set([
  ...UTC_NAMES,
  ..."CET CST6CDT Cuba EET EST EST5EDT Egypt Eire GB GB-Eire HST Hongkong Iceland Iran Israel".split(
    " ",
  ),
  ..."Jamaica Japan Kwajalein Libya MET MST MST7MDT NZ NZ-CHAT Navajo PRC PST8PDT Poland".split(
    " ",
  ),
  ..."Portugal ROC ROK Singapore Turkey W-SU WET".split(" "),
]);

const AREAS =
  /^(?:Africa|America|Antarctica|Arctic|Asia|Atlantic|Australia|Brazil|Canada|Chile|Etc|Europe|Indian|Mexico|Pacific|US)(?:\/[A-Za-z0-9_+-]+)+$/;

/** Whether a word can name a time zone. Any place in a known region is accepted. */
const isZone = (word: string): boolean => PLACES.has(word) || AREAS.test(word);

/** Whether the event is in UTC, which is also the zone of every simulated host. */
export function isUtc({ zone }: Pick<CalendarSpec, "zone">): boolean {
  const name = zone.replace(/^Etc\//, "");
  return name === "" || name === "UTC" || UTC_NAMES.includes(name);
}

const DAY_NAME =
  /(?:mon(?:day)?|tue(?:sday)?|wed(?:nesday)?|thu(?:rsday)?|fri(?:day)?|sat(?:urday)?|sun(?:day)?)(?=[-., ]|$)/iy;

/** Parses a calendar event from start to end. The zone must have been removed. */
class CalendarReader {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** `utc`: the event was a number of seconds since 1970, which is always in UTC. */
  read(): { readonly draft: Draft; readonly utc: boolean } | null {
    const weekdays = this.#weekdays();
    if (weekdays === "bad") return null;
    if (this.#next() === "@") {
      const draft = this.#timestamp(weekdays);
      return draft === null ? null : { draft, utc: true };
    }
    const date = this.#date();
    if (date === "bad") return null;
    const time = this.#time();
    if (time === "bad" || this.#at < this.#text.length) return null;
    return { draft: { weekdays, ...date, ...time }, utc: false };
  }

  #next(): string {
    return this.#text.charAt(this.#at);
  }

  #take(text: string): boolean {
    if (!this.#text.startsWith(text, this.#at)) return false;
    this.#at += text.length;
    return true;
  }

  #takeBlanks(): void {
    while (this.#next() === " ") this.#at++;
  }

  /** `Mon..Fri,Sun`. A trailing comma is allowed, an open range is not. */
  #weekdays(): number | null | "bad" {
    let bits = 0;
    let from = -1;
    for (;;) {
      DAY_NAME.lastIndex = this.#at;
      const name = DAY_NAME.exec(this.#text);
      if (name === null) return bits === 0 ? null : "bad";
      const short = lowerCase(name[0].slice(0, 3));
      const day = DAYS.findIndex((known) => lowerCase(known) === short);
      if (from > day) return "bad";
      for (let between = from < 0 ? day : from; between <= day; between++) bits |= 1 << between;
      this.#at += name[0].length;
      if (this.#take(",")) from = -1;
      else if (this.#take("..") || this.#take("-")) {
        if (from >= 0) return "bad";
        from = day;
      } else if (this.#next() === ".") return "bad";
      else from = -1;
      if (this.#next() !== "" && this.#next() !== " ") continue;
      this.#takeBlanks();
      return from < 0 ? bits : "bad";
    }
  }

  /** `@N`: seconds since 1970. */
  #timestamp(weekdays: number | null): Draft | null {
    const match = /^@[ \t\n\v\f\r]*(?:\+?0*([0-9]{1,11})|-0+)$/.exec(this.#text.slice(this.#at));
    if (match === null) return null;
    const [year, month, day, hour, minute, microsecond] = fieldsOf(Number(match[1] ?? 0) * SECOND);
    const only = (value: number): CalendarField => [{ start: value, stop: null, repeat: 0 }];
    const date = { year: only(year), month: only(month), day: only(day), lastDays: false };
    const time = { hour: only(hour), minute: only(minute), microsecond: only(microsecond) };
    return { weekdays, ...date, ...time };
  }

  /**
   * `Y-M-D` or `M-D`, with `~` before days counted from the end. Consumes nothing if a time comes
   * first.
   */
  #date(): Pick<Draft, "year" | "month" | "day" | "lastDays"> | "bad" {
    const none = { year: null, month: null, day: null, lastDays: false };
    const begun = this.#at;
    if (this.#next() === "") return none;
    const first = this.#field(1);
    if (first === "bad") return "bad";
    if (this.#next() === "" || this.#next() === ":") {
      this.#at = begun;
      return none;
    }
    const early = this.#dash();
    const second = this.#field(1);
    if (early === "bad" || second === "bad") return "bad";
    if (this.#endsDate()) return { year: null, month: first, day: second, lastDays: early };
    const late = this.#dash();
    const third = this.#field(1);
    if (early || late === "bad" || third === "bad" || !this.#endsDate()) return "bad";
    return { year: first, month: second, day: third, lastDays: late };
  }

  /** Whether the separator was `~`. */
  #dash(): boolean | "bad" {
    if (this.#take("~")) return true;
    return this.#take("-") ? false : "bad";
  }

  #endsDate(): boolean {
    if (this.#next() !== "" && this.#next() !== " ") return false;
    this.#takeBlanks();
    return true;
  }

  /** `H:M` or `H:M:S`; midnight if there is none. */
  #time(): Pick<Draft, "hour" | "minute" | "microsecond"> | "bad" {
    const zero: CalendarField = [{ start: 0, stop: null, repeat: 0 }];
    if (this.#next() === "") return { hour: zero, minute: zero, microsecond: zero };
    const hour = this.#field(1);
    if (hour === "bad" || !this.#take(":")) return "bad";
    const minute = this.#field(1);
    if (minute === "bad") return "bad";
    if (this.#next() === "") return { hour, minute, microsecond: zero };
    if (!this.#take(":")) return "bad";
    const microsecond = this.#field(SECOND);
    return microsecond === "bad" ? "bad" : { hour, minute, microsecond };
  }

  /** @param unit - 1, or the microseconds of a second if fractions are allowed */
  #field(unit: number): CalendarField | "bad" {
    if (this.#take("*")) return unit === 1 ? null : [{ start: 0, stop: null, repeat: unit }];
    const terms: CalendarTerm[] = [];
    do {
      const term = terms.length < TERMS_MAX ? this.#term(unit) : null;
      if (term === null) return "bad";
      terms.push(term);
    } while (this.#take(","));
    return terms;
  }

  #term(unit: number): CalendarTerm | null {
    const start = this.#number(unit);
    if (start === null) return null;
    const stop = this.#take("..") ? this.#number(unit) : undefined;
    if (stop === null) return null;
    if (!this.#take("/")) {
      // A range of less than a second is refused unless it has a repetition.
      if (unit > 1 && stop !== undefined && start + unit > stop) return null;
      return this.#ended({ start, stop: stop ?? null, repeat: stop === undefined ? 0 : unit });
    }
    const repeat = this.#number(unit);
    return repeat === null || repeat === 0
      ? null
      : this.#ended({ start, stop: stop ?? null, repeat });
  }

  #ended(term: CalendarTerm): CalendarTerm | null {
    return /^[ ,:~-]?$/.test(this.#next()) ? term : null;
  }

  /** A number in units of the field. Fractions have six digits, rounded. */
  #number(unit: number): number | null {
    const pattern = unit === 1 ? /[0-9]+/y : /([0-9]+)(?:\.([0-9]+))?/y;
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match === null) return null;
    this.#at = pattern.lastIndex;
    const [text, whole, fraction = ""] = match;
    const rounded = fraction.charAt(6) >= "5" ? 1 : 0;
    const part = Number(fraction.slice(0, 6).padEnd(6, "0")) + rounded;
    const value = unit === 1 ? Number(text) : Number(whole) * unit + part;
    return value > NUMBER_MAX ? null : value;
  }
}
