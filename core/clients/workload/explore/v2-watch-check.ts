import { type Micros, SECOND } from "../../../kernel/index.js";
import type { Revision, V2Request } from "../../../models/etcd/index.js";
import type { ExploredRequest } from "./explored-request.js";
import { changeMismatch } from "./v2-check.js";
import { isUnder, type V2Change, type V2Items } from "./v2-model.js";
import type { V2Timeline } from "./v2-timeline.js";

type WatchTrial = ExploredRequest & {
  readonly request: Extract<V2Request, { readonly op: "watch" }>;
};

/** What happened to the member of a watch. */
export interface WatchCircumstances {
  /** Whether the member received a snapshot. As in etcd, its watches then miss the changes that were in it. */
  readonly restored: boolean;
  /** Whether all members and links worked all the time. */
  readonly calm: boolean;
}

/** A member has applied a change, and its watcher has received it, this long after the first member applied it. */
const DELIVERED_WITHIN: Micros = SECOND;

/**
 * Compares what a watch received with the changes of its keys: each once, in order, and none left out. Returns what is
 * wrong, or null.
 */
export function wrongWatch(
  { request, asked, told, hungUp }: WatchTrial,
  timeline: V2Timeline,
  { restored, calm }: WatchCircumstances,
): string | null {
  const { waitIndex = 0, stream = false } = request;
  const first = told[0]?.reply;
  const start = first !== undefined && "action" in first ? first.etcdIndex : null;
  const expected = start === null ? [] : deliveries(request, timeline, start);
  let next = 0;
  for (const { reply } of told) {
    if ("unreachable" in reply || !("status" in reply)) return null;
    if (!reply.ok) return wrongError(reply.errorCode, waitIndex, timeline);
    if (!stream && next > 0) return "a watch that is not a stream received two changes";
    const index = reply.node.modifiedIndex;
    if (restored) next = Math.max(next, expected.indexOf(index, next));
    const due = expected[next];
    if (index !== due) {
      return `received change ${index}, but the next one was ${due ?? "not yet made"}`;
    }
    next++;
    const change = timeline.moments[index]?.change ?? null;
    const wrong = changeMismatch(reply, { change }, null);
    if (wrong !== null) return `change ${index}: ${wrong}`;
  }
  if (hungUp?.why !== "left" || restored || !calm || (next > 0 && !stream)) return null;
  const missed = (start === null ? unheard(request, timeline, asked) : expected).find(
    (index, i) => i >= next && (timeline.moments[index]?.at ?? 0) < hungUp.at - DELIVERED_WITHIN,
  );
  return missed === undefined ? null : `did not receive change ${missed}`;
}

/** Members keep the last thousand changes. */
const KEPT = 1000;

function wrongError(errorCode: number, waitIndex: Revision, { index }: V2Timeline): string | null {
  if (errorCode >= 300 && errorCode !== 401) return null;
  if (errorCode === 401 && index - waitIndex >= KEPT) return null;
  return `got error ${errorCode}`;
}

/** The indexes that a watch receives which began at index `start`. One from the past ends it, also a stream. */
function deliveries(
  request: WatchTrial["request"],
  { moments, index: last }: V2Timeline,
  start: Revision,
): Revision[] {
  const since = request.waitIndex ?? start + 1;
  for (let i = since; i <= start; i++) {
    const change = moments[i]?.change ?? null;
    if (change !== null && concernedLater(change, request)) return [i];
  }
  const found: Revision[] = [];
  for (let i = Math.max(since, start + 1); i <= last; i++) {
    const times = concerned(moments[i]?.change ?? null, moments[i - 1]?.items, request);
    for (let n = 0; n < times; n++) found.push(i);
  }
  return found;
}

/** The changes that a watch should have received for certain if it received nothing. */
function unheard(
  request: WatchTrial["request"],
  { moments, index: last }: V2Timeline,
  asked: Micros,
): Revision[] {
  const found: Revision[] = [];
  for (let i = request.waitIndex ?? 1; i <= last; i++) {
    const moment = moments[i];
    if (moment === undefined) continue;
    if (request.waitIndex === undefined && moment.at < asked + DELIVERED_WITHIN) continue;
    if (concerned(moment.change, moments[i - 1]?.items, request) > 0) found.push(i);
  }
  return found;
}

/**
 * How often a waiting watch receives a change. Changes of hidden items are only for watches of these items themselves. If
 * a directory is deleted, watches of everything in it receive this. etcd tells a stream twice that its key was deleted.
 */
function concerned(
  change: V2Change | null,
  before: V2Items | undefined,
  { key, recursive = false, stream = false }: WatchTrial["request"],
): number {
  if (change === null || change.refresh) return 0;
  const changed = change.item.key;
  if (changed === key) return change.isDeleted && stream ? 2 : 1;
  if (isUnder(key, changed)) {
    const rest = changed.slice(key === "/" ? 0 : key.length);
    return recursive && !rest.includes("/_") ? 1 : 0;
  }
  return change.isDeleted && isUnder(changed, key) && before?.has(key) === true ? 1 : 0;
}

/**
 * Whether a watch that begins later receives a change. It also receives those of hidden items, and deletions of
 * directories whose name its key merely begins with.
 */
function concernedLater(
  { action, item, before, refresh }: V2Change,
  { key, recursive = false }: WatchTrial["request"],
): boolean {
  if (refresh) return false;
  if (item.key === key || (recursive && isUnder(key, item.key))) return true;
  const removes = action === "delete" || action === "expire";
  return removes && before?.value === null && key.startsWith(item.key);
}
