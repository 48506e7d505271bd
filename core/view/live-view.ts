import type { LogHeader } from "../kernel/index.js";
import { Draft, initialView } from "./draft.js";
import { applyRecord } from "./fold.js";
import type { FoldRecord } from "./fold-record.js";
import { HostNames } from "./host-names.js";
import type { ClusterView, HostView } from "./view.js";

/** The state of a cluster while its log is being written. Unlike a `Timeline`, it keeps no record. */
export class LiveView {
  readonly #draft: Draft;
  #index = -1;
  #latest: ClusterView | null = null;

  constructor(header: LogHeader) {
    this.#draft = new Draft(initialView(header), HostNames.of(header));
  }

  /** Applies the next record. */
  append(record: FoldRecord): void {
    this.#draft.names.learnFrom(record);
    applyRecord(this.#draft, ++this.#index, record);
    this.#latest = null;
  }

  /** A host as it is now, without the cost of `latest`. The next record may change it. */
  host(name: string): HostView | undefined {
    return this.#draft.hosts[this.#draft.findHost(name)];
  }

  /** Names of the hosts, as far as the records have told them. */
  get names(): HostNames {
    return this.#draft.names;
  }

  /** The view after the last record, which later records don't change. */
  get latest(): ClusterView {
    this.#latest ??= this.#draft.freeze();
    return this.#latest;
  }
}
