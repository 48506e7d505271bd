/** A visit shows a check what to do: it is what a browser or a script has sent, with the replies. */
export { type DoorMessage, holdDoor } from "./door.js";
export { fieldsOf, isPassword } from "./fields.js";
export { runTests } from "./file.js";
export { type HarEntry, isAsset, readHar, visitFileOf } from "./har.js";
export { type Recording, Replay, recordTests } from "./replay.js";
export { proposalsIn } from "./templates.js";
export { isRead, Visit } from "./visit.js";
