import { type AuditResult, factOfAudit, NO_TRIALS, trialsIn } from "../../../sim/runs/index.js";

/** The outcome and the detail of a run of trials as its log has them, beside the fields of its trials. */
export function flattened(result: AuditResult) {
  const { outcome, detail } = factOfAudit(result);
  return { outcome, detail, ...(trialsIn(result) ?? NO_TRIALS) };
}
