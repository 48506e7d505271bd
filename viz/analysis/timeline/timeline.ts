import type { LoggedJudgement, LogHeader, LogRecord, Micros } from "../../../core/kernel/index.js";
import { raftIdOf } from "../../../core/models/etcd/index.js";
import type { ClusterView, FoldRecord, HostNames, TraceNote } from "../../../core/view/index.js";
import {
  applyRecord,
  Draft,
  describe,
  factSentence,
  fieldsOf,
  initialView,
  isServiceLog,
  PluginFacts,
  printable,
} from "../../../core/view/index.js";
import { CauseIndex } from "./causes.js";
import type { Chronicle } from "./chronicle.js";
import { History, type Marks } from "./history.js";
import { Keyframes } from "./keyframes.js";
import { RecordStore } from "./store.js";
import { type IndexedLog, StoredRecords, type TimelineIndex } from "./stored-records.js";

/**
 * A log, with the state of the cluster after each of its records.
 *
 *     const timeline = Timeline.of(reader.header, reader.records());
 *     const view = timeline.at(timeline.seekTime(60_000_000));
 *     console.log(view.leader?.host);
 *
 * It stores a view (a keyframe) every 1,024 records, and computes any other view from the nearest keyframe.
 * Keyframes share their unchanged parts. When there are more than 512, every second one is dropped, and the
 * distance doubles. So a million records have 489 keyframes, 2,048 records apart, and a view takes some
 * milliseconds at most. Only `RecordStore` grows with the log. `Timeline.stored` keeps most of a log on disk.
 */
export class Timeline {
  readonly store: RecordStore;
  /** The chains of events that led to records. */
  readonly causes: CauseIndex;
  /** The kinds of facts of plugins, with their sentences. */
  readonly plugins: PluginFacts;
  /** The messages and file calls of the same run, if they are known. With them, a story can name the lines of a program. */
  trace: readonly TraceNote[] = [];
  #header: LogHeader;
  #judgement: LoggedJudgement | null = null;
  readonly #history: History;
  readonly #keyframes: Keyframes;
  #reader: Draft;
  /** The last two views that were read, because comparing them reads both again and again. */
  #read: ClusterView;
  #readBefore: ClusterView;

  /** @param stored - the first records of the log, if they are stored outside memory */
  constructor(header: LogHeader, stored: StoredRecords | null = null) {
    this.#header = header;
    this.plugins = new PluginFacts(header);
    this.store = new RecordStore(stored);
    this.causes = new CauseIndex(this.store);
    this.#history = stored?.history(header) ?? new History(header);
    this.#keyframes = new Keyframes(this.#history.latest, stored);
    const initial = initialView(header);
    this.#reader = new Draft(initial, this.names);
    this.#read = initial;
    this.#readBefore = initial;
    const last = this.length - 1;
    if (last >= 0 && this.store.type(last) === "end")
      this.conclude(this.store.stored(last)?.judgement);
  }

  /** Creates the timeline of a whole log. */
  static of(header: LogHeader, records: Iterable<LogRecord>): Timeline {
    const timeline = new Timeline(header);
    for (const record of records) timeline.append(record);
    return timeline;
  }

  /**
   * Opens an indexed log, whose records stay on disk. Records that the log has behind them can be added.
   *
   * @param index - what a `TimelineIndexer` returned for this log
   */
  static stored(header: LogHeader, index: TimelineIndex, log: IndexedLog): Timeline {
    return new Timeline(header, new StoredRecords(index, log));
  }

