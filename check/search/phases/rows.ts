/** Collects the findings of a check that is under way, and makes its result from them. */

import type { Tally } from "../tally.js";
import { withFileSystems } from "./file-systems.js";
import { type CheckFinding, mainFailureOf, toldFailures } from "./findings.js";
import { unlessAborted } from "./interruption.js";
import { notRunIn } from "./not-run.js";
import type { Check, CheckRow } from "./state.js";

/** The order of the report. The run that the totals count as failed comes first. */
const ORDER: readonly CheckFinding["phase"][] = ["kept", "seeds", "trials", "drills", "sweep"];

/** A phase adds each name once, and an accepted name is added once in all. @param subject - its position */
export function addFinding({ findings }: Check, subject: number, finding: CheckFinding): void {
  const known = findings.get(subject) ?? [];
  const isSame = ({ name, phase }: CheckFinding): boolean =>
    name === finding.name && (finding.isAccepted || phase === finding.phase);
  if (!known.some(isSame)) findings.set(subject, [...known, finding]);
}

export const findingsAt = (check: Check, subject: number): Pick<CheckRow, "findings"> => ({
  findings: (check.findings.get(subject) ?? []).toSorted(
    (a, b) => ORDER.indexOf(a.phase) - ORDER.indexOf(b.phase),
  ),
});

/** Whether the check has the one failure that it was asked for, so that the search ends. */
export function isDecided({ limits, found, findings, swept }: Check): boolean {
  if (limits.keepGoing === true) return false;
  // A failed seed becomes a finding only once it is shrunk.
  if (found.failed >= 0 || [...swept.values()].some(({ crash }) => crash)) return true;
  return mainFailureOf({ findings: [...findings.values()].flat() }) !== null;
}

/** One row for each subject. Each failure that gets a story is repeated on the other file system. */
export async function rowsOf(check: Check): Promise<CheckRow[]> {
  const { again, limits } = check;
  const rows: CheckRow[] = [];
  for (const [index, tally] of check.found.tallies.entries()) {
    const row = rowOf(check, tally, index);
    const findings = [...row.findings];
    for (const told of toldFailures(row)) {
      if (again === null) break;
      const position = findings.findIndex(({ failure }) => failure === told.failure);
      const compared = withFileSystems(again, tally, told.failure, limits.signal);
      findings[position] = {
        ...told,
        failure: (await unlessAborted(compared, limits)) ?? told.failure,
      };
    }
    const isWhole = mainFailureOf(row) === null && row.doubts === null && !limits.signal?.aborted;
    rows.push({ ...row, findings, ...(isWhole && { notRun: notRunIn(check, row) }) });
  }
  return rows;
}

function rowOf(check: Check, tally: Tally, index: number): CheckRow {
  const { drills, trials, routes, deploy, firstRun, swept, afterSeeds } = check;
  const { findings: all } = findingsAt(check, index);
  const { doubts, ...remedies } = afterSeeds.get(tally) ?? { doubts: tally.doubts };
  // The failure of a drill proves nothing if the programs do not repeat.
  const findings = doubts === null ? all : all.filter(({ phase }) => phase !== "drills");
  const { sweep, crash = null } = swept.get(tally) ?? {};
  return {
    tally,
    findings,
    doubts: mainFailureOf({ findings }) === null ? (crash ?? doubts) : doubts,
    firstRun: firstRun?.verdict ?? trials?.verdict,
    ...remedies,
    ...(drills.length > 0 && { drills }),
    ...(check.hasOnlyDrills && { hasOnlyDrills: true }),
    ...(trials && { trials }),
    ...(routes && { routes }),
    ...(deploy && { deploy }),
    ...(sweep && { sweep }),
  };
}
