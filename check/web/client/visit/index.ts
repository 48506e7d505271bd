/**
 * A visit shows a check what to do: it is what a browser or a script has sent, with the replies.
 *
 * The replay sends its requests one at a time, and leaves out WebSockets, event streams, Socket.IO, and requests whose body the
 * file lacks. A value is taken from the new reply only if it has five characters, and a digit or a capital letter after a small
 * one, because smaller ids repeat by themselves. There is no verdict if a page lacks a typed text for 7 s, and a warning if a page
 * gets another status.
 *
 * For its drills, a check tries up to 30 writes whose text a later GET shows, and prefers a read of one entry to a list. It prints
 * its choice as `--replay --write 'POST /boards/… text={value}' --read 'GET /cards/{new_id}'`. There a star is any value,
 * `text={value}` a field that gets a new word, and `{new_id}` a value from the write's reply. If a write is refused, the client
 * repeats the last login: a request with one password field that also works without cookies.
 */
export { type DoorMessage, holdDoor } from "./door.js";
export { fieldsOf, isPassword } from "./fields.js";
export { runTests } from "./file.js";
export { type HarEntry, isAsset, readHar, visitFileOf } from "./har.js";
export { type Recording, Replay, recordTests } from "./replay.js";
export { proposalsIn } from "./templates.js";
export { isRead, Visit } from "./visit.js";
