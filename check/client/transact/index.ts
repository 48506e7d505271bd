/** Calls the export `transact` of the user's module. */
export { readEntry, writeEntry } from "./entries.js";
export { type Ending, Sessions } from "./sessions.js";
