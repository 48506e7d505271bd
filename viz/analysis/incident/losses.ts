/** The problems that are harm. The line `cluster` of a report and the property `recovery` both read them. */
import { MINUTE, type Micros } from "../../../core/kernel/index.js";
import { cached, type Timeline } from "../timeline/index.js";
import type { Problem } from "./problems/problem.js";
import { problemsIn } from "./problems/problems.js";
import { lengthOf } from "./problems/spanned.js";
import { stuckDrains } from "./problems/stuck-drains.js";
import { bootsOf } from "./real/boots.js";
import { isImported } from "./real/imported.js";
import { storyOf } from "./story.js";

/** A host that waits for longer than this at the end of a run may wait for ever. */
export const WAIT_MAX: Micros = 30 * MINUTE;

/** Returns what the cluster of a log has lost: the problems that `orrery explain` explains, and stuck drains. */
export const lossesIn = cached((timeline): readonly Problem[] => [
  ...problemsIn(timeline).filter((problem) => isLoss(timeline, problem)),
  ...(isImported(timeline) ? [] : stuckDrains(timeline)),
]);

/** Invariants and expectations have a verdict of their own, and hosts that wait as they were told to have lost nothing. */
function isLoss(timeline: Timeline, problem: Problem): boolean {
  if (problem.kind !== "update")
    return problem.kind !== "invariant" && problem.kind !== "expectation";
  if (lengthOf(problem, timeline.duration) < WAIT_MAX || isQueueMoving(timeline, problem))
    return false;
  return !["rollout-policy", "reboot-blocked"].includes(storyOf(timeline, problem).rootCause.kind);
}

/** In a large cluster, the last host waits long for its turn although others keep booting a new release. */
function isQueueMoving(timeline: Timeline, { names }: Problem): boolean {
  if (isImported(timeline)) return false;
  return [...bootsOf(timeline)].some(([host, boots]) => {
    const { version } = boots.at(-1)?.release ?? {};
    const first = boots.findIndex(({ release }) => release.version === version);
    const since = first > 0 ? boots[first]?.up.at : undefined;
    return since !== undefined && timeline.duration - since < WAIT_MAX && !names.includes(host);
  });
}

/** The hosts that have a problem. Empty if it is one of the cluster, or of a service that can run anywhere. */
export function hostsWith({ kind, names, asks = [] }: Problem): readonly string[] {
  const namesHosts = ["host", "hosts", "elections", "release", "update"].includes(kind);
  return namesHosts ? names : [...new Set(asks.flatMap(({ hosts }) => hosts))];
}
