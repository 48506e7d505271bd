/**
 * Reads a Procfile as foreman does, and finds the Go package or the JavaScript file behind each of its commands.
 *
 * A `prestart` script is skipped with a warning. For a watcher such as nodemon, its file runs. With any other shell syntax, a real
 * shell runs the command as a native program, where `go run` is unsupported. `.env` has the syntax of `node --env-file`, and
 * `HOME` is /tmp. A supplied database needs no password, syncs each commit, and offers TLS only to `?sslmode=require`, because TLS
 * hides the statements from reports.
 */
export { type ProcfileOptions, readCheckouts, type VersionedLine } from "./checkouts.js";
export { type Command, commandsOf } from "./commands.js";
export { quotableOf, urlOf, withoutPassword } from "./database-url.js";
export { defaultCommandIn, defaultLineOf, START_FILES } from "./default-lines.js";
export type { Entries, Entry } from "./entries.js";
export { foldersAbove, textAt } from "./folders.js";
export { hostOf, linesOfDatabases } from "./lines.js";
export { absentKinds, namedDatabases, neededDatabases, portOfKind, variablesOf } from "./needs.js";
export { migrates, runsDatabase } from "./release.js";
export { installCommandFor, isInstalled, kindOf } from "./supplied.js";
export { exampleFor, isExample } from "./variables.js";
export { startsOnlyPages } from "./wrappers.js";
