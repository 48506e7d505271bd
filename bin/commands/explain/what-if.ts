import type { Micros } from "../../../core/kernel/index.js";
import { formatDuration, formatTime, printable } from "../../../core/view/index.js";
import { lengthOf, type Problem } from "../../../viz/incident/index.js";
import type { Timeline } from "../../../viz/timeline/index.js";
import type { Alternative } from "./alternatives.js";
import { type Certainty, certaintyOf } from "./certainty.js";
import { sameProblems } from "./execute.js";
import { runOthers, showProgress } from "./other-runs.js";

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

/** Runs the scenario of a log again with one thing changed at a time, as long as there is time. */
export function tryOthers(
  timeline: Timeline,
  path: string,
  problem: Problem,
  time: Micros,
): WhatIf {
  const outcomes: Outcome[] = [];
  const { deadline, origin, skipped } = runOthers(timeline, path, problem, time, (change, other) =>
    outcomes.push(outcomeOf(change, other, problem, timeline.duration)),
  );
  showProgress("other seeds");
  const certainty = certaintyOf(origin, timeline, problem, deadline);
  showProgress("");
  return { outcomes, skipped, certainty };
}

/** Says what became of a problem in a run with one thing changed. */
function outcomeOf(
  { about, name, options }: Alternative,
  timeline: Timeline,
  problem: Problem,
  duration: Micros,
): Outcome {
  const same = sameProblems(timeline, problem);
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

/** Prints what would have prevented a problem. */
export function printOutcomes({ certainty, outcomes, skipped }: WhatIf): void {
  console.log("\nwhat if");
  const order: readonly Outcome["verdict"][] = ["prevents it", "shortens it", "makes it worse"];
  const telling = order.flatMap((verdict) => outcomes.filter((one) => one.verdict === verdict));
  const width = Math.max(0, ...telling.map(({ name }) => name.length));
  for (const { about, lasted, name, verdict } of telling) {
    const left = lasted === 0 ? "" : ` (${formatDuration(lasted)})`;
    console.log(`  ${name.padEnd(width)}  ${verdict}${left}: ${printable(about)}`);
  }
  const others = outcomes
    .filter((one) => !telling.includes(one))
    .map(({ name }) => name.replaceAll("--safeguard ", ""));
  if (others.length > 0) console.log(`  no difference: ${others.join(", ")}`);
  if (certainty !== null) console.log(`  ${certaintyText(certainty)}`);
  if (skipped > 0) console.log(`  no time for ${skipped}: give more with --for`);
}

function certaintyText({ at, before, seeds }: Certainty): string {
  const from = at === 0 ? "from the start" : `from ${formatTime(at)} on`;
  const earlier = before === null ? "" : `; before that in ${before} of ${seeds}`;
  return `with other seeds ${from}, it happens in ${seeds} of ${seeds} runs${earlier}`;
}
