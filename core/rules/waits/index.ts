/**
 * Why a host waits for its update or its reboot: as data, and in words. The update service, the driver of a rollout,
 * `orrery status` and the readers of logs find a `Wait`, and only this folder words it.
 *
 * ```ts
 * waitCause({ rule: "lock-held", holders: ["web-2"] }); // the reboot lock is held by web-2
 * ```
 *
 * A new rule is one row in `table.ts`, from which the type `Wait` is derived. Code that finds a rule without a row doesn't compile.
 */

export { drainText } from "./drains.js";
export { loggedDenial, loggedRefusal, waitedText } from "./logged.js";
export type { Refusal, Wait } from "./table.js";
export { isLiftedBy, limitOf, waitAdvice, waitCause, waitClause, waitSentence } from "./words.js";
