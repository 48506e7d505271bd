import type { AuditResult } from "../../../sim/runs/index.js";
import { NOTHING } from "../trials/index.js";

/** The result of a run of trials, with the fields of its trials beside its outcome. */
export const flattened = ({ outcome, detail, trials }: AuditResult) => ({
  outcome,
  detail,
  ...(trials ?? NOTHING),
});
