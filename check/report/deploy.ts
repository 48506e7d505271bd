/** What the drills of an upgrade have found, as rows of the table and in words. */
import { counted } from "../../core/view/index.js";
import type { TrialsResult } from "../../sim/runs/index.js";
import type { CheckFinding } from "../programs/index.js";
import { plainNameOf } from "../search/index.js";
import type { CheckRow } from "../subjects/index.js";
import type { DrillReport } from "./drills.js";

/** A row with a finding has its state and its command from the list of findings. */
export function deployRows(
  { deploy }: Pick<CheckRow, "deploy">,
  findings: readonly (CheckFinding & { readonly reproduce?: string })[],
): DrillReport[] {
  return (deploy?.result?.deploy ?? []).map((row) => {
    const { isAccepted, reproduce } = findings.find((each) => plainNameOf(each) === row.name) ?? {};
    return { ...row, ...(isAccepted && { isAccepted }), ...(reproduce && { reproduce }) };
  });
}

/** For drills without a failure. */
export function deploySentence({ trials, warnings }: TrialsResult): string {
  const but = warnings.length === 0 ? "" : `, with ${counted(warnings.length, "warning")}`;
  return `The upgrade passed ${counted(trials, "drill")}${but}.`;
}
