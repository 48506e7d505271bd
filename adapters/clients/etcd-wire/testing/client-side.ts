import type { WatchMessage } from "../../../../core/models/etcd/index.js";
import { type GrpcCode, type V3Failure, v3Failure } from "../../../../core/models/etcd/index.js";
import type { CallName } from "../calls.js";
import { CODES } from "../error.js";
import { bytes, type Wire } from "../fields.js";
import { CALLS } from "../wire.js";

/** Converts a client's message on a watch stream to protobuf. */
export function watchRequestMessage(message: WatchMessage): Wire {
  switch (message.type) {
    case "create":
      return {
        create_request: {
          key: bytes(message.key),
          ...(message.rangeEnd === undefined ? {} : { range_end: bytes(message.rangeEnd) }),
          start_revision: String(message.startRevision ?? 0),
          progress_notify: message.progressNotify === true,
          filters: [
            ...(message.noPut === true ? ["NOPUT"] : []),
            ...(message.noDelete === true ? ["NODELETE"] : []),
          ],
          prev_kv: message.prevKv === true,
          watch_id: String(message.watchId ?? 0),
          fragment: message.fragment === true,
        },
      };
    case "cancel":
      return { cancel_request: { watch_id: String(message.watchId) } };
    case "progress":
      return { progress_request: {} };
  }
}

/** Number of a gRPC status code. */
export function codeNumber(code: GrpcCode): number {
  return CODES[code];
}

/** Converts a gRPC status to an error of a member; null for a code that etcd never returns. */
export function failureOf(code: number, details: string): V3Failure | null {
  for (const name of Object.keys(CODES)) {
    if (isCode(name) && CODES[name] === code) return v3Failure(name, details);
  }
  return null;
}

function isCode(name: string): name is GrpcCode {
  return Object.hasOwn(CODES, name);
}

/** gRPC path of a call, such as `/etcdserverpb.KV/Range`. */
export function pathOf(name: CallName): string {
  return CALLS[name].path;
}
