/**
 * What a check says. `check/search` runs the seeds and shrinks a failure; this folder tells it, in the same way for
 * scenarios, properties, programs, real processes and `cluster().check()`.
 *
 *     FailedRun ──▶ findingOf ──▶ storyLines
 *     CheckResult, findings, gapsIn ──▶ judgementOf ──▶ reportLines, reportJson
 */

export type { CheckReport, SubjectReport } from "./check-report.js";
export { deployRows } from "./deploy.js";
export { saveDisks } from "./disks.js";
export { drillCells, drillProgress, drillReports, unusedReports } from "./drills.js";
export { engineLines, wordsOfEngines } from "./engines.js";
export { entryWarnings } from "./entries.js";
export {
  earlierFailureIn,
  FAILURE_LOG,
  MARKER,
  markerOf,
  removeFailure,
} from "./failure-folder.js";
export { recordFailure } from "./failure-log.js";
export { evidenceOf, type FailedRun, findingOf } from "./finding.js";
export { annotationsOf, summaryOf, withoutCommands } from "./github.js";
export { testGaps, testLines } from "./go-tests.js";
export type { RealTimeTotals, WrittenFailure } from "./json.js";
export { junitXml, unfinishedXml } from "./junit.js";
export type { ListedFinding } from "./listed.js";
export { sentenceOf } from "./moments.js";
export { podLines } from "./pods.js";
export { CALLS_OF, CONTENDERS, RESULTS_OF, whyUnjudgedInRun } from "./property-zeros.js";
export { headerOf, type Recording } from "./replay.js";
export { reportJson, reportLines } from "./report.js";
export { ROLLOUT_SEEDS, remedyLines, requestLines } from "./rollouts.js";
export { rowInProgress } from "./routes.js";
export { RunNotes } from "./run-notes.js";
export { judgementOfFailure, judgementOfRun } from "./run-verdict.js";
export { modelsText, settingsOf } from "./settings.js";
export { storyLines } from "./story.js";
export { testText } from "./test-file.js";
export { stepLines, uncaughtLines } from "./tested.js";
export { saveTrace } from "./trace-files.js";
export { trialRunLines } from "./trials.js";
export { troubleshootingOf } from "./troubleshooting.js";
export {
  type Extent,
  gapsIn,
  machineWarnings,
  openProperty,
  sometimesOf,
  unrepeatedIn,
  untestedIn,
} from "./untested.js";
export {
  type JudgedCheck,
  judgementOf,
  outcomeOf,
  USUAL_SEEDS,
  verdictOf,
  withDoubtOfVersion,
} from "./verdict.js";
export { serverZeros, type Zero } from "./zeros.js";
