import type { Micros, Parsed } from "../../../core/kernel/index.js";
import { lengthOf, type Problem } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import type { Alternative } from "./alternatives.js";
import { type Certainty, certaintyOf } from "./certainty.js";
import { remainsOf } from "./execute.js";
import { runOthers, type WhatIfOptions } from "./other-runs.js";

/** What became of a problem in a run with one thing changed. */
export interface Outcome extends Pick<Alternative, "name" | "options" | "about"> {
  /** How long the problem lasted; 0 if it did not happen. */
  readonly lasted: Micros;
  readonly verdict: "prevents it" | "shortens it" | "changes nothing" | "makes it worse";
}

/** What became of a problem in all runs for which there was time. */
export interface WhatIf {
  readonly outcomes: readonly Outcome[];
  /** Changes that were not tried. */
  readonly skipped: number;
  /** From when on other seeds have the problem, too; null if there was no time to find out. */
  readonly certainty: Certainty | null;
}

/** Runs the scenario of a log again with one thing changed at a time, within a budget. */
export function tryOthers(
  timeline: Timeline,
  path: string,
  problem: Problem,
  options: WhatIfOptions,
): Parsed<WhatIf> {
  const outcomes: Outcome[] = [];
  const rest = runOthers(timeline, path, problem, options, (change, other) =>
    outcomes.push(outcomeOf(change, other, problem, timeline.duration)),
  );
  if (!rest.ok) return rest;
  const { budget, origin, skipped } = rest.value;
  options.onProgress?.("other seeds");
  const certainty = certaintyOf(origin, timeline, problem, budget);
  return { ...rest, value: { outcomes, skipped, certainty } };
}

/** Says what became of a problem in a run with one thing changed. */
function outcomeOf(
  { about, name, options }: Alternative,
  timeline: Timeline,
  problem: Problem,
  duration: Micros,
): Outcome {
  const same = remainsOf(timeline, problem);
  const before = lengthOf(problem, duration);
  const lasted = same.reduce((sum, one) => sum + lengthOf(one, timeline.duration), 0);
  const verdict = same.length === 0 ? "prevents it" : verdictOf(problem, lasted, before);
  return { about, name, options, lasted, verdict };
}

/** How much longer or shorter a problem has to be to make a difference. */
const DIFFERENCE = 0.1;

function verdictOf({ kind }: Problem, lasted: Micros, before: Micros): Outcome["verdict"] {
  // An invariant is broken once and for all.
  if (kind === "invariant" || Math.abs(lasted - before) <= before * DIFFERENCE) {
    return "changes nothing";
  }
  return lasted < before ? "shortens it" : "makes it worse";
}
