import type { Micros } from "../../core/kernel/index.js";
import { printable } from "../../core/view/index.js";
import type { OutageCause } from "../../sim/runs/index.js";
import { failureSummary, versionLines } from "../../viz/analysis/incident/index.js";
import type { Timeline } from "../../viz/analysis/timeline/index.js";
import type { Explanation } from "./moments.js";

/** The failure of a server, for a reader who knows nothing of the simulated hosts. */
export interface Summary {
  /** What went wrong, in one line. */
  readonly what: string;
  /** "" if nothing is known. */
  readonly why: string;
  /** What led to it. */
  readonly steps: readonly {
    /** When it happened. */
    readonly at: Micros;
    /** What happened. */
    readonly text: string;
  }[];
  /** Which server runs which version, if there are two. */
  readonly versions: readonly string[];
}

/** The story that `explain` tells of the same log. The explanation stands in if the log names no violated property. */
export function summaryOf(
  timeline: Timeline,
  { sentence, moments }: Explanation,
  outage?: OutageCause,
): Summary {
  const { what, why, steps } = failureSummary(timeline) ?? {
    what: sentence,
    why: "",
    steps: moments,
  };
  return {
    what,
    // An exit has no lines of Node to add, and the story knows whether it says more than the fault.
    why: outage && outage.kind !== "exited" ? printable(`${outage.text}; ${outage.remedy}`) : why,
    steps: steps.map(({ at, text }) => ({ at, text })),
    versions: versionLines(timeline),
  };
}
