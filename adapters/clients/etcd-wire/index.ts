/**
 * Converts between the messages of etcd's v3 API and the values of `core/models/etcd`. It is apart from the clients, so that
 * a command that only reads messages does not load gRPC.
 */

export type { CallName, CallRequest } from "./calls.js";
export { statusOf, WireRefusal } from "./error.js";
export {
  bytes,
  bytesAt,
  headerMessage,
  idAt,
  intAt,
  isWire,
  messageAt,
  signedId,
  type Wire,
} from "./fields.js";
export { keyValueMessage } from "./kv.js";
export { readWatchRequest, readWatchResponse, WATCH_PATH, watchResponseMessage } from "./watch.js";
export { callAt, isCallResult, readRequest, readResponse, writeResult } from "./wire.js";
