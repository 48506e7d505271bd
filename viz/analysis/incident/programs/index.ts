/**
 * Why a property of users' programs was violated: the faults, how they reached the program, and what it said then.
 *
 * ```ts
 * const timeline = Timeline.of(withVerdict(header, monitor.broken), records);
 * storyOf(timeline).sentence;
 * // 9 was issued twice: app-2 was cut off for 5.0 s, its lease ran out, app-1 took "lock", and …
 * ```
 */
export { conflictsOf } from "./conflicts.js";
export { hasSurvived } from "./first-failure.js";
export {
  failedReadIn,
  foldedRows,
  foldLabel,
  hostsOfTrace,
  type LaneRow,
  laneNames,
  laneSigns,
  noteSentence,
  openingOf,
} from "./lanes.js";
export { type RegisterOperation, registerHistoryOf } from "./stale-read.js";
export { propertyProblems } from "./story.js";
export { failureSummary, storyOfProperty } from "./summary.js";
export { withEvents } from "./trace.js";
export { versionLines } from "./versions.js";
export { lostValueOf, verdictIn, withVerdict } from "./violation.js";
