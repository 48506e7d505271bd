import {
  globMatches,
  type LogHeader,
  type LogRecord,
  type Micros,
} from "../../../core/kernel/index.js";
import {
  describe,
  formatTime,
  type HostNames,
  PluginFacts,
  printable,
  type TraceNote,
} from "../../../core/view/index.js";
import { outputIsTaken } from "../../terminal/standard-output.js";
import { Grep } from "./grep.js";
import type { TraceFlags } from "./trace.js";

export interface LogFlags extends TraceFlags {
  readonly kind?: string;
  readonly host?: string;
  readonly type?: string;
  readonly grep?: RegExp;
  readonly since?: Micros;
  readonly until?: Micros;
  readonly maxRecords?: number;
  readonly why?: number;
  readonly stimuli?: true;
  readonly json?: true;
  readonly svg?: string;
  readonly history?: string;
  readonly tlaTrace?: string;
}

/** Prints the records that pass the filters. */
export class Printer {
  readonly #flags: LogFlags;
  readonly #grep: Grep;
  readonly #plugins: PluginFacts;
  readonly #names: HostNames | undefined;
  #printed = 0;
  #unwritten = "";

  constructor(header: LogHeader, flags: LogFlags, names?: HostNames) {
    this.#names = names;
    this.#plugins = new PluginFacts(header);
    this.#flags = flags;
    this.#grep = new Grep(flags.grep ?? null, (line) => this.#print(line));
  }

  /** Takes the next record. Returns false if no later record can be printed. */
  add(record: LogRecord): boolean {
    return this.addAs(record, () => lineOf(record, this.#plugins, this.#names));
  }

  /** As `add`, for what has a line of its own kind. */
  addAs(record: LogRecord | TraceNote, line: () => string): boolean {
    const { until, json } = this.#flags;
    if (until !== undefined && record.at > until) return false;
    if (!passes(record, this.#flags)) return this.#wantsMore();
    this.#grep.add(json === true ? JSON.stringify(record) : line());
    return this.#wantsMore();
  }

  end(): void {
    this.#grep.flush();
    this.#write();
  }

  #write(): void {
    process.stdout.write(this.#unwritten);
    this.#unwritten = "";
  }

  #print(line: string): void {
    if (!this.#wantsMore()) return;
    // A write for each line would take a third of the time.
    this.#unwritten += `${line}\n`;
    if (this.#unwritten.length > 16_000) this.#write();
    this.#printed++;
  }

  #wantsMore(): boolean {
    const { maxRecords } = this.#flags;
    return outputIsTaken() && (maxRecords === undefined || this.#printed < maxRecords);
  }
}

function passes(record: LogRecord | TraceNote, flags: LogFlags): boolean {
  if (flags.since !== undefined && record.at < flags.since) return false;
  if (flags.type !== undefined && "type" in record && record.type !== flags.type) return false;
  if (flags.kind !== undefined && !globMatches(flags.kind, record.kind)) return false;
  return flags.host === undefined || globMatches(flags.host, record.host);
}

function lineOf(record: LogRecord, plugins: PluginFacts, names?: HostNames): string {
  const { seq, at, host, type, kind, data, cause } = record;
  const mark = type === "fact" ? "" : `${type} `;
  const from = cause === null ? "" : `  <- ${cause}`;
  const where = (printable(host) || "-").padEnd(12);
  const about = plugins.sentence(kind, host, data) ?? describe(kind, data, names);
  return `${formatTime(at).padStart(14)} ${String(seq).padStart(8)} ${where} ${mark}${printable(kind).padEnd(24)} ${about}${from}`;
}
