import type { LogCause, LogRecord, Micros, RecordType } from "../../../core/kernel/index.js";
import { firstAtLeast } from "./columns.js";
import { Indexes } from "./indexes.js";
import { Names } from "./name-ids.js";
import { dataTextOf, type StoredRecords, TYPES } from "./stored-records.js";

const CHUNK_BYTES = 1 << 20;

/**
 * The records of one log in columns, by index from 0.
 *
 * A record takes 43 bytes plus its data and causes as JSON text, so a million facts of 80 bytes take about
 * 130 MB, without an object for each that the garbage collector would have to visit. Columns double when they are full,
 * so loading briefly takes one and a half times that. Data is parsed at each access. At most 65,536 kinds and 2^32 records.
 *
 * It can begin with records that stay on disk. Then the columns hold only those that were added.
 */
export class RecordStore {
  readonly #stored: StoredRecords | null;
  /** Number of stored records, and the index of the first one in the columns. */
  readonly #base: number;
  readonly #hosts: Names;
  readonly #kinds: Names;
  readonly #data = new Texts();
  /** Texts of causes, and which records they belong to: most have none of their own. */
  readonly #causes = new Texts();
  readonly #withCauses = new Indexes();
  #seq = new Float64Array(1024);
  #at = new Float64Array(1024);
  #cause = new Float64Array(1024);
  #host = new Uint32Array(1024);
  #kind = new Uint16Array(1024);
  #type = new Uint8Array(1024);
  #length = 0;
  /** The records of each kind, among the first `#sorted` records. */
  readonly #byKind: Indexes[] = [];
  #sorted = 0;

  constructor(stored: StoredRecords | null = null) {
    this.#stored = stored;
    this.#base = stored?.length ?? 0;
    this.#hosts = new Names(stored?.hosts);
    this.#kinds = new Names(stored?.kinds);
  }

