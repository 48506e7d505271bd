import { remainsOf, runOthers } from "../../../adapters/explain/what-if/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import { problemsIn } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { WhatIfRun, WhatIfRuns } from "../../../viz/report/index.js";
import { withProgress } from "../explain/what-if.js";

/**
 * Runs the scenario of a log again with one thing changed at a time, and says when the worst problem was there each time.
 *
 * @param time - for all runs, in µs; undefined for the default budget in events
 * @returns null if nothing went wrong
 */
export function whatIfRuns(
  timeline: Timeline,
  path: string,
  time: Micros | undefined,
): WhatIfRuns | null {
  const [problem] = problemsIn(timeline);
  if (problem === undefined) return null;
  const runs: WhatIfRun[] = [];
  const { skipped } = withProgress(time, (limits) =>
    runOthers(timeline, path, problem, limits, ({ about, options }, other) => {
      const spans = remainsOf(other, problem).flatMap((one) => one.spans);
      runs.push({ about, options, spans, end: other.duration });
    }),
  );
  return { runs, skipped };
}
