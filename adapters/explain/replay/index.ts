/**
 * The files behind `orrery replay`: a log that still grows, and the user's notes.
 *
 *     await openReplay(log, { tail: logTail(reader, reader.status), notes: notesFile("run.orlog") });
 */

export { lineNotes } from "./line-notes.js";
export { logTail } from "./log-tail.js";
export { notesFile, type SavedNotes } from "./notes-file.js";
