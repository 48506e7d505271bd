/**
 * Reads what users give: files, with a limit on their size, and the options of a run.
 *
 *     const bytes = readInput("hosts.txt"); // throws FileTooLarge for /dev/zero
 */
export { FileTooLarge, isWhole, readInput, readParts, readRest, readStart } from "./input-file.js";
export { type JsonPiece, type JsonSink, JsonSplitter } from "./json-splitter.js";
export { filesOf, type LintFile } from "./lint-files.js";
export { badValue, InputError } from "./problems.js";
export { readSafeguard, SEED_MAX } from "./run-options.js";
