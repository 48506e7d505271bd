import { createHash, type Hash, hashHex, hashText } from "./hash.js";
import { parseJson } from "./json.js";
import type { Micros } from "./units.js";
import { isJudgement, type LoggedJudgement } from "./verdict.js";

/**
 * The newest log format, which this version writes. It also reads all older ones.
 *
 * A log is a text file of JSON lines, described in docs/reference/log-format.md. Each line has a checksum over
 * itself and the checksum of the line before, so that a changed, dropped, repeated or moved line is
 * noticed.
 *
 *     {"orrery":2,"kind":"run",…,"sum":"…"}            the header
 *     {"seq":17,"at":1500000,"host":"a1",…,"sum":"…"}  a record; seq and at never decrease
 *     {"seq":99,…,"type":"end",…,"sum":"…"}            the end record of a complete log
 *
 * Lines are ASCII (anything else is \u-escaped), so a byte is a character. Only whole lines are
 * appended, so a crash leaves a readable file whose last line may be cut.
 */
export const LOG_VERSION = 2;

/**
 * A `run` stores facts, checkpoints and hashes; its scenario and seed reproduce the stimuli. A `recording` of real hosts
 * stores every stimulus.
 */
export type LogKind = "run" | "recording";

/** The first line of a log. */
export interface LogHeader {
  /** Format version. Writers write `LOG_VERSION`, whatever is given here. */
  readonly orrery: 1 | typeof LOG_VERSION;
  readonly kind: LogKind;
  /** What is needed to execute the log again: the scenario, seed and faults, or the machines and their configuration. */
  readonly origin: Readonly<Record<string, unknown>>;
}

/** The program that began a log. */
export interface LogCreator {
  /** Package version, such as `0.1.0`. */
  readonly version: string;
  /** Fingerprint of the machines and the simulator: equal builds give equal runs. */
  readonly build: string;
}

/** What a record is about: an input of a machine, what it reported, what it asked for; or a mark of the log itself. */
export type RecordType = "stimulus" | "fact" | "effect" | "checkpoint" | "end";

/**
 * An event that led to a record and is not stored itself: its `seq`, true time in µs, host, and what it
 * was, such as `packet MsgApp` or `timer fleet/agent`.
 */
export type LogCause = readonly [seq: number, at: Micros, host: string, what: string];

/** One record of a log. */
export interface LogRecord {
  /** Number of the event. Every stimulus, fact and effect of the run has one, stored or not. */
  readonly seq: number;
  /** True time since the start of the log. */
  readonly at: Micros;
  /** Name of the host or service it happened on; "" for the cluster. */
  readonly host: string;
  readonly type: RecordType;
  /** Dotted name, such as `raft.became-leader`. */
  readonly kind: string;
  /** JSON data, whose shape depends on `kind`. */
  readonly data: unknown;
  /** `seq` of the event that caused this one; null if it came from outside. */
  readonly cause: number | null;
  /**
   * The chain of causes, direct cause first, as far as no earlier record stores it. A number in the last
   * place is the `seq` of the event at which an earlier record continues the chain.
   */
  readonly causes?: readonly (LogCause | number)[];
  /** Of the end record of a run that was judged. It depends on properties and options that the log lacks, so it is no part of the log hash. */
  readonly judgement?: LoggedJudgement;
}

const extraField = (name: string, value: unknown): string =>
  value === undefined ? "" : ascii(`,"${name}":${JSON.stringify(value)}`);

/** Encodes one log, line by line, in order. */
export class LogEncoder {
  #sum = "";

  /** The header line with its newline. It comes first. */
  header(header: LogHeader, createdBy?: LogCreator): string {
    if (this.#sum !== "") throw new Error("the header is the first line of a log");
    const { kind, origin } = header;
    const rest = ascii(JSON.stringify({ kind, origin })).slice(1);
    const extra = extraField("createdBy", createdBy);
    const line = this.#seal(`${HEADER_START}${rest}`, extra);
    return line.replace(HEADER_START, `{"orrery":${LOG_VERSION},`);
  }

  /** The line of one record with its newline. @throws RangeError if a number is not a count */
  record(record: LogRecord): string {
    if (this.#sum === "") throw new Error("a log begins with its header");
    const { seq, at, host, type, kind, data, cause, causes, judgement } = record;
    if (!isCount(seq) || !isCount(at) || !(cause === null || isCount(cause))) {
      throw new RangeError(`not a record: seq ${seq}, at ${at}, cause ${cause}`);
    }
    // A fixed order of keys, so that a reader finds seq and at without parsing.
    const head = `{"seq":${seq},"at":${at},"host":${JSON.stringify(host)},"type":"${type}"`;
    const tail = `"data":${JSON.stringify(data) ?? "null"},"cause":${cause}}`;
    const extra = extraField("causes", causes) + extraField("judgement", judgement);
    return this.#seal(ascii(`${head},"kind":${JSON.stringify(kind)},${tail}`), extra);
  }

  /** Continues a log whose last line has the checksum `sum`. */
  static after(sum: string): LogEncoder {
    const encoder = new LogEncoder();
    encoder.#sum = sum;
    return encoder;
  }

  /** The checksum of the last line, which depends on all lines before it: the log hash. */
  get sum(): string {
    return this.#sum;
  }

  /** @param extra - fields that the log hash leaves out, each with its comma */
  #seal(json: string, extra: string): string {
    const body = json.slice(0, -1);
    this.#sum = chain(this.#sum, body);
    const sealed = `${body},"sum":"${this.#sum}"`;
    if (extra === "") return `${sealed}}\n`;
    return `${sealed}${extra},"check":"${chain(this.#sum, extra)}"}\n`;
  }
}

/** How a header begins for its checksum: as in format 1, so that a run has the same log hash in both. */
const HEADER_START = '{"orrery":1,';

const SUM = /^,"sum":"([0-9a-f]{16})"$/;
const SUM_LENGTH = ',"sum":"0123456789abcdef"'.length;
const CHECK = /^,"check":"([0-9a-f]{16})"\}$/;
const CHECK_LENGTH = ',"check":"0123456789abcdef"}'.length;

