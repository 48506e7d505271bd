import {
  countWhile,
  type LogHeader,
  type LogRecord,
  type Micros,
  type RecordType,
} from "../../../core/kernel/index.js";
import type { ClusterView } from "../../../core/view/index.js";
import type { SavedChronicle } from "./chronicle.js";
import { type Columns, columnsOf, firstAtLeast, unpacked } from "./columns.js";
import { History, type SavedHistory } from "./history.js";

/** Where a value is stored outside memory. */
export type Stored<T> = number & { readonly value?: T };

/** A log that was indexed. Everything about it is read when it is needed. */
export interface IndexedLog {
  /** A record of the log itself. Reading forward is fastest. */
  record(index: number): LogRecord;
  /** True if this record is in memory because others near it were read. */
  isNear(index: number): boolean;
  /** A value that the indexer stored; null if it is damaged. */
  read<T>(place: Stored<T>): T | null;
}

/** A block of records. */
export interface IndexBlock {
  /** Index of its first record. */
  readonly first: number;
  /** `seq` and time of its last record. */
  readonly seq: number;
  readonly at: Micros;
  readonly columns: Stored<Columns>;
  /** The view before its first record; null if none was stored. */
  readonly keyframe: Stored<ClusterView> | null;
}

/** Numbers of all records, for searches through the whole log. */
export interface Labels {
  readonly host: Uint32Array;
  readonly kind: Uint16Array;
  readonly type: Uint8Array;
}

/** The data of some records of one kind as JSON, because searches by kind would read most of the log for it. */
export interface KindTexts {
  readonly indexes: Uint32Array;
  readonly texts: readonly string[];
}

/** The index of the first record of a part, and the part. */
export type TextPart = readonly [first: number, texts: Stored<KindTexts>];

/** What an indexer found out about a log. The large parts are stored on their own. */
export interface TimelineIndex {
  readonly length: number;
  readonly blocks: readonly IndexBlock[];
  /** Names in the order of their first appearance; `labels` has their numbers. */
  readonly hosts: readonly string[];
  readonly kinds: readonly string[];
  readonly labels: Stored<Labels>;
  /** By kind. */
  readonly texts: readonly (readonly TextPart[])[];
  readonly history: SavedHistory;
  readonly chronicle: Stored<SavedChronicle>;
}

export const TYPES: readonly RecordType[] = ["stimulus", "fact", "effect", "checkpoint", "end"];

/** A record's `causes` go back no further, counted in events. */
const CAUSES_MAX = 2 ** 20;

/** Parts of `texts` that stay in memory, with about 200 kB each. */
const TEXTS_MAX = 256;

/** Blocks whose columns stay in memory, with about 50 kB each. */
const COLUMNS_MAX = 2_048;

/**
 * The first records of a log, which stay on disk. Six bytes of each and some blocks are in memory. What is damaged
 * in the index is computed from the log again.
 */
export class StoredRecords {
  readonly length: number;
  readonly hosts: readonly string[];
  readonly kinds: readonly string[];
  readonly #index: TimelineIndex;
  readonly #log: IndexedLog;
  readonly #firsts: Float64Array;
  /** The columns that were used last, in this order. */
  readonly #columns = new Map<number, Columns>();
  readonly #texts = new Map<number, KindTexts | null>();
  #labels: Labels | null = null;
  /** The block of the last record that was read. */
  #first = 0;
  #end = 0;
  #block: Columns | null = null;

  constructor(index: TimelineIndex, log: IndexedLog) {
    this.length = index.length;
    this.hosts = index.hosts;
    this.kinds = index.kinds;
    this.#index = index;
    this.#log = log;
    this.#firsts = Float64Array.from(index.blocks, ({ first }) => first);
  }

