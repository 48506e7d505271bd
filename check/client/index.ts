/**
 * The built-in client of a scenario's `workload`. It writes new words to the servers while faults strike, and looks for them
 * afterwards. It is no unit, so no fault kills it. `sim/runs/judges/audits.ts` judges its facts.
 */
export { Audit } from "./audit.js";
export { Client } from "./client.js";
export type { Entry, Exchange, Sender, Server } from "./exchange.js";
export { FirstRun } from "./first-run.js";
export { refusesInJson, reportsFailure } from "./forms.js";
export { Lives } from "./lives.js";
export { fillPath, fillRequest, inUrl, namesIn, valueIn } from "./names.js";
export { isServed } from "./only-reads.js";
export { clientWith, type Work } from "./part.js";
export { awaitPods, PODS_PATIENCE } from "./pods.js";
export {
  hasJsonObject,
  hasStatus,
  hasStatusBetween,
  isDenial,
  isFromApplication,
  isRateLimit,
  isTimeout,
  leadsToPage,
  nextPageOf,
  outcomeOf,
  REPLY_BYTES_MAX,
  type Reply,
  replyText,
  SILENCE,
  shows,
  splitRequest,
  TIMEOUT_MS,
} from "./protocols.js";
export { Requests } from "./requests.js";
export { Session } from "./session.js";
export { lacksDatabase, lacksTable, needsHelp, PATIENCE, settle, unfit } from "./unfit.js";
