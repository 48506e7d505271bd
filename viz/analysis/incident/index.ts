/**
 * Why a cluster broke: its problems, and for each a sentence and the moments that led to it. Runs and recordings are read
 * alike, from their logs only.
 *
 * ```ts
 * const { sentence, steps } = storyOf(timeline);
 * console.log(`${sentence}.`);
 * // etcd had no quorum for 1 min 18 s, because core-1 and core-3 rebooted for the update to 1010.0.0, and …
 * ```
 */
export { chainOf } from "./chain.js";
export { isOfHosts } from "./daemon-property.js";
export { daemonSteps } from "./daemons.js";
export { disturbances } from "./disturbances.js";
export { lastEvents } from "./host-property.js";
export { hostsWith, lossesIn, WAIT_MAX } from "./losses.js";
export { memberChanges } from "./member-changes.js";
export { NOTABLE } from "./notable.js";
export { harmOf, isMoment, partsOf } from "./problems/harm.js";
export { WENT_BACK } from "./problems/hosts.js";
export {
  leaderOutages,
  quorumOutages,
  requestOutages,
  unobservedTime,
} from "./problems/outages.js";
export type { Problem, Story, StoryStep } from "./problems/problem.js";
export { earlierIn, problemsIn } from "./problems/problems.js";
export { lengthOf } from "./problems/spanned.js";
export { completedUnits, hostsOfUnit, neverScheduled } from "./problems/units.js";
export {
  conflictsOf,
  failedReadIn,
  failureSummary,
  foldedRows,
  foldLabel,
  hostsOfTrace,
  type LaneRow,
  laneNames,
  laneSigns,
  lostValueOf,
  noteSentence,
  openingOf,
  type RegisterOperation,
  registerHistoryOf,
  verdictIn,
  versionLines,
  withEvents,
  withVerdict,
} from "./programs/index.js";
export { askingAbout, beganThen, lastOnset } from "./real/asked-time.js";
export { bootsOf } from "./real/boots.js";
export { missingIn } from "./real/changes.js";
export { hasAssumedTimes, isImported, readingOf, type Source, sourceOf } from "./real/imported.js";
export { lastLinesOf, linesBesideSteps, QUOTE_MAX } from "./real/last-lines.js";
export { type Absence, absencesOf } from "./real/lives.js";
export { recentChanges, writerChanges } from "./real/log-changes.js";
export { isFailedStart } from "./real/open-failures.js";
export { nameOf as releaseName } from "./real/releases.js";
export { unreadLogs } from "./real/verdict.js";
export { claimText, lineText, remarksOf } from "./remarks.js";
export { hostsBy } from "./service.js";
export { standInsOf } from "./stand-ins.js";
export {
  earlierSentences,
  problemOfUnit,
  stoppedUnits,
  storyOf,
  storyOfUnit,
  unitNames,
} from "./story.js";
export {
  blames,
  type CauseTest,
  type CauseTests,
  type ChangedSetting,
  claimOf,
  defectSuspect,
  type Suspect,
  settingSuspect,
  suspectOf,
} from "./tested/index.js";
export { judgementIn, leadOf } from "./verdict.js";
