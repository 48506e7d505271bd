/** The one value that repeats a run. A printed command, the options of a test and a kept failure are renderings of it. */
import {
  type Choices,
  choicesOf,
  type Scenario,
  withMaxWrites,
  withNextOnly,
  withRulesAndDate,
  withSpins,
  withTrial,
} from "../../sim/scenario/index.js";
import type { Repeater, Repetition, ShrunkFailure } from "../search/index.js";
import { withAuditAt, withLimitsFor } from "./early-audit.js";
import { withFitterEngine } from "./engines.js";
import { scenarioOfFailure } from "./file-systems.js";
import { findingOfTrialRun } from "./findings.js";
import { withFirstRun } from "./first-run.js";

/** That of a failure's smaller run. @param checked - the scenario with what the check has chosen for all its runs */
export function repetitionOf(checked: Scenario, failure: ShrunkFailure): Repetition {
  const choices = choicesOf(scenarioOfFailure(checked, failure));
  return { seed: failure.verdict.seed, plan: failure.shrunk.plan, ...choices };
}

/** The scenario of a run with these choices. It keeps its own where they have none. */
export function withChoices(given: Scenario, choices: Choices): Scenario {
  const { fileSystem, auditAt, spinAt = [], trial } = choices;
  const ruled = withMaxWrites(withRulesAndDate(given, choices.date), choices.maxWrites);
  const scenario = {
    ...(trial === undefined ? ruled : withNextOnly(withTrial(ruled, trial))),
    ...(fileSystem && { fileSystem }),
  };
  return withAuditAt(withSpins(scenario, spinAt) ?? scenario, auditAt);
}

/** Repeats a kept failure of programs with what its check had chosen. */
export const WITH_CHOICES: Repeater = {
  async run(runner, given, { seed, plan, auditAt, ...choices }, signal) {
    // A user who asks about one file system does not want a failure on the other.
    const fileSystem = given.scenario.fileSystem ?? choices.fileSystem;
    const subject = { ...given, scenario: withChoices(given.scenario, { ...choices, fileSystem }) };
    const task = { ...subject, seed, plan, ends: "failure" } as const;
    const scenario = withLimitsFor(plan, withAuditAt(subject.scenario, auditAt));
    const verdict = await runner.run({ ...task, scenario }, signal);
    if (!verdict.failed) return { subject, verdict };
    // A wrong port must not be blamed on the old fault.
    const afterFirstRun = withFirstRun({ size: 1, run: async () => verdict }, runner);
    return { subject, verdict: await afterFirstRun(task, signal) };
  },
  // In the wrong engine it proves nothing, and the seeds then lead to the right one.
  provesNothing: async (tally) => (await withFitterEngine(tally)) !== null,
  findingOf: findingOfTrialRun,
};
