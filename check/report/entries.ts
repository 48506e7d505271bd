/** The entries of `accept` that do nothing, or end the check. A stale entry would hide the return of its bug. */
import { printable } from "../../core/view/index.js";
import { DEPLOY_DRILLS, hasComeThrough, surveyIn } from "../../sim/runs/index.js";
import { isOfRoute, nearest, parseTrial } from "../../sim/scenario/index.js";
import {
  acceptedDrillOf,
  type CheckRow,
  entriesOf,
  isBlocked,
  withoutLevel,
} from "../search/index.js";
import { unusedReports } from "./drills.js";
import { staleRoutes } from "./routes.js";

type Row = Pick<CheckRow, "drills" | "routes" | "findings" | "firstRun" | "deploy">;

const OF_ROUTE = /^([A-Z]+ \/\S*): /;
/** Seeds and the trials of steps make up the names of their findings, so no list has them. */
const OF_SEARCH = / breaks "|^(?:[A-Z]{3,} |a new |a request |after a fault |the service )/;
/** The drill that looks behind an accepted one runs only while that one fails. */
const FURTHER_DRILL = / and .* restarts?$/;

/** Only a drill and a route are sure to be tried in each check. @param hasOneTrial - whether `--trial` has left the others out */
export function entryWarnings(
  row: Row,
  accepted: readonly string[],
  hasOneTrial = false,
): string[] {
  const idle = accepted.filter((entry) => !row.findings.flatMap(entriesOf).includes(entry));
  const warningOf = (entry: string): string[] => {
    const name = withoutLevel(entry);
    if (OF_ROUTE.test(name)) {
      const mistake = hasOneTrial ? undefined : mistakeInRoute(row, name);
      return mistake ? [`"${entry}" in accept ${mistake}`] : staleRoutes(row, [entry]);
    }
    if (OF_SEARCH.test(name)) return [];
    const drill = row.drills?.find((each) => each.name === name);
    // A warning that has become a failure is reported as that failure.
    const passes =
      hasComeThrough(drill?.verdict?.audit) && !row.findings.flatMap(entriesOf).includes(name);
    if (passes) return [`the drill "${name}" passes now; remove it from accept`];
    const mistake = mistakeInDrill(row, name);
    return mistake ? [`"${entry}" in accept ${mistake}`] : [];
  };
  const gaps = isBlocked(row.deploy)
    ? [`nothing was tested after the accepted drill "${acceptedDrillOf(row.deploy)}"`]
    : [];
  return [...idle.flatMap(warningOf), ...gaps].map(printable);
}

function namesNo(kind: string, name: string, names: readonly string[]): string {
  const near = nearest(name, names);
  return `names no ${kind} of this check${near === null ? "" : `; did you mean "${near}"?`}`;
}

function mistakeInRoute({ routes }: Row, name: string): string | undefined {
  const trial = parseTrial(name);
  if (trial.kind === "routes" && trial.finding === undefined)
    return "names no finding of a route; expected race, half-done or wrong-effect";
  const { routes: tried, rowless = [], left } = routes?.result ?? {};
  if (tried === undefined || left || routes?.limit !== undefined) return undefined;
  const names = [...tried.map((each) => each.name), ...rowless];
  const [, route = ""] = OF_ROUTE.exec(name) ?? [];
  return names.some((each) => isOfRoute(each, route)) ? undefined : namesNo("route", route, names);
}

function mistakeInDrill({ drills, firstRun }: Row, name: string): string | undefined {
  const own = [...(drills ?? []), ...unusedReports(surveyIn(firstRun?.audit).unused)];
  const names = [...own.map((each) => each.name), ...Object.values(DEPLOY_DRILLS)];
  if (names.includes(name) || names.includes(name.replace(FURTHER_DRILL, ""))) return undefined;
  // A check without drills does not know their names.
  if (drills === undefined && nearest(name, names) === null) return undefined;
  return namesNo("drill", name, names);
}
