/** Reads a Procfile as foreman does, and finds the Go package or the JavaScript file behind each of its commands. */
export { type ProcfileOptions, readCheckouts, type VersionedLine } from "./checkouts.js";
export { type Command, commandsOf } from "./commands.js";
export { quotableOf, urlOf, withoutPassword } from "./database-url.js";
export { defaultCommandIn, defaultLineOf, START_FILES } from "./default-lines.js";
export type { Entries, Entry } from "./entries.js";
export { foldersAbove } from "./folders.js";
export { hostOf } from "./lines.js";
export { absentKinds, namedDatabases, neededDatabases, portOfKind, variablesOf } from "./needs.js";
export { migrates, runsDatabase } from "./release.js";
export { installCommandFor, isInstalled, kindOf } from "./supplied.js";
export { exampleFor, isExample } from "./variables.js";
export { startsOnlyPages } from "./wrappers.js";