  /** The history of these records. */
  history(header: LogHeader): History {
    const { history, chronicle } = this.#index;
    return new History(header, history, () => this.#log.read(chronicle) ?? this.#follow(header));
  }

  record(index: number): LogRecord {
    return this.#log.record(index);
  }

  get blocks(): readonly IndexBlock[] {
    return this.#index.blocks;
  }

  /** Where the data of the records of a kind is stored. */
  textParts(kind: number): readonly TextPart[] {
    return this.#index.texts[kind] ?? [];
  }

  /** The data of a record as JSON. */
  dataText(index: number): string {
    if (this.#log.isNear(index)) return dataTextOf(this.record(index));
    const parts = this.textParts(this.labels.kind[index] ?? 0);
    const after = parts.findLastIndex(([first]) => first <= index);
    const place = parts[after]?.[1];
    const part = place === undefined ? null : this.textsAt(place);
    const position = part === null ? -1 : firstAtLeast(part.indexes, index);
    return part?.indexes[position] === index
      ? (part.texts[position] ?? "null")
      : dataTextOf(this.record(index));
  }

  seq(index: number): number {
    const columns = this.#columnsAt(index);
    return columns?.seq[index - this.#first] ?? -1;
  }

  at(index: number): Micros {
    const columns = this.#columnsAt(index);
    return columns?.at[index - this.#first] ?? 0;
  }

  cause(index: number): number {
    const columns = this.#columnsAt(index);
    return columns?.cause[index - this.#first] ?? -1;
  }

  get labels(): Labels {
    this.#labels ??= this.#log.read(this.#index.labels) ?? this.#label();
    return this.#labels;
  }

  /** Index of the first record with at least this `seq` or time; the length if there is none. */
  firstAtLeast(field: "seq" | "at", value: number): number {
    const { blocks } = this.#index;
    const low = countWhile(blocks.length, (i) => (blocks[i]?.[field] ?? 0) < value);
    const block = blocks[low];
    if (block === undefined) return this.length;
    return block.first + firstAtLeast(this.#load(low)[field], value);
  }

  /** Index of the record before `end` whose `causes` have an event without a record; -1 if there is none. */
  chainedIn(seq: number, end: number): number {
    const from = this.#blockOf(this.firstAtLeast("seq", seq));
    const until = Math.min(end, this.firstAtLeast("seq", seq + CAUSES_MAX));
    for (let block = from; (this.#firsts[block] ?? until) < until; block++) {
      const { chained, chainedIn } = this.#load(block);
      const place = firstAtLeast(chained, seq);
      if (chained[place] === seq) return (this.#firsts[block] ?? 0) + (chainedIn[place] ?? 0);
    }
    return -1;
  }

  /** The last stored view up to a record, if it is later than the view after the record `than`; otherwise null. */
  keyframe(index: number, than: number): ClusterView | null {
    const { blocks } = this.#index;
    for (let at = this.#blockOf(index + 1); at >= 0; at--) {
      const block = blocks[at];
      if (block === undefined || block.first - 1 <= than) return null;
      const view = block.keyframe === null ? null : this.#log.read(block.keyframe);
      if (view !== null) return view;
    }
    return null;
  }

  /** The number of the block that has a record; the last one for later records. */
  #blockOf(index: number): number {
    return firstAtLeast(this.#firsts, index + 1) - 1;
  }

  #columnsAt(index: number): Columns | null {
    if (index >= this.#first && index < this.#end) return this.#block;
    if (index < 0 || index >= this.length) return null;
    const number = this.#blockOf(index);
    this.#block = this.#load(number);
    this.#first = this.#firsts[number] ?? 0;
    this.#end = this.#firsts[number + 1] ?? this.length;
    return this.#block;
  }

  #load(number: number): Columns {
    const known = this.#columns.get(number);
    if (known !== undefined) {
      this.#columns.delete(number);
      this.#columns.set(number, known);
      return known;
    }
    const block = this.#index.blocks[number];
    if (block === undefined) throw new RangeError(`no block ${number}`);
    const stored = this.#log.read(block.columns);
    const columns = stored === null ? columnsOf([...this.#records(number)]) : unpacked(stored);
    this.#columns.set(number, columns);
    if (this.#columns.size > COLUMNS_MAX) dropOldest(this.#columns);
    return columns;
  }

  /** A part of the data; null if it is damaged. */
  textsAt(place: Stored<KindTexts>): KindTexts | null {
    const known = this.#texts.get(place);
    if (known !== undefined) return known;
    const texts = this.#log.read(place);
    this.#texts.set(place, texts);
    if (this.#texts.size > TEXTS_MAX) dropOldest(this.#texts);
    return texts;
  }

  *#records(block: number): Generator<LogRecord> {
    const end = this.#firsts[block + 1] ?? this.length;
    for (let i = this.#firsts[block] ?? 0; i < end; i++) yield this.#log.record(i);
  }

  #label(): Labels {
    const hosts = new Map(this.hosts.map((name, id) => [name, id]));
    const kinds = new Map(this.kinds.map((name, id) => [name, id]));
    const { length } = this;
    const labels = {
      host: new Uint32Array(length),
      kind: new Uint16Array(length),
      type: new Uint8Array(length),
    };
    for (let i = 0; i < length; i++) {
      const { host, kind, type } = this.#log.record(i);
      labels.host[i] = hosts.get(host) ?? 0;
      labels.kind[i] = kinds.get(kind) ?? 0;
      labels.type[i] = TYPES.indexOf(type);
    }
    return labels;
  }

  #follow(header: LogHeader): SavedChronicle {
    const history = new History(header);
    for (let i = 0; i < this.length; i++) history.append(i, this.#log.record(i));
    return history.chronicle.save();
  }
}

/** The data of a record as JSON text. */
export function dataTextOf({ data }: LogRecord): string {
  return JSON.stringify(data ?? null);
}

function dropOldest(cache: Map<number, unknown>): void {
  const [oldest = -1] = cache.keys();
  cache.delete(oldest);
}