/** The parts of a line: up to its checksum, the checksum, and the fields behind it with their own. */
interface SealedLine {
  readonly body: string;
  readonly sum: string;
  readonly extra: string;
  readonly check: string;
}

function partsOf(line: string): SealedLine | null {
  const check = CHECK.exec(line.slice(-CHECK_LENGTH))?.[1];
  const end = check === undefined ? line.length - 1 : line.lastIndexOf(',"sum":"') + SUM_LENGTH;
  const sum = SUM.exec(line.slice(Math.max(0, end - SUM_LENGTH), end))?.[1];
  if (sum === undefined || !line.endsWith("}")) return null;
  const extra = check === undefined ? "" : line.slice(end, -CHECK_LENGTH);
  return { body: line.slice(0, end - SUM_LENGTH), sum, extra, check: check ?? "" };
}

/** The checksum that a line claims to have, unchecked; null if it has none. */
export function sumOfLine(line: string): string | null {
  return partsOf(line)?.sum ?? null;
}

/** The result of decoding one line. */
export type DecodedLine =
  | { readonly ok: true; readonly header: LogHeader; readonly createdBy?: LogCreator }
  | { readonly ok: true; readonly record: LogRecord }
  | {
      readonly ok: false;
      /** Index of the damaged line. The header has index 0. */
      readonly record: number;
      /** `form`: the checksum is right, but the line is not a record. */
      readonly problem: "header" | "version" | "checksum" | "order" | "form";
      readonly detail: string;
    };

/** A position in a log, with what a decoder needs to continue there. */
export interface LogPlace {
  /** Lines read, with the header: the index of the next record. */
  readonly lines: number;
  /** `seq` of the last record; -1 after the header. */
  readonly seq: number;
  readonly at: Micros;
  /** The checksum of the last line. */
  readonly sum: string;
  readonly ended: boolean;
}

/** Decodes one log, line by line, in order, and checks each line. */
export class LogDecoder {
  #sum = "";
  #lines = 0;
  #seq = -1;
  #at = -1;
  #ended = false;

  /** Decodes the next line, given without its newline. */
  line(line: string): DecodedLine {
    return this.#lines === 0 ? this.#header(line) : this.#next(line);
  }

