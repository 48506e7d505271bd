/**
 * Trials of requests: each statement that a step causes is interrupted or delayed in turn. `check/web/client/trials/README.md` has the design.
 *
 * A write is held for 1 s while a second request overtakes it, which goes to another replica if there are several. The first write
 * gets 25 resets in a row, to find a pool that leaks connections. SIGTERM is followed by SIGKILL after 30 s. Files that end in
 * `.log`, `.out`, `.pid` or `.pyc` get no kills. In SQLite, a thread is held before each `BEGIN` and each write outside a
 * transaction, for the first eight of equal statements.
 *
 * A state that admits a failure, with a new text such as `payment_failed`, is right too. These are only warnings: a state that
 * heals after more than 2 minutes, a half-done request that a retry fixes, two equal confirmed requests with the effect of one,
 * and a request that SIGTERM drops.
 */

export { confirms, NoVerdict } from "./driver.js";
export { StartWrites } from "./first-start.js";
export {
  boundOfLoops,
  heldInSqlite,
  isWriteReply,
  isWriteRequest,
  messages,
  tellingFileCalls,
  unseenSqlite,
} from "./kinds.js";
export { resultOf, runTrials, withoutVerdict } from "./run.js";
export { HEALING_STATEMENTS_MAX, HEALING_TIMES } from "./series.js";
export { Story } from "./story.js";
export { doFault, FAULTS, heldAt, killAt, momentOf, senderOf, Trap } from "./strike.js";
export { Comparer, differenceLines, lookOf, type State, VIEW_LENGTH_MAX } from "./views/index.js";
export { type Executed, type Point, Wire } from "./wire.js";
