import type { Parsed } from "../../../core/kernel/index.js";
import type { RunOrigin } from "../../../sim/runs/index.js";
import { failedIn } from "../../../sim/scenario/index.js";
import { isImported, type Problem } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import { originOf } from "../rerun/index.js";
import { type Alternative, alternativesOf } from "./alternatives.js";
import { type Budget, budgetOf, type Limit } from "./budget.js";
import { execute } from "./execute.js";

/** The limit of all runs, and who hears of them. */
export interface WhatIfOptions extends Limit {
  /** Called before each run with what it is about. */
  readonly onProgress?: (text: string) => void;
}

/** What is left when all runs with one thing changed are done, or the budget is spent. */
export interface Rest {
  readonly origin: Required<RunOrigin>;
  /** Changes for which there was no time. */
  readonly skipped: number;
  readonly budget: Budget;
}

/**
 * Runs the scenario of a log again with one thing changed at a time, within a budget. Fails if the log is not that of
 * a run.
 *
 * @param onRun - called with each run and its log
 */
export function runOthers(
  timeline: Timeline,
  path: string,
  problem: Problem,
  { onProgress, ...limit }: WhatIfOptions,
  onRun: (alternative: Alternative, other: Timeline) => void,
): Parsed<Rest> {
  const { header } = timeline;
  if (header.kind !== "run" || header.origin.program === "serve") {
    const found = header.kind === "run" ? "a served cluster" : "a recording";
    const expected = "the log of a run, for --what-if";
    const advice = isImported(timeline)
      ? "`orrery explain --what-if` rebuilds an outage from real logs."
      : "What real clients and hosts did can't be repeated.";
    return failedIn(path, found, expected, advice);
  }
  const read = originOf(timeline, path);
  if (!read.ok) return read;
  const origin = read.value;
  const alternatives = alternativesOf(origin, timeline, problem);
  const budget = budgetOf(limit);
  let done = 0;
  for (const alternative of alternatives) {
    onProgress?.(`${done + 1} of ${alternatives.length}: ${alternative.name}`);
    const other = execute(alternative.origin, budget);
    if (other === null) break;
    onRun(alternative, other);
    done++;
  }
  return { ...read, value: { origin, skipped: alternatives.length - done, budget } };
}
