/**
 * A log as lanes over time: requests, faults, hosts, pods, units and daemons. The page and the terminal both draw these.
 *
 *     const story = storyOf(timeline);
 *     const { lanes } = lanesOf(timeline, [story]);
 *     const [from, to] = viewOf(story, timeline.duration); // the times that show its cause and effect
 */
export { simplified } from "./bars.js";
export { toldFaults } from "./faults.js";
export type { Bar, Lane, MemberCount, Range, Tone } from "./lane.js";
export { lanesOf } from "./lanes.js";
export { causeIn, viewOf } from "./view.js";
