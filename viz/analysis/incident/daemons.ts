import { facts, type LoggedFact, type Timeline } from "../timeline/index.js";
import type { StoryStep } from "./problems/problem.js";
import { stepOf } from "./step.js";

/** Facts at the beginning and at the end that are shown. */
const EDGE = 4;

/** What the daemons of plugins did, in short. */
export interface DaemonSteps {
  /** The first and the last facts. */
  readonly steps: readonly StoryStep[];
  /** Number of facts between them. */
  readonly folded: number;
}

/** Returns what the daemons of plugins did, on one host or on all. */
export function daemonSteps(timeline: Timeline, host: string | null = null): DaemonSteps {
  const kept: LoggedFact[] = [];
  let count = 0;
  for (const fact of facts(timeline, ["host.daemon-said", ...timeline.plugins.kinds])) {
    if (host !== null && fact.host !== host) continue;
    count++;
    if (kept.push(fact) > 2 * EDGE) kept.splice(EDGE, 1);
  }
  return { steps: kept.map((fact) => stepOf(timeline, fact)), folded: count - kept.length };
}
