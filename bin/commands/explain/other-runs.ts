import type { Micros } from "../../../core/kernel/index.js";
import type { RunOrigin } from "../../../sim/campaign/index.js";
import { isImported, type Problem } from "../../../viz/incident/index.js";
import type { Timeline } from "../../../viz/timeline/index.js";
import { accept } from "../../flags/scenario.js";
import { originOf } from "../../input/rerun.js";
import { type Alternative, alternativesOf } from "./alternatives.js";
import { execute } from "./execute.js";
import { wrongArgument } from "./place.js";

/** What is left when all runs with one thing changed are done, or the time is over. */
export interface Rest {
  readonly origin: Required<RunOrigin>;
  /** Changes for which there was no time. */
  readonly skipped: number;
  /** `Date.now()` at which the time is over. */
  readonly deadline: number;
}

/**
 * Runs the scenario of a log again with one thing changed at a time, as long as there is time. Ends the program if the log is
 * not that of a run.
 *
 * @param time - for all runs, in µs
 * @param onRun - called with each run and its log
 */
export function runOthers(
  timeline: Timeline,
  path: string,
  problem: Problem,
  time: Micros,
  onRun: (alternative: Alternative, other: Timeline) => void,
): Rest {
  const { header } = timeline;
  if (header.kind !== "run" || header.origin.program === "serve") {
    const found = header.kind === "run" ? "a served cluster" : "a recording";
    const expected = "the log of a run, for --what-if";
    const advice = isImported(timeline)
      ? "`orrery explain --what-if` rebuilds an outage from real logs."
      : "What real clients and hosts did can't be repeated.";
    wrongArgument(path, found, expected, advice);
  }
  const origin = accept(originOf(timeline, path));
  const alternatives = alternativesOf(origin, timeline, problem);
  const deadline = Date.now() + time / 1_000;
  let done = 0;
  for (const alternative of alternatives) {
    showProgress(`${done + 1} of ${alternatives.length}: ${alternative.name}`);
    const other = execute(alternative.origin, deadline);
    if (other === null) break;
    onRun(alternative, other);
    done++;
  }
  showProgress("");
  return { origin, skipped: alternatives.length - done, deadline };
}

/** Replaces the line of progress in a terminal; "" removes it. */
export function showProgress(text: string): void {
  if (process.stderr.isTTY === true) process.stderr.write(`\r${text}\u001b[K`);
}
