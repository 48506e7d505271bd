import type { LogHeader, LogRecord } from "../kernel/index.js";
import { Draft, initialView } from "./draft.js";
import { applyRecord } from "./fold.js";
import { HostNames } from "./host-names.js";
import type { ClusterView } from "./view.js";

/** The state of a cluster while its log is being written. Unlike a `Timeline`, it keeps no record. */
export class LiveView {
  readonly #draft: Draft;
  #index = -1;
  #latest: ClusterView | null = null;

  constructor(header: LogHeader) {
    this.#draft = new Draft(initialView(header), HostNames.of(header));
  }

  /** Applies the next record. */
  append(record: LogRecord): void {
    this.#draft.names.learnFrom(record);
    applyRecord(this.#draft, ++this.#index, record);
    this.#latest = null;
  }

  /** The view after the last record, which later records don't change. */
  get latest(): ClusterView {
    this.#latest ??= this.#draft.freeze();
    return this.#latest;
  }
}