  #header(line: string): DecodedLine {
    if (!line.startsWith('{"orrery":')) return refuse(0, "header", "no Orrery log header");
    // A newer format may have other checksums, so the version is checked first.
    const version = newerVersion(line);
    if (version !== null) return refuse(0, "version", `format version ${version}`);
    const sealed = unseal("", line);
    if (sealed === null) return refuse(0, "checksum", "does not match its checksum");
    const parsed = parseJson(sealed.json);
    if (!isHeader(parsed)) return refuse(0, "form", "is not a valid header");
    this.#lines = 1;
    this.#sum = sealed.sum;
    const { kind, origin, createdBy } = parsed;
    const orrery = line.startsWith(HEADER_START) ? 1 : LOG_VERSION;
    const header: LogHeader = { orrery, kind, origin };
    return { ok: true, header, ...(createdBy === undefined ? {} : { createdBy }) };
  }

  #next(line: string): DecodedLine {
    const sealed = unseal(this.#sum, line);
    if (sealed === null) return refuse(this.#lines, "checksum", "does not match its checksum");
    const record = parseJson(sealed.json);
    if (!isRecord(record)) return refuse(this.#lines, "form", "is not a valid record");
    return this.#record(record, sealed.sum);
  }

  #record(record: LogRecord, sum: string): DecodedLine {
    const index = this.#lines;
    if (this.#ended || record.seq <= this.#seq || record.at < this.#at) {
      return refuse(index, "order", this.#ended ? "follows the end record" : "is out of order");
    }
    this.#lines++;
    this.#sum = sum;
    this.#seq = record.seq;
    this.#at = record.at;
    this.#ended = record.type === "end";
    return { ok: true, record };
  }

  /** A decoder that continues at `place`. */
  static after(place: LogPlace): LogDecoder {
    const decoder = new LogDecoder();
    decoder.#sum = place.sum;
    decoder.#lines = place.lines;
    decoder.#seq = place.seq;
    decoder.#at = place.at;
    decoder.#ended = place.ended;
    return decoder;
  }

  /** The position behind the last line read. */
  get place(): LogPlace {
    const { lines, ended, sum } = this;
    return { lines, seq: this.#seq, at: this.#at, sum, ended };
  }

  /** True once the end record has been read: the log is complete. */
  get ended(): boolean {
    return this.#ended;
  }

  /** Lines read so far, with the header. */
  get lines(): number {
    return this.#lines;
  }

  /** The checksum of the last line read. */
  get sum(): string {
    return this.#sum;
  }
}

function refuse(
  record: number,
  problem: Exclude<DecodedLine, { ok: true }>["problem"],
  detail: string,
): DecodedLine {
  return { ok: false, record, problem, detail };
}

/** The content and checksum of a line; null if a checksum is wrong. */
function unseal(previous: string, line: string): { json: string; sum: string } | null {
  const parts = partsOf(previous === "" ? line.replace(HEADER_ANY, HEADER_START) : line);
  if (parts === null) return null;
  const { body, sum, extra, check } = parts;
  if (chain(previous, body) !== sum) return null;
  if (check !== "" && chain(sum, extra) !== check) return null;
  return { json: `${body}${extra}}`, sum };
}

const TYPES: ReadonlySet<unknown> = new Set<RecordType>([
  "stimulus",
  "fact",
  "effect",
  "checkpoint",
  "end",
]);

function isRecord(value: unknown): value is LogRecord {
  if (value === null || typeof value !== "object") return false;
  const record = value as Partial<Record<keyof LogRecord, unknown>>;
  return (
    isCount(record.seq) &&
    isCount(record.at) &&
    typeof record.host === "string" &&
    TYPES.has(record.type) &&
    typeof record.kind === "string" &&
    (record.cause === null || isCount(record.cause)) &&
    (record.causes === undefined || isCauses(record.causes)) &&
    (record.judgement === undefined || isJudgement(record.judgement))
  );
}

function isCauses(value: unknown): boolean {
  if (!Array.isArray(value)) return false;
  const items: readonly unknown[] = value;
  return items.every((item, index) =>
    Array.isArray(item)
      ? item.length === 4 &&
        isCount(item[0]) &&
        isCount(item[1]) &&
        typeof item[2] === "string" &&
        typeof item[3] === "string"
      : isCount(item) && index === items.length - 1,
  );
}

function isHeader(value: unknown): value is LogHeader & { readonly createdBy?: LogCreator } {
  if (value === null || typeof value !== "object") return false;
  const { kind, origin, createdBy } = value as Partial<Record<string, unknown>>;
  if (createdBy !== undefined && !isCreator(createdBy)) return false;
  return (kind === "run" || kind === "recording") && typeof origin === "object" && origin !== null;
}

function isCreator(value: unknown): boolean {
  if (value === null || typeof value !== "object") return false;
  const { version, build } = value as Partial<Record<keyof LogCreator, unknown>>;
  return typeof version === "string" && typeof build === "string";
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/**
 * True if the text behind a log's last newline is what a crash leaves: the beginning of a line, perhaps
 * a whole one without its newline. NULs may follow, because some file systems extend a file before they
 * fill it. Anything else is damage.
 *
 * @param place - where the text begins; null at the start of the file
 */
export function isTornLine(place: LogPlace | null, tail: string): boolean {
  const text = tail.replace(/\0+$/, "");
  const start = place === null ? '{"orrery":' : '{"seq":';
  if (place?.ended === true) return tail === "";
  if (!text.startsWith(start.slice(0, text.length))) return false;
  const closed = closingBrace(text);
  if (closed < 0) return true;
  return closed === text.length - 1 && unseal(place?.sum ?? "", text) !== null;
}

/** Where the outermost brace closes, `text.length` if an unprintable character comes first, or -1. */
function closingBrace(text: string): number {
  let depth = 0;
  let quoted = false;
  let escaped = false;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code < 0x20 || code > 0x7e) return text.length;
    const character = text[i];
    if (escaped) escaped = false;
    else if (quoted) {
      if (character === "\\") escaped = true;
      else if (character === '"') quoted = false;
    } else if (character === '"') quoted = true;
    else if (character === "{" || character === "[") depth++;
    else if ((character === "}" || character === "]") && --depth === 0) return i;
  }
  return -1;
}

/** The headers of all formats that this version reads. */
const HEADER_ANY = /^\{"orrery":[12],/;

function newerVersion(line: string): number | null {
  const version = Number(/^\{"orrery":(\d+)[,}]/.exec(line)?.[1]);
  return version > LOG_VERSION ? version : null;
}

/** The checksum over a previous checksum and a text. */
function chain(previous: string, body: string): string {
  const hash: Hash = createHash();
  hashText(hash, previous);
  hashText(hash, body);
  return hashHex(hash);
}

const NOT_ASCII = /[\u007f-\uffff]/g;

function ascii(json: string): string {
  return json.replace(
    NOT_ASCII,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
