export { Conversation } from "./conversation.js";
export { kindOfMessage, payloadOfFrame } from "./message-kind.js";
export type { Statement } from "./protocol.js";
export { sqliteStatement } from "./sqlite.js";
export { gistOf, oneLine } from "./text.js";
