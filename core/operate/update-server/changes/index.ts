/** What operators can change: one row for each kind of `Change`. `row.ts` says what a row must do. */
export { makeChange } from "./make.js";
