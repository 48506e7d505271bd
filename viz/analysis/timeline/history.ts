import type { LogHeader, LogRecord } from "../../../core/kernel/index.js";
import type { ClusterView } from "../../../core/view/index.js";
import {
  applyRecord,
  Draft,
  factOfRecording,
  HostNames,
  initialView,
} from "../../../core/view/index.js";
import { Chronicle, type SavedChronicle } from "./chronicle.js";
import { Indexes } from "./indexes.js";

/** Records that a reader can jump to. */
export interface Marks {
  readonly violations: Indexes;
  /** Beginnings and ends of faults. */
  readonly faults: Indexes;
  /** Records after which another host leads, or none. */
  readonly leaders: Indexes;
}

/** A history without its chronicle, as plain data. */
export interface SavedHistory {
  readonly latest: ClusterView;
  readonly machines: ReadonlyMap<string, string>;
  readonly violations: Uint32Array;
  readonly faults: Uint32Array;
  readonly leaders: Uint32Array;
}

/** What is collected while the records of a log pass by: the latest view, names, marks and the chronicle. */
export class History {
  readonly names: HostNames;
  readonly marks: Marks;
  readonly #tail: Draft;
  #leader: ClusterView["leader"];
  #latest: ClusterView | null;
  #chronicle: Chronicle | null = null;
  readonly #savedChronicle: () => SavedChronicle | null;

  /**
   * @param saved - an earlier history of this log, to continue it
   * @param savedChronicle - loads its chronicle when it is first needed, because it can be large
   */
  constructor(
    header: LogHeader,
    saved: SavedHistory | null = null,
    savedChronicle: () => SavedChronicle | null = () => null,
  ) {
    this.names = HostNames.of(header);
    for (const [machine, host] of saved?.machines ?? []) this.names.learn(machine, host);
    this.marks = {
      violations: Indexes.of(saved?.violations),
      faults: Indexes.of(saved?.faults),
      leaders: Indexes.of(saved?.leaders),
    };
    this.#latest = saved?.latest ?? null;
    this.#tail = new Draft(this.#latest ?? initialView(header), this.names);
    this.#leader = this.#tail.cluster.leader;
    this.#savedChronicle = savedChronicle;
  }

  /** Adds the record with this index. */
  append(index: number, record: LogRecord): void {
    const { chronicle } = this;
    this.names.learnFrom(record);
    applyRecord(this.#tail, index, record);
    chronicle.follow(this.#tail, index, factOfRecording(record, this.names) ?? record);
    this.#mark(index, record);
    this.#latest = null;
  }

  /** The view after the last record. */
  get latest(): ClusterView {
    this.#latest ??= this.#tail.freeze();
    return this.#latest;
  }

  get chronicle(): Chronicle {
    this.#chronicle ??= new Chronicle(this.#savedChronicle(), this.latest);
    return this.#chronicle;
  }

  save(): SavedHistory {
    const { violations, faults, leaders } = this.marks;
    return {
      latest: this.latest,
      machines: this.names.machines,
      violations: violations.toArray(),
      faults: faults.toArray(),
      leaders: leaders.toArray(),
    };
  }

  #mark(index: number, record: LogRecord): void {
    const leader = this.#tail.cluster.leader;
    if (leader !== this.#leader) {
      this.#leader = leader;
      this.marks.leaders.push(index);
    }
    if (record.type !== "fact") return;
    if (record.kind === "invariant.violated") this.marks.violations.push(index);
    else if (record.kind === "fault.begin" || record.kind === "fault.end") {
      this.marks.faults.push(index);
    }
  }
}
