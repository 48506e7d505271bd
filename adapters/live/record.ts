import type { LogRecord, Micros, RecordType } from "../../core/kernel/index.js";

/** Receives records in order. `write` throws if a record cannot be stored. */
export interface RecordSink {
  write(record: LogRecord): void;
  /** Hands all records to the operating system, so that they survive a kill of this process. */
  flush(): void;
  close(): void;
}

/**
 * Stimuli that say which machines there are. `world.started` (data: program, time in ISO 8601): the program
 * was started, and machines of an earlier start no longer exist. `world.created` (data: machine, config): a
 * new machine on a host.
 */
export const WORLD_STARTED = "world.started";
export const WORLD_CREATED = "world.created";

/**
 * The first record of a file that continues another. Its data, `machines`, has host, name and state of each
 * machine. The facts that it causes are copies of the latest ones in earlier files.
 */
export const WORLD_CONTINUED = "world.continued";

/** The files of a recording that is rotated. */
export interface Segments {
  isFull(): boolean;
  /** Begins a new file. The last one has been closed. */
  next(): RecordSink;
  /** The facts with which a new file begins. Default: the latest one of each kind about each host and unit. */
  recap?(): readonly { readonly fact: RecordContent; readonly host: string }[];
}

/** A stimulus, fact or effect of a machine. */
export interface Kinded {
  readonly kind: string;
}

/** The content of a record, without its place in the log. */
export interface RecordContent {
  readonly type: RecordType;
  readonly kind: string;
  readonly data: Readonly<Record<string, unknown>>;
}

/**
 * The content of a record about a stimulus, fact or effect. Kinds of stimuli and effects get the name of
 * their machine as a prefix; those of facts have it already.
 */
export function contentOf(
  type: "stimulus" | "fact" | "effect",
  machine: string,
  item: Kinded,
): RecordContent {
  const { kind, ...data } = item;
  return { type, kind: type === "fact" ? kind : `${machine}.${kind}`, data };
}

/** Splits the recorded kind of a stimulus or effect into machine and kind; null if it has no dot. */
export function splitKind(
  kind: string,
): { readonly machine: string; readonly kind: string } | null {
  const dot = kind.indexOf(".");
  return dot < 0 ? null : { machine: kind.slice(0, dot), kind: kind.slice(dot + 1) };
}

const LATEST_MAX = 50_000;

/** Numbers records and gives them a time that never decreases. */
export class Recorder {
  #sink: RecordSink;
  readonly #segments: Segments | undefined;
  /** The latest fact of each kind about each host and unit, oldest first. */
  readonly #latest = new Map<string, { readonly fact: RecordContent; readonly host: string }>();
  #seq: number;
  #at: Micros;

  /** @param seq - of the first record @param at - time of the first record at the earliest, µs */
  constructor(sink: RecordSink, seq = 0, at: Micros = 0, segments?: Segments) {
    this.#segments = segments;
    this.#sink = sink;
    this.#seq = seq;
    this.#at = at;
  }

  /** `seq` of the next record. */
  get seq(): number {
    return this.#seq;
  }

  /** Sets the time of the next records, and returns it. */
  advance(now: Micros): Micros {
    if (now > this.#at) this.#at = now;
    return this.#at;
  }

  /** Writes a record and returns its `seq`. */
  write(told: RecordContent, host: string, cause: number | null): number {
    const seq = this.#seq++;
    const { type, kind, data } = told;
    this.#sink.write({ seq, at: this.#at, host, type, kind, data, cause });
    if (type === "fact" && this.#segments !== undefined) {
      const key = JSON.stringify([host, kind, data.unit]);
      this.#latest.delete(key);
      this.#latest.set(key, { fact: told, host });
      if (this.#latest.size > LATEST_MAX)
        this.#latest.delete(this.#latest.keys().next().value ?? "");
    }
    return seq;
  }

  /** Goes on in a new file if this one is full. That file can be read and verified without the others. */
  rotateIfFull(machines: () => readonly unknown[]): void {
    if (this.#segments?.isFull() !== true) return;
    this.end();
    this.#sink = this.#segments.next();
    const data = { machines: machines() };
    const cause = this.write({ type: "stimulus", kind: WORLD_CONTINUED, data }, "", null);
    const recap = this.#segments.recap?.() ?? [...this.#latest.values()];
    for (const { fact, host } of recap) this.write(fact, host, cause);
    this.flush();
  }

  flush(): void {
    this.#sink.flush();
  }

  /** Writes the end record and closes the log. */
  end(): void {
    try {
      this.write({ type: "end", kind: "end", data: {} }, "", null);
    } finally {
      this.#sink.close();
    }
  }
}
