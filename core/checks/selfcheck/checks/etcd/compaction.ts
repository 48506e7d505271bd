import { MINUTE, type Micros, SECOND } from "../../../../kernel/index.js";
import type { AutoCompaction, Revision } from "../../../../models/etcd/index.js";

/** How much of a period the clock of a member and the interval between its records may add or take. */
const TOLERANCE = 0.25;

/** Mode `revision` looks this often, says etcd's documentation of --auto-compaction-mode. */
const REVISION_INTERVAL: Micros = 5 * MINUTE;

/** Later than this a compaction that is due has been applied. */
const APPLIED_WITHIN: Micros = SECOND;

/**
 * The revisions of a store over time, from which follows what automatic compaction may remove: nothing that is newer
 * than the retention of --auto-compaction-retention, but everything that is much older.
 */
export class RetainedHistory {
  readonly #settings: AutoCompaction;
  /** The newest revision from a time on, oldest first. */
  readonly #revisions: { readonly at: Micros; readonly revision: Revision }[] = [];

  constructor(settings: AutoCompaction) {
    this.#settings = settings;
  }

  /** Notes the newest revision. */
  record(revision: Revision, at: Micros): void {
    const last = this.#revisions.at(-1);
    if (last === undefined || last.revision !== revision) this.#revisions.push({ at, revision });
  }

  /** Says why a compaction removes too much; null if it doesn't. */
  tooMuch(compacted: Revision, at: Micros): string | null {
    const { mode, retention } = this.#settings;
    const most =
      mode === "revision"
        ? this.#at(at) - retention
        : this.#at(at - Math.floor(retention * (1 - TOLERANCE)));
    if (compacted <= most) return null;
    return `compacted at ${compacted}, although its retention only allows ${most}`;
  }

  /** Says what should have been removed since `calm`, when the cluster was disturbed for the last time; or null. */
  tooLittle(compacted: Revision, calm: Micros, at: Micros): string | null {
    const { mode, retention } = this.#settings;
    const period = mode === "revision" ? REVISION_INTERVAL : 2 * retention;
    const since = at - Math.ceil(period * (1 + TOLERANCE)) - APPLIED_WITHIN;
    if (since < calm) return null;
    const least = this.#at(since) - (mode === "revision" ? retention : 0);
    // The first revision of a store is empty.
    if (least <= 1 || compacted >= least) return null;
    return `compacted at ${compacted}, although its retention ended at ${least}`;
  }

  /** The newest revision at a time. */
  #at(time: Micros): Revision {
    for (let i = this.#revisions.length - 1; i >= 0; i--) {
      const one = this.#revisions[i];
      if (one !== undefined && one.at <= time) return one.revision;
    }
    return 0;
  }
}
