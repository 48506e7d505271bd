/**
 * Answers to "why?" from a log: one sentence, what has to happen next, and the records that show it.
 *
 * ```ts
 * const why = explainHost(timeline, "web-1", timeline.duration);
 * if (why !== null) console.log(sentenceOf(why));
 * // web-1 has installed 1010.0.0, but has not rebooted, because web-2 holds the reboot lock since 0:05:00.000
 * ```
 */
export { causeText, type Explanation, isOwn, sentenceOf, sinceOf } from "./explanation.js";
export { explainHost, explainStuckHosts } from "./host.js";
export { holdupOf } from "./kubernetes.js";
export { explainServed, servedWords, slotHolders } from "./served.js";
export { explainServer } from "./server.js";
