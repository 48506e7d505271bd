/**
 * The checklist of a rollout: what the real image and hosts say today. It writes nothing on any host.
 *
 *     const { lines, refusal } = checklistOf(await gather({ hosts, looks, steps, config, image, nodes: null }), []);
 */
export {
  type Checklist,
  checklistOf,
  correctSteps,
  isInTheWay,
  type Line,
  RISKS,
  type Risk,
} from "./checklist.js";
export { drainsDue } from "./drains.js";
export { gather } from "./evidence.js";
