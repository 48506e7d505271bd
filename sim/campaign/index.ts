/**
 * Complete runs: one with `judge` or `runToEnd`, many seeds of a scenario with `runCampaign`, or many scenarios with
 * `runSuite`, both in worker threads.
 *
 * ```ts
 * const result = await runCampaign({ scenario, from: 1, seeds: 1000 });
 * if (result.failure !== null) console.log(`orrery run cluster.yaml ${result.failure.flags}`);
 * ```
 *
 * Both shrink the fault plan of the first failure, so the printed flags reproduce it with as few faults as
 * possible.
 */
export {
  type CampaignOptions,
  type CampaignResult,
  countReached,
  type MeasureSummary,
  runCampaign,
  summarize,
  type WorkerTask,
} from "./campaign.js";
export { allocateYoung, keepHeapSmall } from "./heap.js";
export { investigate } from "./investigate.js";
export { Pool } from "./pool.js";
export {
  affordableInvariants,
  createSimulation,
  type JudgeOptions,
  judge,
  type RunEnd,
  type RunOrigin,
  type RunVerdict,
  runHeader,
  runToEnd,
  suiteInvariants,
  verdictOfCrash,
} from "./run.js";
export { writeScenario } from "./scenario-text.js";
export { type Failure, unshrunkFailure } from "./shrink.js";
export type { ScenarioSource, ShrunkScenario } from "./shrink-scenario.js";
export { runSuite, type SuiteOptions, type SuiteResult, type SuiteRow } from "./suite.js";
export { tryPrograms } from "./try-programs.js";