  /** Adds the next record. This also works while the log is still being written. */
  append(record: LogRecord): void {
    const index = this.store.append(record);
    this.#history.append(index, record);
    if (this.#keyframes.isDue(index)) this.#keyframes.add(this.latest);
    this.conclude(record.judgement);
  }

  /** Takes the judgement of the run, which its end record has. From now on the header names the violated property. */
  conclude(judgement: LoggedJudgement | undefined): void {
    if (judgement === undefined) return;
    this.#judgement = judgement;
    const { violated } = judgement;
    const header = this.#header;
    if (violated) this.#header = { ...header, origin: { violated, ...header.origin } };
  }

  get header(): LogHeader {
    return this.#header;
  }

  /** The answer of the command or test that wrote the log. Null if it has judged nothing, or the log is not read to its end. */
  get judgement(): LoggedJudgement | null {
    return this.#judgement;
  }

  /** A copy in memory to which later records can be added. */
  withoutEnd(): Timeline {
    const copy = new Timeline(this.header);
    for (let index = 0; index < this.length; index++) {
      const record = this.#record(index);
      const cause = this.store.cause(index);
      if (record.type !== "end") copy.append({ ...record, cause });
    }
    return copy;
  }

  /** Names of hosts. */
  get names(): HostNames {
    return this.#history.names;
  }

  get marks(): Marks {
    return this.#history.marks;
  }

  get chronicle(): Chronicle {
    return this.#history.chronicle;
  }

  get length(): number {
    return this.store.length;
  }

  /** Time of the last record. */
  get duration(): Micros {
    return this.length === 0 ? 0 : this.store.at(this.length - 1);
  }

  /** The view after the last record. */
  get latest(): ClusterView {
    return this.#history.latest;
  }

  /** The view after the record with this index; -1 is the view before the first record. */
  at(index: number): ClusterView {
    const target = Math.max(-1, Math.min(this.length - 1, index));
    if (target === this.#read.index) return this.#read;
    if (target === this.#readBefore.index) return this.#readBefore;
    const from = this.#read.index;
    const keyframe = this.#keyframes.nearest(target, target < from ? -2 : from);
    if (keyframe !== null) this.#reader = new Draft(keyframe, this.names);
    for (let i = this.#reader.cluster.index + 1; i <= target; i++) {
      applyRecord(this.#reader, i, this.#record(i));
    }
    this.#readBefore = this.#read;
    this.#read = this.#reader.freeze();
    return this.#read;
  }

  /** Index of the last record up to a time; -1 if the log begins later. */
  seekTime(at: Micros): number {
    return this.store.indexUpToTime(at);
  }

  /** Describes a record in one line. */
  describe(index: number): string {
    const { store, names } = this;
    const [kind, data] = [store.kind(index), store.data(index)];
    if (isServiceLog(this.header) && store.type(index) === "fact")
      return factSentence({ kind, host: "", data: fieldsOf(data) }, names);
    const text =
      this.plugins.sentence(kind, store.host(index), data, names) ?? describe(kind, data, names);
    return this.withMemberNames(text);
  }

  /** A text in which etcd members have the names of their hosts. */
  withMemberNames(text: string): string {
    return text.replace(MEMBER_ID, (id) => printable(this.memberName(id)));
  }

  /** The host of an etcd member, by its ID or by the number that facts of raft have for it; else the text itself. */
  memberName(member: string): string {
    const known = this.latest.members.find(({ id }) => {
      return id === member || (/^[0-9a-f]{16}$/.test(id) && String(raftIdOf(id)) === member);
    });
    return known?.host || member;
  }

  /** The next or previous record of a host, or -1. */
  onHost(index: number, host: string, direction: 1 | -1): number {
    const id = this.store.hostId(host);
    if (id < 0) return -1;
    for (let i = index + direction; i >= 0 && i < this.length; i += direction) {
      if (this.store.hostIdAt(i) === id) return i;
    }
    return -1;
  }

  /** The next or previous record of a kind, or -1. */
  ofKind(index: number, kind: string, direction: 1 | -1): number {
    return this.store.ofKinds([this.store.kindId(kind)], index, direction);
  }

  /** Number of records between two keyframes, which limits the work of `at`. */
  get keyframeDistance(): number {
    return this.#keyframes.distance;
  }

  #record(index: number): FoldRecord {
    const { store } = this;
    const stored = store.stored(index);
    if (stored !== null) return stored;
    return {
      seq: store.seq(index),
      at: store.at(index),
      host: store.host(index),
      type: store.type(index),
      kind: store.kind(index),
      data: store.data(index),
    };
  }
}

const MEMBER_ID = /\b[0-9a-f]{12,16}\b/g;
