/**
 * The files behind `orrery replay`: a log that still grows, the lines of real logs, and the user's notes.
 *
 *     await openReplay(log, { tail: logTail(reader, reader.status), notes: notesFile("run.orlog") });
 */

export { lineNotes, notedLines } from "./line-notes.js";
export { logFiles } from "./log-files.js";
export { logTail } from "./log-tail.js";
export { notesFile, type SavedNotes } from "./notes-file.js";
