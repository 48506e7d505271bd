import type { CauseTest, CauseTests, Problem } from "../../../viz/analysis/incident/index.js";
import type { Timeline } from "../../../viz/analysis/timeline/index.js";
import { originOf } from "../rerun/index.js";
import { type Budget, budgetOf } from "./budget.js";
import { sameProblems } from "./execute.js";
import { experimentOn } from "./experiment.js";
import type { WhatIfOptions } from "./other-runs.js";
import type { Removable } from "./removable.js";
import { Runs, Stopped, WHOLE } from "./runs.js";
import { type Experiment, type Finding, search } from "./search.js";

export interface TestOptions extends WhatIfOptions {
  /** The log was read from a file, so a run must show that this program still gives the same problem. */
  readonly isStored: boolean;
  /** Why the scenario must not run again. */
  readonly obstacle?: string;
}

/** The share of the budget after which only the first problem is still tested. */
const OTHERS_SHARE = 0.25;

/** Nobody reads the causes of more problems. */
const PROBLEMS_MAX = 20;

/**
 * Tests the causes of problems of a run, the first one first, by running it again without its suspects. Other
 * logs than those of runs get no tests.
 */
export function testCauses(
  timeline: Timeline,
  problems: readonly Problem[],
  options: TestOptions,
): CauseTests {
  const { header } = timeline;
  if (header.kind !== "run") return new Map();
  // The cause of the others is a mistake in a program, and `orrery check` finds the faults that bring it out.
  const testable = problems
    .filter(
      ({ kind, asks = [] }) => asks.length > 0 || (kind !== "property" && kind !== "invariant"),
    )
    .slice(0, PROBLEMS_MAX);
  const untested = (failure: string) => new Map(testable.map((one) => [one, { failure, runs: 0 }]));
  if (testable.length === 0) return new Map();
  if (header.origin.program === "serve")
    return untested("what the clients of a served cluster did cannot be repeated");
  if (options.obstacle !== undefined) return untested(options.obstacle);
  const origin = originOf(timeline, "");
  if (!origin.ok) return untested("this version cannot read the scenario in the log");
  const runs = new Runs(timeline, origin.value, options.onProgress);
  const budget = budgetOf(options);
  // The unchanged run of a stored log counts apart, so that the log gets the same tests as its scenario.
  const replay = options.isStored ? budgetOf(options) : null;
  return new Map(
    testable.map((problem, i) => {
      const part = budget.part(i === 0 ? 1 : OTHERS_SHARE);
      return [problem, testCause(timeline, problem, runs, part, replay)];
    }),
  );
}

function testCause(
  timeline: Timeline,
  problem: Problem,
  runs: Runs,
  budget: Budget,
  replay: Budget | null,
): CauseTest {
  const experiment = experimentOn(timeline, problem, runs, budget);
  const { suspects, isBlamed, runCount } = experiment;
  const settings = runs.suspects.filter(({ role }) => role === "configures");
  try {
    if (suspects.length + settings.length === 0)
      throw new Stopped("the run has no fault, harmful action or defect to leave out");
    const ofFaults = suspects.length === 0 ? null : search(suspects, experiment);
    const found = withSettings(ofFaults, settings, experiment);
    // Last, because most searches end with their budget.
    if (replay !== null && !experiment.comesBack(replay))
      throw new Stopped("the problem does not come back when this version runs the scenario");
    if (found === null)
      throw new Stopped("no fault, action, defect or changed setting that was tried decides it");
    if (found.needed.length > 0 || !suspects.some(isBlamed)) return { ...found, runs: runCount() };
    const other = runs.execute(suspects, budget, WHOLE);
    const [same] = sameProblems(other, problem);
    const unprovoked = same && { timeline: other, problem: same };
    return { ...found, runs: runCount(), ...(unprovoked && { unprovoked }) };
  } catch (error) {
    if (error instanceof Stopped) return { failure: error.message, runs: runCount() };
    throw error;
  }
}

/** Adds the settings that the problem needs. They are tried last and apart, because another setting shifts the whole run. */
function withSettings(
  found: Finding<Removable> | null,
  settings: readonly Removable[],
  experiment: Experiment<Removable>,
): Finding<Removable> | null {
  if (settings.length === 0) return found;
  try {
    const groups = search(settings, experiment)?.needed ?? [];
    if (groups.length === 0) return found;
    const faults = found?.needed.length ? found.needed : [[]];
    const needed = faults.flatMap((some) => groups.map((group) => [...some, ...group]));
    // No setting counts as refuted, because its default may be wrong for this cluster too.
    return { needed, refuted: found?.refuted ?? [], left: experiment.share(needed.flat()) };
  } catch (error) {
    if (error instanceof Stopped && found !== null) return found;
    throw error;
  }
}
