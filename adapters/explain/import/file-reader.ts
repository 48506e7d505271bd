import { type Micros, SECOND } from "../../../core/kernel/index.js";
import { TemplateTable } from "./changes/index.js";
import { Complaints, type LineRole } from "./complaints.js";
import {
  type Collected,
  Decoder,
  FileClock,
  type Guess,
  isTicket,
  type Listed,
  listedOf,
  looksLikeLog,
  type Place,
  placeOf,
  readLogger,
  type TimeOptions,
  unixStamp,
} from "./containers/index.js";
import type { Entry } from "./entry.js";
import { HostLog, reportsTrouble, type Timed } from "./host-log.js";
import type { Match, Matchers } from "./matcher.js";
import { type Finding, type Program, REPEATED, type Said } from "./program.js";
import { ANY_PROGRAM } from "./programs/any.js";
import type { Name } from "./sources/index.js";

/** The beginning of a file shows its direction, year, zone and host before the first message gets its time. */
const HEAD_MESSAGES = 2_000;

/** A file with its newest line first is turned around in parts of this many characters. */
const REVERSED_CHARACTERS = 16_000_000;

/** A file without a message, node or pod in this many lines is no log. */
const SILENT_LINES = 5_000;

/** Further hosts of a file count as one. */
const HOSTS_MAX = 1_000;
const OTHER_HOSTS = "other-hosts";

/** Receives a fact, with what was guessed for its time. */
export type Found = (finding: Finding, guess: Guess) => void;

/** What a further reading of a file needs. */
export interface FileCut {
  /** The guesses of the first reading, as all files have settled them. */
  readonly guesses: readonly Guess[];
  /** Later messages give no facts. Since 1970. */
  readonly end: Micros;
  /** Gets each message. */
  readonly take?: (timed: Timed, log: HostLog) => void;
}

/** Turns the lines of one file into facts. */
export class FileReader {
  readonly clock: FileClock;
  readonly hosts = new Map<string, HostLog>();
  /** The guesses of its clock, in the order of their use. */
  readonly guesses: Guess[] = [];
  /** Its nodes and pods. */
  readonly listed: Listed[] = [];
  /** What the path says. */
  readonly place: Place;
  /** Decided by the head of the file. */
  isLog = false;
  /** True if the head showed that it is no log. */
  isDone = false;
  #isGivenUp = false;
  #lines = 0;
  readonly #shared = { templates: 0 };
  /** The facts of the head, which count only if it is a log. */
  #early: Parameters<Found>[] | null = [];
  readonly #decoder: Decoder;
  readonly #matchers: Matchers;
  readonly #found: Found;
  #waiting: Collected[] = [];
  #waitingCharacters = 0;
  #direction: "unknown" | "forward" | "reversed" = "unknown";
  #order = 0;
  #origin = "";
  #place: Place;
  /** The last host that a line named. */
  #named = "";

