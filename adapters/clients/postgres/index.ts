/** What the users of PostgreSQL share: its errors in plain words, and its URLs without their passwords. */
export { DatabaseError, explain, isPassing, messageOf } from "./errors.js";
export { ignoredParameters, withoutPassword } from "./url.js";
