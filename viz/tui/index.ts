/**
 * The screen of `orrery replay`. `state.ts` is a pure function from a state and an action to the next state,
 * `frame.ts` one from a state to the lines of the screen; `keys.ts` maps keys to actions.
 *
 *     await openReplay({ header, records }, { path: "run.orlog", start: "@12.5s" });
 */

export { parseAddress } from "./address.js";
export type { Rereading } from "./follow.js";
export type { Excerpt, FilePlace, Hits, LogFiles, Pattern } from "./log-files.js";
export type { LogTail } from "./log-tail.js";
export type { NoteBook } from "./note-book.js";
export {
  openReplay,
  type ReplayLog,
} from "./open-replay.js";
export type { FileGlimpse, Glimpse } from "./opening.js";
export { type Opening, showOpening } from "./show-opening.js";
export type { Note } from "./ui-state.js";
export { wantsColour, wantsLines } from "./wishes.js";
