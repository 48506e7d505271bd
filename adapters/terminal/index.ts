/** Makes text from servers, clients and remote programs safe to print, and reports the errors that a server survives. */
export { reportError, surviveErrors } from "./errors.js";
export { printableJson, printableLines, printableStream } from "./text.js";
