/** The entries of `accept` that do nothing, or end the check. A stale entry would hide the return of its bug. */
import { printable } from "../../core/view/index.js";
import { DEPLOY_DRILLS, hasComeThrough, surveyIn } from "../../sim/runs/index.js";
import { isOfRoute, isPhrase, nearest, parseTrial, REAL_ADDONS } from "../../sim/scenario/index.js";
import { entriesOf, type Tally, withoutLevel } from "../search/index.js";
import type { CheckRow } from "../subjects/index.js";
import { acceptedDrillOf, isBlocked } from "../web/phases/index.js";
import { unusedReports } from "./drills.js";
import { staleRoutes } from "./routes.js";
import type { Zero } from "./zeros.js";

type Row = Pick<CheckRow, "drills" | "routes" | "findings" | "firstRun" | "deploy" | "tally">;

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
  const known = [...row.findings.flatMap(entriesOf), ...namesInRuns(row.tally)];
  const idle = accepted.filter((entry) => isPhrase(entry) && !known.includes(entry));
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

/** These words change what runs do or forgive, so no report shows whether they were needed. */
const WORDS_OF_RUNS = ["all-at-once", "moving-outage", "ports", "unsimulated", REAL_ADDONS];

/** The names that a run itself heeds. */
function namesInRuns({ subject: { scenario, properties }, tested }: Tally): string[] {
  const named = [scenario.hosts, tested.programs, tested.tests, properties?.list];
  return [
    ...WORDS_OF_RUNS,
    ...named.flatMap((list = []) => list.map(({ name }) => name)),
    ...(tested.assertions ?? []).map(({ message }) => message),
    ...(tested.releases ?? []).map(({ version }) => version),
    ...(scenario.skipInvariants ?? []),
    ...(scenario.sometimes ?? []),
  ];
}

/** Says which accepted words excuse nothing in a check without a failure. */
export function unmatchedWords(tally: Tally, zeros: readonly Zero[]): string[] {
  const { allowUntested = [], programs = [] } = tally.subject.scenario;
  // Any word may be the name of an executable that a native program starts.
  if (programs.some(({ engine }) => engine !== undefined)) return [];
  const known = [...namesInRuns(tally), ...zeros.map(({ name }) => name)];
  return allowUntested
    .filter((name) => !isPhrase(name) && !known.includes(name))
    .map((name) => printable(`"${name}" in accept matches no broken or open property`));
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

function mistakeInDrill({ drills, firstRun, tally }: Row, name: string): string | undefined {
  const own = [...(drills ?? []), ...unusedReports(surveyIn(firstRun?.audit).unused)];
  const names = [...own.map((each) => each.name), ...Object.values(DEPLOY_DRILLS)];
  if (names.includes(name) || names.includes(name.replace(FURTHER_DRILL, ""))) return undefined;
  // A check without drills does not know their names.
  if (drills === undefined && nearest(name, names) === null)
    return tally.subject.scenario.workload ? undefined : "matches no broken or open property";
  return namesNo("drill", name, names);
}
