/** Trials of requests: each statement that a step causes is interrupted or delayed in turn. `check/client/trials/README.md` has the design. */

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
