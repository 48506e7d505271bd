/** Reads a Procfile as foreman does, and finds the Go package or the JavaScript file behind each of its commands. */
export { type ProcfileOptions, readCheckouts } from "./checkouts.js";
export { type Command, commandsOf } from "./commands.js";
export { hostOf } from "./lines.js";
