import type {
  Event,
  ResponseHeader,
  WatchMessage,
  WatchResponse,
} from "../../../core/models/etcd/index.js";
import {
  bytesAt,
  flagAt,
  headerMessage,
  intAt,
  listAt,
  messageAt,
  messagesAt,
  present,
  textAt,
  type Wire,
} from "./fields.js";
import { keyValueMessage, readKeyValue } from "./kv.js";

/** gRPC path of the watch stream. */
export const WATCH_PATH = "/etcdserverpb.Watch/Watch";

/** Reads a client's message on a watch stream; null for an empty one, which etcd ignores. */
export function readWatchRequest(message: Wire): WatchMessage | null {
  const create = messageAt(message, "create_request");
  if (create !== null) {
    const filters = listAt(create, "filters");
    return {
      type: "create",
      key: bytesAt(create, "key"),
      ...present({
        rangeEnd: bytesAt(create, "range_end"),
        startRevision: intAt(create, "start_revision"),
        progressNotify: flagAt(create, "progress_notify"),
        prevKv: flagAt(create, "prev_kv"),
        noPut: filters.includes("NOPUT"),
        noDelete: filters.includes("NODELETE"),
        watchId: intAt(create, "watch_id"),
        fragment: flagAt(create, "fragment"),
      }),
    };
  }
  const cancel = messageAt(message, "cancel_request");
  if (cancel !== null) return { type: "cancel", watchId: intAt(cancel, "watch_id") };
  return messageAt(message, "progress_request") === null ? null : { type: "progress" };
}

/** Converts a response on a watch stream to protobuf. */
export function watchResponseMessage(header: ResponseHeader, response: WatchResponse): Wire {
  return {
    header: headerMessage(header),
    watch_id: String(response.watchId),
    created: response.created,
    canceled: response.canceled,
    compact_revision: String(response.compactRevision),
    cancel_reason: response.cancelReason,
    fragment: response.fragment,
    events: response.events.map((event) => ({
      type: event.type.toUpperCase(),
      kv: keyValueMessage(event.kv),
      ...(event.prevKv === undefined ? {} : { prev_kv: keyValueMessage(event.prevKv) }),
    })),
  };
}

/** Reads a response on a watch stream. */
export function readWatchResponse(message: Wire): WatchResponse {
  return {
    op: "watch-response",
    watchId: intAt(message, "watch_id"),
    created: flagAt(message, "created"),
    canceled: flagAt(message, "canceled"),
    compactRevision: intAt(message, "compact_revision"),
    cancelReason: textAt(message, "cancel_reason"),
    fragment: flagAt(message, "fragment"),
    events: messagesAt(message, "events").map(readEvent),
  };
}

function readEvent(message: Wire): Event {
  const prevKv = messageAt(message, "prev_kv");
  return {
    type: textAt(message, "type") === "DELETE" ? "delete" : "put",
    kv: readKeyValue(messageAt(message, "kv") ?? {}),
    ...(prevKv === null ? {} : { prevKv: readKeyValue(prevKv) }),
  };
}
