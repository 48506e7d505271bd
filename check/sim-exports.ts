/** `orrery/sim` is the simulator, and the searches that were released with it. @module orrery/sim */
export * from "../sim/index.js";
export {
  type CampaignOptions,
  type CampaignResult,
  type MeasureSummary,
  runCampaign,
  runSuite,
  type ShrunkFailure as Failure,
  type SuiteOptions,
  type SuiteResult,
  type SuiteRow,
  type WorkerTask,
} from "./search/index.js";
