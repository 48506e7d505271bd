import type { Micros } from "../../kernel/index.js";
import type { Event, Revision } from "../../models/etcd/index.js";
import { firstRevision, isProgress } from "./evidence.js";
import type { ReceivedWatchResponse } from "./facts.js";
import type { ClientWatch } from "./history.js";
import { sameKeyValue } from "./model.js";
import type { Replay } from "./replay.js";
import { type Change, inStoreRange } from "./request.js";

/**
 * What a watch is compared with: the content of the store, and the revisions that may have been compacted.
 */
export interface WatchReference {
  /** Null if no order explains the calls. Then a watch is checked only for consistency. */
  readonly replay: Replay | null;
  /** The highest revision whose compaction had been requested by this time; 0 for none. */
  compactedBy(at: Micros): Revision;
}

/** Describes the first violation of a guarantee by a watch; null if there is none. */
type WatchCheck = (watch: ClientWatch, reference: WatchReference) => string | null;

/**
 * The guarantees of etcd's watches (api_guarantees.md, and validate/watch.go of the robustness tests), by
 * name.
 */
export const WATCH_CHECKS = {
  "watch-filter": filter,
  "watch-ordered": ordered,
  "watch-unique": unique,
  "watch-atomic": atomic,
  "watch-bookmarkable": bookmarkable,
  "watch-resumable": resumable,
  "watch-reliable": reliable,
  "watch-prev-kv": prevKv,
  "watch-is-create": isCreate,
} as const satisfies Record<string, WatchCheck>;

/** Every event matches the request. */
function filter({ request, told }: ClientWatch): string | null {
  return firstEvent(told, (event) =>
    inStoreRange(event.kv.key, request.key, request.rangeEnd) && !isFiltered(request, event.type)
      ? null
      : `${nameOf(event)} was not requested`,
  );
}

/** No event follows one of a later revision. */
function ordered({ told }: ClientWatch): string | null {
  let last: Revision = 0;
  return firstEvent(told, (event) => {
    const { modRevision } = event.kv;
    if (modRevision < last) return `${nameOf(event)} arrived after an event of revision ${last}`;
    last = modRevision;
    return null;
  });
}

/** No event is sent twice. */
function unique({ told }: ClientWatch): string | null {
  const seen = new Set<string>();
  return firstEvent(told, (event) => {
    const name = nameOf(event);
    if (seen.has(name)) return `${name} came twice`;
    seen.add(name);
    return null;
  });
}

/** The events of one revision are in one response; the parts of a fragmented response count as one. */
function atomic({ told }: ClientWatch): string | null {
  const finished = new Set<Revision>();
  let open = new Set<Revision>();
  for (const { told: response } of told) {
    for (const event of response.events) {
      const { modRevision } = event.kv;
      if (finished.has(modRevision))
        return `${nameOf(event)} arrived apart from other events of its revision`;
      open.add(modRevision);
    }
    if (response.fragment) continue;
    for (const revision of open) finished.add(revision);
    open = new Set();
  }
  return null;
}

/** After a progress notification no event up to its revision is missing. */
function bookmarkable(watch: ClientWatch, { replay }: WatchReference): string | null {
  const from = firstRevision(watch.request, watch.told);
  let bookmark: Revision = 0;
  let completeUpTo: Revision = 0;
  for (const { told } of watch.told) {
    for (const event of told.events) {
      const { modRevision } = event.kv;
      if (modRevision <= bookmark)
        return `${nameOf(event)} arrived after a progress notification for revision ${bookmark}`;
      completeUpTo = modRevision;
    }
    if (!isProgress(told)) continue;
    bookmark = Math.max(bookmark, told.revision);
    if (from === null || replay === null) continue;
    const missing = firstDue(watch, replay, Math.max(from, completeUpTo + 1), bookmark);
    if (missing !== null)
      return `a progress notification for revision ${bookmark} arrived before ${missing}`;
  }
  return null;
}

/** A watch from a revision starts with the first event at or after it, unless a later revision was compacted. */
function resumable(watch: ClientWatch, { replay }: WatchReference): string | null {
  const from = firstRevision(watch.request, watch.told);
  if (from === null) return null;
  const ended = watch.told.find(({ told }) => told.compactRevision > 0)?.told.compactRevision;
  if (ended !== undefined && from >= ended) {
    return `it ended because of the compaction at ${ended}, although it started at revision ${from}`;
  }
  const first = watch.told.flatMap(({ told }) => told.events)[0];
  if (first === undefined) return null;
  const { modRevision } = first.kv;
  if (modRevision < from)
    return `${nameOf(first)} arrived although the watch started at revision ${from}`;
  if (replay === null) return null;
  const missed = firstDue(watch, replay, from, modRevision - 1);
  return missed === null
    ? null
    : `${missed} is missing, although the watch started at revision ${from}`;
}

