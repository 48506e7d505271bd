import { type Micros, SECOND } from "../../../kernel/index.js";
import type { ClientReply, Revision, WatchMessage } from "../../../models/etcd/index.js";
import { firstRevision } from "../evidence.js";
import type { ClientWatch } from "../history.js";
import { inStoreRange } from "../request.js";
import { WATCH_CHECKS } from "../watch-checks.js";
import { refusalFor } from "./auth-model.js";
import type { ExploredRequest } from "./explored-request.js";
import { LAG, type V3Timeline } from "./v3-timeline.js";

/** A member has applied a change, and its watcher has received it, this long after the first member applied it. */
const DELIVERED_WITHIN: Micros = SECOND;

/** Progress notifications with this id are for all watches of a stream. */
const ALL_WATCHES = -1;

/**
 * Checks all watches of a stream: each keeps the guarantees of etcd's API, and in a calm run it has received everything up
 * to shortly before its end. Returns what is wrong, or null.
 */
export function wrongStream(
  explored: ExploredRequest,
  timeline: V3Timeline,
  calm: boolean,
): string | null {
  const replay = timeline.replay();
  const compactedBy = (at: Micros): Revision => timeline.at(at).compacted;
  const created = explored.told.filter(({ reply }) => isCreated(reply));
  for (const [i, message] of explored.messages.entries()) {
    if (message.type !== "create") continue;
    // Members reply in the order of the requests.
    const access = accessTo(explored, message, created[i], timeline);
    if (access === "refused") continue;
    if (access !== "granted") return `watch ${message.watchId}: ${access}`;
    const watch = watchOf(explored, message);
    for (const check of Object.values(WATCH_CHECKS)) {
      const wrong = check(watch, { replay, compactedBy });
      if (wrong !== null) return `watch ${message.watchId}: ${wrong}`;
    }
    const left = explored.hungUp?.why === "left" ? explored.hungUp.at : null;
    const missing = calm && left !== null ? missingAt(watch, timeline, left) : null;
    if (missing !== null) return `watch ${message.watchId}: change ${missing} never arrived`;
  }
  return null;
}

function isCreated(reply: ClientReply): boolean {
  return "header" in reply && reply.result.op === "watch-response" && reply.result.created;
}

/** Whether a watch was refused, and had to be. Returns what is wrong if it is not as the user's permissions say. */
function accessTo(
  { asked, user }: ExploredRequest,
  { key, rangeEnd }: CreateMessage,
  created: ExploredRequest["told"][number] | undefined,
  timeline: V3Timeline,
): string {
  if (created === undefined || !("header" in created.reply)) return "granted";
  const { result } = created.reply;
  const isRefused = result.op === "watch-response" && result.canceled;
  // The member has not applied the client's login yet, or has restarted since.
  if (isRefused && result.cancelReason.endsWith("invalid auth token")) return "refused";
  const range = { op: "kv-range", key, ...(rangeEnd === undefined ? {} : { rangeEnd }) } as const;
  const mayBe = timeline.during(asked - LAG, created.at).map(({ auth, keys }) => {
    const header = user === null ? null : { user, revision: auth.revision };
    return refusalFor(auth, keys, range, header) !== null;
  });
  if (mayBe.includes(isRefused)) return isRefused ? "refused" : "granted";
  return isRefused ? `refused, although ${user} may read this` : `${user} may not read this`;
}

type CreateMessage = Extract<WatchMessage, { readonly type: "create" }>;

function watchOf(
  { client, member, asked, told }: ExploredRequest,
  message: CreateMessage,
): ClientWatch {
  const { type: _, watchId, ...request } = message;
  const responses: ClientWatch["told"] = [];
  for (const { at, reply } of told) {
    if (!("header" in reply) || reply.result.op !== "watch-response") continue;
    const { result, header } = reply;
    // The refusal of another watch has this id too.
    const isForAll = result.watchId === ALL_WATCHES && !result.created;
    if (result.watchId !== watchId && !isForAll) continue;
    responses.push({ at, told: { ...result, revision: header.revision } });
  }
  return { client, member, request, opened: asked, told: responses };
}

/** The first change that a watch should have received by `left`, or null. */
function missingAt(watch: ClientWatch, timeline: V3Timeline, left: Micros): Revision | null {
  const { request, told } = watch;
  const from = firstRevision(request, told);
  if (from === null) return told.length === 0 && watch.opened < left - DELIVERED_WITHIN ? 0 : null;
  if (told.some((one) => one.told.canceled)) return null;
  const received = new Set(told.flatMap((one) => one.told.events.map(({ kv }) => kv.modRevision)));
  for (const { effect, at } of timeline.moments) {
    const { revision } = effect.state;
    if (at > left - DELIVERED_WITHIN) return null;
    if (revision < from || received.has(revision)) continue;
    const isDue = effect.changes.some(
      ({ key, kv }) =>
        inStoreRange(key, request.key, request.rangeEnd) &&
        (kv === null ? request.noDelete : request.noPut) !== true,
    );
    if (isDue) return revision;
  }
  return null;
}
