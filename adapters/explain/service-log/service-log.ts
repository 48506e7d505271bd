import {
  type LogHeader,
  type LogRecord,
  MILLISECOND,
  type Micros,
} from "../../../core/kernel/index.js";
import { fieldsOf, HostNames, openingOf, textOf } from "../../../core/view/index.js";
import { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { LogTail } from "../../../viz/tui/index.js";
import { ServiceLogReader } from "../../update-service/index.js";

/** A timeline keeps the request behind these facts. All other requests and replies would take most of its memory. */
const WITH_REQUEST: ReadonlySet<string> = new Set([
  "server.changed",
  "server.rollout",
  "server.update-failed",
]);

/** A folder may have gigabytes, which would take minutes. The snapshot stands in for older files. */
const RECENT_BYTES = 200e6;

/** Gets what reading throws, also later, while a screen follows the log. A `DataProblem` means that the log is damaged. */
type OnError = (error: unknown) => never;

/** The log of an update service as commands read it. */
export class ServiceLog implements LogTail {
  /** That of the timeline, whose time 0 is where the files begin, however long the service has run before. */
  readonly header: LogHeader;
  /** The aliases as of the last record that was read. */
  readonly names: HostNames;
  readonly #reader: ServiceLogReader;
  readonly #onError: OnError;
  readonly #origin: Micros;

  private constructor(reader: ServiceLogReader, onError: OnError) {
    const { header, before } = reader;
    const originMs = Math.floor((before?.at ?? 0) / MILLISECOND);
    this.#reader = reader;
    this.#onError = onError;
    this.#origin = originMs * MILLISECOND;
    const opening = before && {
      started: new Date(Date.parse(String(header.origin.started)) + originMs).toISOString(),
      before: openingOf(before.state, this.#origin),
    };
    this.header = { ...header, origin: { ...header.origin, before: undefined, ...opening } };
    this.names = HostNames.of(this.header);
  }

  static open(path: string, isWhole: boolean, onError: OnError): ServiceLog | null {
    try {
      const reader = ServiceLogReader.open(path, isWhole ? Infinity : RECENT_BYTES);
      return reader && new ServiceLog(reader, onError);
    } catch (error) {
      return onError(error);
    }
  }

  get isOver(): boolean {
    return this.#reader.isOver;
  }

  /** All new records. Those about a host get its alias as their `host`. */
  *records(): Generator<LogRecord> {
    try {
      for (const record of this.#reader.records()) {
        this.names.learnFrom(record);
        const { host, request, query } = fieldsOf(record.data);
        const id = host ?? fieldsOf(request).machineId ?? textOf(fieldsOf(query), "node_uuid");
        yield { ...record, host: this.names.ofMachine(String(id)) };
      }
    } catch (error) {
      this.#onError(error);
    }
  }

  /** @param seq - a record that is kept with its request, whatever it is */
  timeline(until: Micros | null = null, seq: number | null = null): Timeline {
    const timeline = new Timeline(this.header);
    for (const record of this.#notable(until ?? Infinity, seq)) timeline.append(record);
    return timeline;
  }

  read(): readonly LogRecord[] {
    return [...this.#notable(Infinity, null)];
  }

  /** The facts, and the last record, which says how far the log goes. */
  *#notable(until: Micros, seq: number | null): Generator<LogRecord> {
    let request: LogRecord | null = null;
    let skipped: LogRecord | null = null;
    for (const record of this.records()) {
      if (record.at - this.#origin > until) break;
      const isAsked = record.seq === seq;
      if (record.type !== "fact" && !isAsked) {
        if (record.type === "stimulus") request = record;
        skipped = record;
        continue;
      }
      // A failure begins with the host's new status.
      const isTold =
        isAsked || WITH_REQUEST.has(record.kind) || fieldsOf(record.data).status === "Error";
      const isNear = seq !== null && Math.abs(record.seq - seq) < STEP_RECORDS;
      if (request !== null && request.seq === record.cause && (isTold || isNear))
        yield this.#moved(request);
      yield this.#moved(record);
      [request, skipped] = [null, null];
    }
    if (skipped !== null) yield this.#moved(skipped);
  }

  #moved(record: LogRecord): LogRecord {
    if (this.#origin === 0) return record;
    const fields = fieldsOf(record.data);
    const { earliest } = fields;
    const data =
      typeof earliest === "number" ? { ...fields, earliest: earliest - this.#origin } : record.data;
    return { ...record, at: record.at - this.#origin, data };
  }
}

/** A host's request has fewer facts. */
const STEP_RECORDS = 16;