  constructor(
    readonly name: Name,
    options: TimeOptions,
    matchers: Matchers,
    found: Found,
    readonly cut?: FileCut,
    /** For the templates of all files of an import. */
    readonly room = { templates: 0, mentions: 0, isFull: false },
  ) {
    this.clock = new FileClock(name.modified, options);
    this.#matchers = matchers;
    this.#found = found;
    this.place = placeOf(name.file, name.own);
    this.#place = this.place;
    this.#decoder = new Decoder(
      {
        message: (message) => this.#take(message),
        date: (stamp) => this.clock.date(stamp),
        object: (item, line) => {
          const listed = listedOf(item, name.file, line);
          // A copy does not keep the text of the whole object alive.
          if (listed !== null) this.listed.push(structuredClone(listed));
        },
      },
      isTicket(name.own),
    );
  }

  /** Takes the next line, without its end. */
  push(line: string): void {
    this.#isGivenUp = this.isDone;
    if (this.isDone) return;
    this.#decoder.push(line);
    if (++this.#lines === SILENT_LINES && this.#order === 0 && this.#waiting.length === 0)
      this.isDone = this.listed.length === 0;
  }

  pushPart(text: string): boolean {
    return this.#decoder.pushPart(text);
  }

  get isEmpty(): boolean {
    return this.#decoder.isEmpty;
  }

  /** A file that was given up early has no end to judge. */
  get lacksItems(): boolean {
    return this.#decoder.lacksItems && !this.#isGivenUp;
  }

  get lacksSystem(): boolean {
    return this.#decoder.lacksSystem;
  }

  /** What was guessed about its lines, with `FILES` for its name. */
  get assumed(): readonly string[] {
    return this.#decoder.assumed;
  }

  end(): void {
    this.#decoder.end();
    this.#release();
  }

  #take(message: Collected): void {
    if (this.isDone) return;
    if (this.#direction === "forward") {
      this.#read(message);
      return;
    }
    this.#waiting.push(message);
    this.#waitingCharacters += message.text.length + (message.fields === null ? 200 : 1_500);
    const isHead = this.#direction === "unknown" && this.#waiting.length >= HEAD_MESSAGES;
    if (isHead && !isReversed(this.#waiting)) this.#release();
    else if (isHead) this.#direction = "reversed";
    else if (this.#waitingCharacters >= REVERSED_CHARACTERS) this.#release();
  }

  #release(): void {
    if (this.isDone) return;
    const messages = this.#waiting;
    this.#waiting = [];
    this.#waitingCharacters = 0;
    if (this.#direction === "unknown")
      this.#direction = isReversed(messages) ? "reversed" : "forward";
    if (this.#direction === "reversed") messages.reverse();
    const early = this.#early;
    if (early === null) {
      for (const message of messages) this.#read(message);
      return;
    }
    const head = messages.slice(0, HEAD_MESSAGES);
    this.#learn(head);
    for (const message of head) this.#read(message);
    this.#early = null;
    const understood = [...this.hosts.values()].reduce((sum, log) => sum + log.understood, 0);
    this.isLog =
      this.cut !== undefined ||
      looksLikeLog(this.name.own, { messages: head, lines: this.#lines, understood });
    this.isDone = !this.isLog;
    if (this.isDone) return;
    for (const [finding, guess] of early) this.#found(finding, guess);
    for (const message of messages.slice(HEAD_MESSAGES)) this.#read(message);
  }

  #learn(head: readonly Collected[]): void {
    this.#named = head.find(({ host }) => isName(host))?.host ?? "";
    const times = head.map(({ stamp, text }) => [stamp, readLogger(text)?.stamp ?? null] as const);
    // The first zone of a file is that of its first lines, even if summer time begins later.
    for (const [outer, inner] of times)
      if (this.clock.offset === null) this.clock.learn(outer, inner);
    if (!this.clock.hasYear) {
      // locksmithd prints when the last check for updates was, which is at most hours before.
      const checked = head
        .map(({ text }) => /^LastCheckedTime=(\d{10}) /.exec(text)?.[1])
        .filter(Boolean)
        .at(-1);
      const stamp = unixStamp((Number(checked) + 30 * 86_400) * SECOND);
      if (stamp !== null) this.clock.date({ ...stamp, lacks: "zone" });
    }
    const [outer, inner] = times.find(([outer, inner]) => (outer ?? inner) !== null) ?? [];
    this.clock.at(outer ?? null, inner ?? null);
  }

  #read(message: Collected): void {
    if (message.origin !== this.#origin) {
      this.#origin = message.origin;
      this.#place = message.origin === "" ? this.place : placeOf(message.origin);
    }
    // Its host has the lines of etcd too, so a panic here must not reach that table.
    if (this.#place.isLocal) message.program ||= this.#place.program;
    const matcher =
      message.program === ""
        ? this.#matchers.ofContainer(this.#place.program)
        : this.#matchers.of(message.program);
    message.program ||= this.#place.program;
    const logged = matcher === null && message.stamp !== null ? null : readLogger(message.text);
    const inner = logged?.stamp ?? null;
    this.clock.learn(message.stamp, inner);
    const at = this.clock.at(message.stamp, inner);
    if (this.guesses.at(-1) !== this.clock.guess) this.guesses.push(this.clock.guess);
    const guess = this.cut?.guesses[this.guesses.length - 1] ?? this.clock.guess;
    const timed: Timed = { message, logged, at, guess, order: this.#order++ };
    const log = this.#logOf(timed);
    if (this.cut !== undefined) {
      this.cut.take?.(timed, log);
      if (guess.corrected(at) > this.cut.end) return;
    }
    if (log.previous?.message.boot !== message.boot) {
      const entry = log.entryOf(timed);
      for (const program of this.#matchers.booting) {
        this.#report(program.boots?.(entry, log.contextOf(program)) ?? null, entry, timed);
      }
    }
    const revived = log.failed.revivedBy(message, at);
    if (revived !== null) this.#report(revived, log.entryOf(timed), timed);
    const match = matcher?.match(logged?.message ?? message.text) ?? null;
    const isUnknown = match === null || (match.row.isTopic && reportsTrouble(timed, ""));
    let standing = isUnknown ? "" : this.#say(match, log, timed);
    if (logged?.level === "fatal" && standing !== "facts") {
      const entry = log.entryOf(timed);
      for (const program of matcher?.programs ?? []) {
        const said = program.dies?.(entry, log.contextOf(program)) ?? null;
        this.#report(said, entry, timed);
        if (said !== null) standing = "facts";
      }
    }
    log.add(timed, standing);
  }

  /** A host is `localhost` early in a boot, and a line without prefix belongs to the host before it. */
  #logOf(timed: Timed): HostLog {
    const { host, origin } = timed.message;
    if (host !== this.#named && isName(host)) this.#named = host;
    const isNamed = this.#named !== "" && (host !== "" || origin === "" || this.#place.isLocal);
    const own = isNamed ? this.#named : this.#place.host;
    const name = this.hosts.size < HOSTS_MAX || this.hosts.has(own) ? own : OTHER_HOSTS;
    let log = this.hosts.get(name);
    if (log === undefined) {
      log = new HostLog(
        this.name.file,
        structuredClone(name),
        isNamed ? "line" : this.#place.hostFrom,
        timed,
        new Complaints(this.#shared),
        new TemplateTable(this.room),
      );
      this.hosts.set(log.host, log);
    }
    return log;
  }

  #say({ program, row, groups }: Match, log: HostLog, timed: Timed): LineRole {
    log.understood += timed.message.lines;
    let said: Said | readonly Said[] | null = [];
    if (row.says !== undefined) {
      const entry = log.entryOf(timed);
      said = row.says(groups, entry, log.contextOf(program));
      this.#report(said, entry, timed);
    }
    if (said === null) return "effect";
    const isRoutine = Array.isArray(said) && said.length === 0 && said !== REPEATED;
    if (!log.programs.has(program.name) && program !== ANY_PROGRAM) {
      if (!isRoutine || isWrittenBy(program, timed, log.file)) log.programs.add(program.name);
    }
    return isRoutine ? "routine" : "facts";
  }

  #report(said: Said | readonly Said[] | null, entry: Entry, timed: Timed): void {
    if (said === null) return;
    for (const each of (Array.isArray(said) ? said : [said]) as readonly Said[]) {
      const { kind, data, host = entry.host, at = entry.at } = each;
      const finding = { kind, data, host, at, entry: each.entry ?? entry };
      this.hosts.get(entry.host)?.failed.note(each, at);
      if (this.#early === null) this.#found(finding, timed.guess);
      else this.#early.push([finding, timed.guess]);
    }
  }
}

/** Any text may have the words of a routine row, so the tag, the file or the logger must show the program too. */
function isWrittenBy({ name, tags }: Program, { message, logged }: Timed, file: string): boolean {
  if (tags.test(message.program)) return true;
  if (!logged?.level) return false;
  const { caller, pkg } = logged.fields?.() ?? {};
  const prefix = message.text.slice(0, Math.max(0, message.text.indexOf(logged.message)));
  if (`${file.split("/").at(-1)} ${prefix}`.includes(name)) return true;
  return (
    name === "etcd" &&
    /^(?:etcd|raft|mvcc|embed|wal|v3|(?:pkg\/)?(?:file|trace)util)/.test(String(pkg ?? caller))
  );
}

const isName = (host: string): boolean => host !== "" && !/^localhost(?:\.|$)/.test(host);

/** Whether the newest line comes first, as with `journalctl -r`. */
function isReversed(messages: readonly Collected[]): boolean {
  let balance = 0;
  let before: Micros | null = null;
  for (const [i, { stamp, origin }] of messages.entries()) {
    if (origin !== messages[i - 1]?.origin) before = null;
    if (stamp === null) continue;
    const step = stamp.clock - (before ?? stamp.clock);
    // A step of months is New Year in a file without years.
    balance += Math.sign(Math.abs(step) > 300 * 86_400 * SECOND ? -step : step);
    before = stamp.clock;
  }
  return balance < 0;
}
