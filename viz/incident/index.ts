/**
 * Why a cluster broke: its problems, and for each a sentence and the moments that led to it. Runs and recordings are read
 * alike, from their logs only.
 *
 * ```ts
 * const { sentence, steps } = storyOf(timeline);
 * console.log(`${sentence}.`);
 * // etcd had no quorum for 1 m 18 s, because core-1 and core-3 rebooted for the update to 1010.0.0, and …
 * ```
 */
export { chainOf } from "./chain.js";
export { daemonSteps } from "./daemons.js";
export { isImported, readingOf, type Source, sourceOf } from "./imported.js";
export { memberChanges } from "./member-changes.js";
export { membersAt } from "./members.js";
export { NOTABLE } from "./notable.js";
export { leaderOutages, quorumOutages, requestOutages, unobservedTime } from "./outages.js";
export type { Problem, ProblemKind, Story, StoryStep } from "./problem.js";
export { problemsIn } from "./problems.js";
export { withVerdict } from "./programs/index.js";
export { hostsBy } from "./service.js";
export { lengthOf } from "./spanned.js";
export { stoppedUnits, storyOf, storyOfUnit, unitNames } from "./story.js";
export { completedUnits, neverScheduled } from "./unit-problems.js";
