/**
 * What broke, in words: the story of a violated invariant, from the records of its log only.
 *
 * ```ts
 * const story = storyOfViolation(timeline, timeline.marks.violations.at(0));
 * if (story !== null) console.log(story.sentence);
 * // two leaders in term 2: voter-2 voted for voter-1, lost power before the vote was synced, then voted for voter-3
 * ```
 *
 * Violations that need the histories of several hosts have stories of their own. The others are told by the last moments of
 * the hosts that they name.
 */
export { daemonMoments, daemonStateLines } from "./daemons.js";
export { breakingFact, ownFacts } from "./own-facts.js";
export { violationAt } from "./story.js";
export { storyOfViolation } from "./tell.js";
