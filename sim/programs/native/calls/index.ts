/** The system calls: a function for each, and a table for each subject. */

export { asBytes, exec, readerOf } from "./exec.js";
export { enterFolder } from "./names.js";
export { CALLS } from "./table.js";