/** No event is missing between the first and the last, and each matches the store. */
function reliable(watch: ClientWatch, { replay }: WatchReference): string | null {
  const events = watch.told.flatMap(({ told }) => told.events);
  const first = events[0]?.kv.modRevision;
  const last = events.at(-1)?.kv.modRevision;
  if (replay === null || first === undefined || last === undefined) return null;
  const told = new Set(events.map(nameOf));
  for (let revision = first; revision <= last; revision++) {
    for (const change of dueAt(watch, replay, revision)) {
      const name = nameOfChange(change, revision);
      if (!told.has(name)) return `${name} is missing`;
    }
  }
  return firstEvent(watch.told, (event) => {
    const change = changeOf(replay, event);
    if (change === null) return `${nameOf(event)} never happened`;
    const same = change.kv === null || sameKeyValue(change.kv, event.kv);
    return same ? null : `${nameOf(event)} does not have the value of the store`;
  });
}

/** The previous value of an event is that of the revision before. It may be absent after a compaction. */
function prevKv(watch: ClientWatch, { replay, compactedBy }: WatchReference): string | null {
  if (replay === null || watch.request.prevKv !== true) return null;
  for (const { at, told } of watch.told) {
    for (const event of told.events) {
      const change = changeOf(replay, event);
      if (change === null) continue;
      const before = event.prevKv ?? null;
      if (sameKeyValue(change.before, before)) continue;
      if (before === null && compactedBy(at) >= event.kv.modRevision) continue;
      const found = before === null ? "none" : `that of revision ${before.modRevision}`;
      const wanted =
        change.before === null ? "none" : `that of revision ${change.before.modRevision}`;
      return `the previous value of ${nameOf(event)} is ${found}, expected ${wanted}`;
    }
  }
  return null;
}

/** A put creates its key if and only if the key did not exist. */
function isCreate(watch: ClientWatch, { replay }: WatchReference): string | null {
  if (replay === null) return null;
  return firstEvent(watch.told, (event) => {
    const change = changeOf(replay, event);
    if (change === null || event.type !== "put") return null;
    const made = event.kv.createRevision === event.kv.modRevision;
    if (made === (change.before === null)) return null;
    return `${nameOf(event)} says that it ${made ? "creates" : "changes"} its key, which ${made ? "existed" : "did not exist"}`;
  });
}

function isFiltered(request: ClientWatch["request"], type: Event["type"]): boolean {
  return type === "put" ? request.noPut === true : request.noDelete === true;
}

function firstEvent(
  told: readonly { readonly told: ReceivedWatchResponse }[],
  find: (event: Event) => string | null,
): string | null {
  for (const { told: response } of told) {
    for (const event of response.events) {
      const found = find(event);
      if (found !== null) return found;
    }
  }
  return null;
}

/** The changes of a revision that a watch has to send. */
function dueAt({ request }: ClientWatch, replay: Replay, revision: Revision): Change[] {
  return (replay.changes.get(revision) ?? []).filter(
    ({ key, kv }) =>
      inStoreRange(key, request.key, request.rangeEnd) &&
      !isFiltered(request, kv === null ? "delete" : "put"),
  );
}

/** The name of the first change that a watch has to send between two revisions, inclusive. */
function firstDue(watch: ClientWatch, replay: Replay, from: Revision, to: Revision): string | null {
  for (let revision = from; revision <= Math.min(to, replay.last); revision++) {
    const [change] = dueAt(watch, replay, revision);
    if (change !== undefined) return nameOfChange(change, revision);
  }
  return null;
}

function changeOf(replay: Replay, { type, kv }: Event): Change | null {
  const changes = replay.changes.get(kv.modRevision) ?? [];
  return (
    changes.find(
      (change) => change.key === kv.key && (change.kv === null) === (type === "delete"),
    ) ?? null
  );
}

function nameOf({ type, kv }: Event): string {
  return `the ${type} of ${JSON.stringify(kv.key)} at ${kv.modRevision}`;
}

function nameOfChange({ key, kv }: Change, revision: Revision): string {
  return `the ${kv === null ? "delete" : "put"} of ${JSON.stringify(key)} at ${revision}`;
}
