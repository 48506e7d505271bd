/** What the trials of routes have found, as rows of the table and in words. */

import { counted, printable } from "../../core/view/index.js";
import type { RouteProgress, TrialsResult } from "../../sim/runs/index.js";
import type { CheckFinding } from "../programs/index.js";
import { entriesOf, plainNameOf, withoutLevel } from "../search/index.js";
import type { CheckRow } from "../subjects/index.js";
import type { DrillReport } from "./drills.js";
import { limited } from "./tested.js";

const ALIKE_MAX = 5;

/** One row for each route. The row of a route with findings names their kinds. */
export function routeRows(
  result: Pick<TrialsResult, "routes"> | undefined,
  findings: readonly CheckFinding[],
): DrillReport[] {
  return (result?.routes ?? []).map(
    ({ name, trials, notes, untested, isUnseen, gaps }): DrillReport => {
      const own = findings.filter(({ ofRoute }) => ofRoute?.route === name);
      const open = own.filter(({ isAccepted }) => !isAccepted);
      const text = [...new Set(own.map((each) => plainNameOf(each).replace(/.*: /, "")))].join(
        ", ",
      );
      if (open.some(({ level }) => level === "failure")) return { name, outcome: "failed", text };
      if (open.length > 0)
        return { name, outcome: "passed", text: `${text}, until it heals`, isWarning: true };
      if (own.length > 0) return { name, outcome: "failed", text, isAccepted: true };
      if (untested !== undefined)
        return { name, outcome: "unknown", text: `not tested, because ${untested}` };
      if (gaps !== undefined)
        return {
          name,
          outcome: "unknown",
          text: `${counted(trials, "trial")}, but ${gaps.join("; ")}`,
        };
      const noted = notes.length === 0 ? "" : `, ${counted(notes.length, "note")}`;
      return {
        name,
        outcome: "passed",
        text: `${counted(trials, "trial")}${noted}${isUnseen ? ", but no read shows its effect" : ""}`,
      };
    },
  );
}

/** The row of a route while the run goes on. */
export function rowInProgress({ row, hasEnded, found }: RouteProgress): DrillReport {
  const { name } = row;
  if (found.length > 0)
    return { name, outcome: "failed", text: `${found.join(", ")}, unless it heals` };
  const [ended] = hasEnded ? routeRows({ routes: [row] }, []) : [];
  return ended ?? { name, outcome: "not-run", text: "" };
}

/** A service that refuses each route for one reason would fill screens with it. `--json` and JUnit keep each route. */
export function folded(rows: readonly DrillReport[]): DrillReport[] {
  return rows.flatMap((row) => {
    const alike = rows.filter(({ outcome, text }) => outcome === "unknown" && text === row.text);
    const place = alike.indexOf(row);
    if (alike.length <= ALIKE_MAX + 1 || place < ALIKE_MAX) return row;
    return place > ALIKE_MAX ? [] : { ...row, name: `${alike.length - ALIKE_MAX} more routes` };
  });
}

/** For routes without a failure. */
export function routesSentence({ routes = [], hasUnseenStatements }: TrialsResult): string {
  const tried = routes.filter(({ untested }) => untested === undefined);
  const whole = tried.filter(({ gaps }) => gaps === undefined);
  const trials = whole.reduce((sum, each) => sum + each.trials, 0);
  const [partly, rest] = [tried.length - whole.length, routes.length - tried.length];
  return [
    whole.length === 0
      ? "No trial failed, but no route was tested in full."
      : `No trial failed: ${counted(whole.length, "route")} survived ${counted(trials, "fault or race", "faults and races")}.`,
    ...(whole.length === 0 || partly === 0
      ? []
      : [`${counted(partly, "route was", "routes were")} tested only in part.`]),
    ...(rest === 0 ? [] : [`${counted(rest, "other route was", "other routes were")} not tested.`]),
    ...(hasUnseenStatements ? ["Races in SQLite were not tested."] : []),
  ].join(" ");
}

/** The details under the totals. */
export function routeLines({ routes = [], rowless = [] }: TrialsResult): string[] {
  const hasNotes = routes.some(({ notes }) => notes.length > 0);
  return [
    ...(rowless.length > 0
      ? [`not tried, because they changed no row: ${limited(rowless).join(", ")}`]
      : []),
    ...(hasNotes
      ? ["a note is a difference that no read shows, or that a retry mends; --json has them"]
      : []),
  ];
}

/** The entries of `accept` whose route was tried, and no longer has that finding. */
export function staleRoutes(
  { routes, findings }: Pick<CheckRow, "routes" | "findings">,
  accepted: readonly string[],
): string[] {
  const tried =
    routes?.result?.routes?.filter(({ untested, gaps }) => (untested ?? gaps) === undefined) ?? [];
  return accepted
    .filter((entry) => tried.some(({ name }) => entry.startsWith(`${name}: `)))
    .filter((entry) => !findings.flatMap(entriesOf).includes(withoutLevel(entry)))
    .map((entry) => printable(`"${entry}" passes now; remove it from accept`));
}
