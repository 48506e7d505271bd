import {
  type AuditResult,
  NO_TRIALS,
  type RunVerdict,
  type TrialFinding,
  type TrialsResult,
} from "../../../../sim/runs/index.js";
import { PASSED, violating } from "../../../search/testing/runner.js";
import { resultOf, withoutVerdict } from "../../client/trials/index.js";

export const findingOf = (trial: string, fields: Partial<TrialFinding> = {}): TrialFinding => ({
  trial,
  what: "it broke",
  cause: "a fault",
  rows: [],
  evidence: [],
  ...fields,
});

/** A run of trials, which has failed if it has failures. @param limit - why it has no verdict */
export function verdictWith(fields: Partial<TrialsResult>, limit?: string): RunVerdict {
  const trials = { ...NO_TRIALS, ...fields };
  const [trial] = trials.failures;
  const audit: AuditResult = limit === undefined ? resultOf(trials) : withoutVerdict(limit, trials);
  return { ...(trial ? violating("wrong", { trial }) : PASSED), audit };
}
