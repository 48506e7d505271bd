import type { LogHeader, Micros } from "../../../kernel/index.js";
import { type FoldRecord, factOfRecording, fieldsOf, LiveView } from "../../../view/index.js";
import type { Invariant, InvariantContext, InvariantWatch, SeenFact } from "./invariant.js";
import { FACT_INVARIANTS } from "./table.js";

/** What a `FactMonitor` needs from whoever feeds it. */
export interface FactMonitorOptions extends Partial<Pick<InvariantContext, "isExcused">> {
  /** Invariants besides `FACT_INVARIANTS`, by name. */
  readonly more?: Readonly<Record<string, Invariant>> | undefined;
  violate(invariant: string, detail: string, hosts: readonly string[]): void;
}

type Observer = (fact: SeenFact) => void;

/** Checks invariants on the facts of a run or a log, and on the view that they give. */
export class FactMonitor {
  /** Whether an invariant has a deadline, so that `elapse` has to be called. */
  isWaiting = false;

  readonly #view: LiveView;
  readonly #observers = new Map<string, Observer[]>();
  readonly #all: readonly Observer[];
  readonly #timed: readonly InvariantWatch[];

  constructor(header: LogHeader, { more, violate, isExcused = () => false }: FactMonitorOptions) {
    const view = new LiveView(header);
    this.#view = view;
    const watches = Object.entries<Invariant>({ ...FACT_INVARIANTS, ...more }).map(
      ([name, { watch }]) =>
        watch({ view, isExcused, violate: (detail, hosts) => violate(name, detail, hosts) }),
    );
    for (const [kind, observer] of watches.flatMap(({ on }) => Object.entries(on))) {
      this.#observers.set(kind, [...(this.#observers.get(kind) ?? []), observer]);
    }
    this.#all = this.#observers.get("*") ?? [];
    this.#timed = watches.filter(({ elapse }) => elapse !== undefined);
  }

  observe(record: FoldRecord): void {
    this.#view.append(record);
    if (record.type !== "fact") return;
    const { kind, host, at, data } = factOfRecording(record, this.#view.names) ?? record;
    const observers = this.#observers.get(kind);
    if (observers === undefined && this.#all.length === 0) return;
    const fact = { kind, host, at, fields: fieldsOf(data) };
    for (const observer of observers ?? []) observer(fact);
    for (const observer of this.#all) observer(fact);
    this.isWaiting = true;
  }

  /** Lets time pass. Call it when all facts of one moment were observed. */
  elapse(at: Micros): void {
    this.isWaiting = false;
    for (const watch of this.#timed) if (watch.elapse?.(at) === true) this.isWaiting = true;
  }
}

/** A violation that the facts of a log show. */
export interface LoggedViolation {
  readonly invariant: string;
  readonly detail: string;
  readonly hosts: readonly string[];
  /** Time and `seq` of the record by which it was certain. */
  readonly at: Micros;
  readonly seq: number;
}

/** Checks `FACT_INVARIANTS` on a log that no simulator has checked, such as a recording of real hosts. */
export function violationsIn(header: LogHeader, records: Iterable<FoldRecord>): LoggedViolation[] {
  const found = new Map<string, LoggedViolation>();
  let place = { at: 0, seq: 0 };
  const monitor = new FactMonitor(header, {
    violate(invariant, detail, hosts) {
      const key = JSON.stringify([invariant, hosts]);
      if (!found.has(key)) found.set(key, { invariant, detail, hosts, ...place });
    },
  });
  for (const record of records) {
    // A log has no record for the passing of time, so a deadline may have passed since the last one.
    place = { at: record.at, seq: record.seq };
    if (monitor.isWaiting) monitor.elapse(record.at);
    monitor.observe(record);
  }
  return [...found.values()];
}
