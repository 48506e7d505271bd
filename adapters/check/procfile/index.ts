/** Reads a Procfile as foreman does, and finds the Go package or the JavaScript file behind each of its commands. */
export { type ProcfileOptions, readCheckouts } from "./checkouts.js";
export { type Command, commandsOf } from "./commands.js";
export { quotableOf, withoutPassword } from "./database-url.js";
export { defaultLineOf, START_FILES } from "./default-lines.js";
export { hostOf } from "./lines.js";
export { absentKinds, namedDatabases, neededDatabases, portOfKind, variablesOf } from "./needs.js";
export { migrates, runsDatabase } from "./release.js";
export { installCommandFor, isInstalled, kindOf } from "./supplied.js";
export { exampleFor } from "./variables.js";
