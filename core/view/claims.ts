import { SECOND } from "../kernel/index.js";
import { factFields } from "./facts/index.js";
import { type Fields, fieldsOf, numberOf, textOf } from "./fields.js";
import type { FoldRecord } from "./fold-record.js";

/** One call of `say(what, value)` by a user's program. */
export interface Said<Value = unknown> {
  /** The copy, such as `app-2`. */
  readonly who: string;
  readonly what: string;
  /** As it is after a trip through JSON. */
  readonly value: Value;
  /** True time since the start of the run, whatever the clock of its host shows. */
  readonly seconds: number;
  /** Number of its record in the log. */
  readonly seq: number;
}

/** A living copy of a program: its name, and under each `what` the latest value that this process has said. */
export interface ProgramNow {
  readonly name: string;
  readonly [what: string]: unknown;
}

/** A process of a copy, from its start to its end. */
export interface LivingCopy {
  readonly name: string;
  readonly host: string;
  /** Number of the record of its start. */
  readonly since: number;
  readonly latest: ReadonlyMap<string, Said>;
}

/** The copy that a fact `program.…` is about. */
export function copyOf(host: string, fields: Fields): string {
  return textOf(fields, "copy") || host;
}

/** The value of a fact `program.said`. Logs have it as JSON text, because their numbers are integers. */
export function valueSaid({ value }: Fields): unknown {
  if (typeof value !== "string") return value;
  try {
    return JSON.parse(value);
  } catch {
    return value;
  }
}

type Copy = LivingCopy & { readonly latest: Map<string, Said>; readonly unit: unknown };

/** What users' programs and daemons have said so far, and which of their copies live. */
export class Claims {
  /** The kinds of facts that `append` reads. */
  static readonly KINDS: readonly string[] = [
    "program.said",
    "program.started",
    "program.ended",
    "host.daemon-said",
    "host.daemon-started",
    "host.daemon-ended",
    "criu.frozen",
    "criu.restored",
    "host.down",
    "fault.begin",
    "fault.end",
  ];
  readonly #said = new Map<string, Said[]>();
  readonly #living = new Map<string, Copy>();
  /** Copies in a checkpoint. They return with what they had said. */
  readonly #frozen = new Map<string, Copy>();
  /** Hosts that do not execute, by the IDs of the faults. */
  readonly #paused = new Map<string, string>();
  readonly #prototype: object;
  readonly #nameOf: (node: number) => string;
  /** Whether any copy has started. */
  hasStarted = false;

  /**
   * @param nameOf - returns the name of a node of the log
   * @param prototype - that of each claim, as in `NowOptions`
   */
  constructor(nameOf: (node: number) => string, prototype: object = Object.prototype) {
    this.#prototype = prototype;
    this.#nameOf = nameOf;
  }

  /** Applies the next record. */
  append({ type, kind, host, data, at, seq }: FoldRecord): void {
    if (type !== "fact") return;
    const fields = fieldsOf(data);
    const name = copyOf(host, fields);
    if (kind === "program.said" || kind === "host.daemon-said") {
      const what = textOf(fields, "what");
      const said = {
        __proto__: this.#prototype,
        who: name,
        what,
        value: valueSaid(fields),
        seconds: at / SECOND,
        seq,
      };
      const earlier = this.#said.get(what);
      if (earlier === undefined) this.#said.set(what, [said]);
      else earlier.push(said);
      this.#living.get(name)?.latest.set(what, said);
    } else if (kind === "program.started" || kind === "host.daemon-started") {
      this.hasStarted = true;
      this.#living.set(name, { name, host, since: seq, latest: new Map(), unit: fields.unit });
      this.#frozen.delete(name);
    } else if (kind === "program.ended" || kind === "host.daemon-ended") this.#living.delete(name);
    else if (kind === "criu.frozen" || kind === "criu.restored") {
      const [from, to] =
        kind === "criu.frozen" ? [this.#living, this.#frozen] : [this.#frozen, this.#living];
      const copy = from.get(name);
      if (copy === undefined || copy.unit !== fields.unit) return;
      from.delete(name);
      to.set(name, copy);
    } else if (kind === "host.down") {
      for (const copy of this.#living.values()) {
        if (copy.host === host) this.#living.delete(copy.name);
      }
    } else if (kind === "fault.begin") {
      const { id, fault } = factFields(kind, data);
      if (fault.kind === "pause") this.#paused.set(id, this.#nameOf(numberOf(fault, "host")));
      if (fault.kind === "pause-copy") this.#paused.set(id, textOf(fault, "host"));
    } else if (kind === "fault.end") this.#paused.delete(factFields(kind, data).id);
  }

  /** All that was said under one word, in order. */
  said(what: string): readonly Said[] {
    return this.#said.get(what) ?? [];
  }

  /** The words that were said. */
  get words(): readonly string[] {
    return [...this.#said.keys()];
  }

  /** The copies that run or are paused, by name. */
  get living(): readonly LivingCopy[] {
    const copies = [...this.#living.values()];
    return copies.sort((a, b) => a.name.length - b.name.length || (a.name < b.name ? -1 : 1));
  }

  isPaused({ host }: LivingCopy): boolean {
    return [...this.#paused.values()].includes(host);
  }
}
