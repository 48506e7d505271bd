/**
 * Converts between the messages of etcd's v3 API and the values of `core/models/etcd`. It is apart from the clients, so that
 * a command that only reads messages does not load gRPC.
 */

export type { CallName, CallRequest, CallResult } from "./calls.js";
export { codeNumber, failureOf, statusOf, WireRefusal } from "./error.js";
export {
  bytes,
  bytesAt,
  headerMessage,
  idAt,
  intAt,
  isWire,
  messageAt,
  readHeader,
  signedId,
  type Wire,
} from "./fields.js";
export { keyValueMessage } from "./kv.js";
export {
  readWatchRequest,
  readWatchResponse,
  WATCH_PATH,
  watchRequestMessage,
  watchResponseMessage,
} from "./watch.js";
export {
  callAt,
  isCallResult,
  pathOf,
  readRequest,
  readResponse,
  writeRequest,
  writeResult,
} from "./wire.js";
