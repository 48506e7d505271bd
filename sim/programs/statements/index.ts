export { Conversation } from "./conversation.js";
export type { Statement } from "./protocol.js";
export { sqliteStatement } from "./sqlite.js";
export { gistOf, oneLine } from "./text.js";
