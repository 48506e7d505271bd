/**
 * Reads the files that users name, with a limit on their size.
 *
 *     const bytes = readInput("hosts.txt"); // throws FileTooLarge for /dev/zero
 */
export { FileTooLarge, isWhole, readInput, readParts, readRest, readStart } from "./input-file.js";
export { filesOf, type LintFile } from "./lint-files.js";
export { badValue, InputError } from "./problems.js";
