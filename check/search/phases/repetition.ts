/** The one value that repeats a run. A printed command, the options of a test and a kept failure are renderings of it. */
import {
  type Choices,
  choicesOf,
  type FaultPlan,
  type Scenario,
  withMaxWrites,
  withNextOnly,
  withRulesAndDate,
  withSpins,
  withTrial,
} from "../../../sim/scenario/index.js";
import { withAuditAt } from "./early-audit.js";
import { scenarioOfFailure } from "./file-systems.js";
import type { ShrunkFailure } from "./shrink.js";

/** With the scenario as the user has given it, this determines a run. */
export interface Repetition extends Choices {
  readonly seed: number;
  readonly plan: FaultPlan;
}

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
