import type { LogHeader, LogRecord } from "../../../core/kernel/index.js";
import type { ClusterView } from "../../../core/view/index.js";
import { columnsOf, packed } from "./columns.js";
import { History } from "./history.js";
import { Names } from "./name-ids.js";
import {
  dataTextOf,
  type IndexBlock,
  type Stored,
  type StoredRecords,
  type TextPart,
  type TimelineIndex,
  TYPES,
} from "./stored-records.js";

/** Records of one kind whose data is stored together. */
const TEXTS_RECORDS = 1_024;

/** Stores a value outside memory. */
export type StoreValue = <T>(value: T) => Stored<T>;

/**
 * Computes what `Timeline.stored` needs of a log. It needs memory for one block of records, the chronicle and seven bytes per
 * record.
 *
 *     const indexer = new TimelineIndexer(header, store);
 *     for (const record of records) {
 *       indexer.append(record);
 *       if (indexer.pending === 2_048) indexer.cut();
 *     }
 *     const index = indexer.finish();
 */
export class TimelineIndexer {
  readonly #store: StoreValue;
  readonly #history: History;
  readonly #hosts: Names;
  readonly #kinds: Names;
  readonly #blocks: IndexBlock[];
  #pending: LogRecord[] = [];
  /** By kind: what is stored of the data, and what waits. */
  readonly #stored: TextPart[][] = [];
  readonly #waiting: { indexes: number[]; texts: string[] }[] = [];
  #keyframe: Stored<ClusterView> | null;
  #keyframeAt: number;
  #length: number;
  #host: Uint32Array;
  #kind: Uint16Array;
  #type: Uint8Array;

  /** @param earlier - an index of the first records of this log, which is continued */
  constructor(header: LogHeader, store: StoreValue, earlier: StoredRecords | null = null) {
    this.#store = store;
    this.#history = earlier?.history(header) ?? new History(header);
    this.#hosts = new Names(earlier?.hosts);
    this.#kinds = new Names(earlier?.kinds);
    this.#blocks = [...(earlier?.blocks ?? [])];
    this.#length = earlier?.length ?? 0;
    this.#keyframeAt = this.#length;
    this.#keyframe = store(this.#history.latest);
    const { host, kind, type } = earlier?.labels ?? NO_LABELS;
    [this.#host, this.#kind, this.#type] = [host, kind, type];
    for (const id of this.#kinds.all.keys()) {
      // The last part was stored when that index was finished, and has room for more.
      const parts = [...(earlier?.textParts(id) ?? [])];
      const place = parts.pop()?.[1];
      const last = place === undefined ? null : earlier?.textsAt(place);
      this.#stored[id] = parts;
      this.#waiting[id] = { indexes: [...(last?.indexes ?? [])], texts: [...(last?.texts ?? [])] };
    }
  }

  /** Number of records since the last cut. */
  get pending(): number {
    return this.#pending.length;
  }

  append(record: LogRecord): void {
    const index = this.#length++;
    if (index === this.#host.length) this.#grow();
    this.#host[index] = this.#hosts.id(record.host);
    this.#kind[index] = this.#kinds.id(record.kind);
    this.#type[index] = TYPES.indexOf(record.type);
    this.#history.append(index, record);
    this.#pending.push(record);
    this.#keepText(index, this.#kind[index] ?? 0, dataTextOf(record));
  }

  #keepText(index: number, kind: number, text: string): void {
    this.#waiting[kind] ??= { indexes: [], texts: [] };
    const { indexes, texts } = this.#waiting[kind];
    indexes.push(index);
    texts.push(text);
    if (texts.length >= TEXTS_RECORDS) this.#storeTexts(kind);
  }

  #storeTexts(kind: number): void {
    const { indexes = [], texts = [] } = this.#waiting[kind] ?? {};
    this.#stored[kind] ??= [];
    if (indexes[0] === undefined) return;
    const place = this.#store({ indexes: Uint32Array.from(indexes), texts });
    this.#stored[kind].push([indexes[0], place]);
    this.#waiting[kind] = { indexes: [], texts: [] };
  }

  /** Ends a block, which has at most 65,536 records. Finding a view takes as long as reading a block. */
  cut(): void {
    const last = this.#pending.at(-1);
    if (last === undefined) return;
    this.#blocks.push({
      first: this.#length - this.#pending.length,
      seq: last.seq,
      at: last.at,
      columns: this.#store(packed(columnsOf(this.#pending))),
      keyframe: this.#keyframe,
    });
    this.#pending = [];
    this.#keyframe = null;
    const { latest } = this.#history;
    if (this.#length - this.#keyframeAt < partsOf(latest)) return;
    this.#keyframe = this.#store(latest);
    this.#keyframeAt = this.#length;
  }

  finish(): TimelineIndex {
    this.cut();
    for (const kind of this.#kinds.all.keys()) this.#storeTexts(kind);
    const length = this.#length;
    const [host, kind] = [this.#host.slice(0, length), this.#kind.slice(0, length)];
    return {
      length,
      blocks: this.#blocks,
      hosts: this.#hosts.all,
      kinds: this.#kinds.all,
      labels: this.#store({ host, kind, type: this.#type.slice(0, length) }),
      texts: this.#stored,
      history: this.#history.save(),
      chronicle: this.#store(this.#history.chronicle.save()),
    };
  }

  #grow(): void {
    const size = Math.max(1_024, this.#host.length * 2);
    const [host, kind, type] = [this.#host, this.#kind, this.#type];
    this.#host = new Uint32Array(size);
    this.#host.set(host);
    this.#kind = new Uint16Array(size);
    this.#kind.set(kind);
    this.#type = new Uint8Array(size);
    this.#type.set(type);
  }
}

const NO_LABELS = {
  host: new Uint32Array(),
  kind: new Uint16Array(),
  type: new Uint8Array(),
};

/** Storing a view takes about as long as applying this many records, so that more views would not pay. */
function partsOf(view: ClusterView): number {
  return view.hosts.reduce((sum, host) => sum + 1 + host.units.size, view.units.size);
}