  /** Adds a record and returns its index. Its `seq` must be higher than that of the record before. */
  append(record: LogRecord): number {
    const index = this.#length;
    if (index === this.#seq.length) this.#grow();
    this.#seq[index] = record.seq;
    this.#at[index] = record.at;
    this.#cause[index] = record.cause ?? -1;
    this.#host[index] = this.#hosts.id(record.host);
    this.#kind[index] = this.#kinds.id(record.kind);
    this.#type[index] = TYPES.indexOf(record.type);
    this.#data.append(dataTextOf(record));
    if (record.causes !== undefined) {
      this.#causes.append(JSON.stringify(record.causes));
      this.#withCauses.push(index);
    }
    this.#length = index + 1;
    return this.#base + index;
  }

  /** Number of records. */
  get length(): number {
    return this.#base + this.#length;
  }

  /** A record that stays on disk, and must not be changed; null for others. */
  stored(index: number): LogRecord | null {
    return index >= 0 && index < this.#base ? (this.#stored?.record(index) ?? null) : null;
  }

  /** Bytes allocated for columns and texts. */
  get bytes(): number {
    return this.#seq.length * 31 + this.#data.bytes + this.#causes.bytes;
  }

  /** Sequence number of a record. Outside the log, this and the next methods return -1, 0 or "". */
  seq(index: number): number {
    if (index < this.#base) return this.#stored?.seq(index) ?? -1;
    return this.#seq[index - this.#base] ?? -1;
  }

  at(index: number): Micros {
    if (index < this.#base) return this.#stored?.at(index) ?? 0;
    return this.#at[index - this.#base] ?? 0;
  }

  /** `seq` of the event that caused a record; null if it came from outside. */
  cause(index: number): number | null {
    const cause =
      index < this.#base
        ? (this.#stored?.cause(index) ?? -1)
        : (this.#cause[index - this.#base] ?? -1);
    return cause < 0 ? null : cause;
  }

  /** The chain of causes as the record has it: as far as no earlier record has it. */
  causes(index: number): readonly (LogCause | number)[] {
    if (index < this.#base) return this.stored(index)?.causes ?? [];
    const place = index - this.#base;
    if (!this.#withCauses.has(place)) return [];
    const text = this.#causes.text(this.#withCauses.countUpTo(place) - 1);
    return JSON.parse(text) as readonly (LogCause | number)[];
  }

  host(index: number): string {
    return this.#hosts.name(Math.max(0, this.hostIdAt(index)));
  }

  kind(index: number): string {
    return this.#kinds.name(Math.max(0, this.kindIdAt(index)));
  }

  type(index: number): RecordType {
    const type =
      index < this.#base ? this.#stored?.labels.type[index] : this.#type[index - this.#base];
    return TYPES[type ?? 1] ?? "fact";
  }

  /** The data as JSON text. */
  dataText(index: number): string {
    if (this.#stored !== null && index >= 0 && index < this.#base) {
      return this.#stored.dataText(index);
    }
    return this.#data.text(index - this.#base);
  }

  /** The data, parsed anew at each call. */
  data(index: number): unknown {
    const parsed: unknown = JSON.parse(this.dataText(index));
    return parsed;
  }

  /** All kinds of records in the log, in the order of their first appearance. */
  get kinds(): readonly string[] {
    return this.#kinds.all;
  }

  /** A number for a host name, which is faster to compare; -1 for a name that is not in the log. */
  hostId(name: string): number {
    return this.#hosts.find(name);
  }

  hostIdAt(index: number): number {
    if (index < this.#base) return this.#stored?.labels.host[index] ?? -1;
    return this.#host[index - this.#base] ?? -1;
  }

  kindId(name: string): number {
    return this.#kinds.find(name);
  }

  kindIdAt(index: number): number {
    if (index < this.#base) return this.#stored?.labels.kind[index] ?? -1;
    return this.#kind[index - this.#base] ?? -1;
  }

  /** The next or previous record whose kind has one of these numbers; -1 if there is none. */
  ofKinds(kinds: Iterable<number>, index: number, direction: 1 | -1): number {
    this.#sort();
    let found = -1;
    for (const kind of kinds) {
      const records = this.#byKind[kind];
      const next = (direction === 1 ? records?.after(index) : records?.before(index)) ?? -1;
      if (next >= 0 && (found < 0 || (next - found) * direction < 0)) found = next;
    }
    return found;
  }

  /** Sorts the records that were added since the last call by their kinds. */
  #sort(): void {
    for (; this.#sorted < this.length; this.#sorted++) {
      const kind = this.kindIdAt(this.#sorted);
      this.#byKind[kind] ??= new Indexes();
      this.#byKind[kind].push(this.#sorted);
    }
  }

  /** Index of the record with this `seq`; -1 if the log does not store it, as the stimuli of a run. */
  indexOfSeq(seq: number): number {
    const index = this.#firstAtLeast("seq", seq);
    return index < this.length && this.seq(index) === seq ? index : -1;
  }

  /** Index of the last record up to this `seq`, or -1. */
  indexUpToSeq(seq: number): number {
    return this.#firstAtLeast("seq", seq + 1) - 1;
  }

  /** Index of the last record up to this time; -1 if the log begins later. */
  indexUpToTime(at: Micros): number {
    return this.#firstAtLeast("at", Math.floor(at) + 1) - 1;
  }

  /** Index of the record before `end` whose `causes` have an event; -1 if it is not among those on disk. */
  storedWithCause(seq: number, end: number): number {
    return this.#stored?.chainedIn(seq, end) ?? -1;
  }

  /** Number of records that stay on disk. */
  get storedLength(): number {
    return this.#base;
  }

  #firstAtLeast(field: "seq" | "at", value: number): number {
    const stored = this.#stored?.firstAtLeast(field, value) ?? 0;
    if (stored < this.#base) return stored;
    const column = field === "seq" ? this.#seq : this.#at;
    return this.#base + firstAtLeast(column, value, this.#length);
  }

  #grow(): void {
    const size = this.#seq.length * 2;
    this.#seq = copyInto(new Float64Array(size), this.#seq);
    this.#at = copyInto(new Float64Array(size), this.#at);
    this.#cause = copyInto(new Float64Array(size), this.#cause);
    this.#host = copyInto(new Uint32Array(size), this.#host);
    this.#kind = copyInto(new Uint16Array(size), this.#kind);
    this.#type = copyInto(new Uint8Array(size), this.#type);
  }
}

function copyInto<Column extends Float64Array | Uint32Array | Uint16Array | Uint8Array>(
  target: Column,
  source: Column,
): Column {
  target.set(source);
  return target;
}

/** A list of texts, stored in large buffers. */
class Texts {
  readonly #chunks: Buffer[] = [Buffer.allocUnsafe(CHUNK_BYTES / 256)];
  #chunk = new Uint32Array(1024);
  #start = new Uint32Array(1024);
  #size = new Uint32Array(1024);
  #count = 0;
  #used = 0;

  append(text: string): void {
    const size = Buffer.byteLength(text);
    let chunk = this.#chunks[this.#chunks.length - 1];
    if (chunk === undefined || this.#used + size > chunk.length) {
      chunk = Buffer.allocUnsafe(Math.max(CHUNK_BYTES, size));
      this.#chunks.push(chunk);
      this.#used = 0;
    }
    if (this.#count === this.#chunk.length) this.#grow();
    chunk.write(text, this.#used);
    this.#chunk[this.#count] = this.#chunks.length - 1;
    this.#start[this.#count] = this.#used;
    this.#size[this.#count] = size;
    this.#used += size;
    this.#count++;
  }

  text(index: number): string {
    const chunk = this.#chunks[this.#chunk[index] ?? 0];
    if (chunk === undefined || index < 0 || index >= this.#count) return "null";
    const start = this.#start[index] ?? 0;
    return chunk.toString("utf8", start, start + (this.#size[index] ?? 0));
  }

  get bytes(): number {
    let bytes = this.#chunk.length * 12;
    for (const chunk of this.#chunks) bytes += chunk.length;
    return bytes;
  }

  #grow(): void {
    const size = this.#chunk.length * 2;
    this.#chunk = copyInto(new Uint32Array(size), this.#chunk);
    this.#start = copyInto(new Uint32Array(size), this.#start);
    this.#size = copyInto(new Uint32Array(size), this.#size);
  }
}
