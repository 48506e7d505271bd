/**
 * The built-in client of a scenario's `workload`. It writes new words to the servers while faults strike, and looks for them
 * afterwards. It is no unit, so no fault kills it. `sim/runs/judges/audits.ts` judges its facts.
 */
export { client } from "./part.js";
export { DROPPED } from "./recording/index.js";
export {
  type DoorMessage,
  type HarEntry,
  isAsset,
  isRead,
  proposalsIn,
  readHar,
  Visit,
  visitFileOf,
} from "./visit/index.js";
