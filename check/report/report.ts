import { SITUATIONS } from "../../core/checks/cluster/index.js";
import { type Judgement, SECOND } from "../../core/kernel/index.js";
import { counted, printable, verdictHead, verdictLine } from "../../core/view/index.js";
import { addTested, NOTHING_TESTED, SERVES_AGAIN, type Tested } from "../../sim/runs/index.js";
import {
  choicesOf,
  dependenciesOf,
  fieldsOfChoices,
  fileSystemChoiceOf,
  hasTrials,
  parseTrial,
  writeDuration,
} from "../../sim/scenario/index.js";
import { MEASURE_NAMES, showValue } from "../../sim/verdict/index.js";
import { faultsFor } from "../programs/index.js";
import { suiteResultOf } from "../search/index.js";
import type { CheckRow } from "../subjects/index.js";
import { passSentence } from "./answer.js";
import type { CheckReport, SubjectReport } from "./check-report.js";
import { type DrillReport, drillLines, writeOf } from "./drills.js";
import { engineLines } from "./engines.js";
import { fileSystemLines } from "./file-systems.js";
import { testLines } from "./go-tests.js";
import { type CheckJson, type ExplainedFinding, routesJson } from "./json.js";
import {
  acceptedSentence,
  acceptLines,
  briefLines,
  drillWarnings,
  notRunLines,
  trialWarningOf,
  warningsOf,
} from "./listed.js";
import { podLines } from "./pods.js";
import { rehearsalLines, remedyLines } from "./rollouts.js";
import { folded, routeRows } from "./routes.js";
import { modelsText } from "./settings.js";
import { storyLines } from "./story.js";
import { sweepLines, withSwept } from "./sweep.js";
import { inRuns, testedLines, uncaughtLines } from "./tested.js";
import { trialLines, trialsSentence } from "./trials.js";
import { type Gaps, sometimesOf, untestedIn } from "./untested.js";
import { isSuite, judgementOf, outcomeOf, unreachedIn } from "./verdict.js";

const hasGaps = (row: Gaps): boolean => untestedIn(row).length > 0;

const sum = ({ rows }: CheckReport, of: (tally: CheckRow["tally"]) => number): number =>
  rows.reduce((total, { tally }) => total + of(tally), 0);

const testedIn = ({ rows }: CheckReport): Tested =>
  rows.map(({ tally }) => tally.tested).reduce(addTested, NOTHING_TESTED);

/**
 * The report as data. Every mode has the same fields, which are those of the subject that failed first. A suite adds
 * `scenarios` and `failedAfterMs`, and real time its totals.
 */
export function reportJson(report: CheckReport): CheckJson {
  const { rows, failed, failedAfterMs, interrupted, realTime } = report;
  const main = rows[failed] ?? rows.find(hasGaps) ?? rows[0];
  const { failure = null, tally } = main ?? {};
  const suite = suiteResultOf(report);
  const scenarios = rows.map(
    ({ name, reproduce, stories: findings, written, tally: { tested } }, i) => {
      return { scenario: name, ...suite.rows[i], reproduce, findings, written, tested };
    },
  );
  const { verdict, properties } = judgementOf(report);
  return {
    verdict,
    properties,
    outcome: outcomeOf(report),
    interrupted,
    runs: sum(report, ({ runs }) => runs),
    events: sum(report, ({ events }) => events),
    reached: isSuite(report) ? suite.reached : Object.fromEntries(reachedIn(report)),
    unreached: unreachedIn(report),
    tested: testedIn(report),
    drills: main?.drilled,
    trials: main?.trials && { ...main.trials.result, limit: main.trials.limit },
    routes: main?.routes && routesJson(main.routes, main.findings),
    optionsFile: report.project?.optionsFile,
    nextCommand: report.nextCommand?.line,
    sweep: main?.sweep,
    remedies: main?.remedies,
    fileSystem: tally && fileSystemChoiceOf(tally.subject.scenario),
    rules: tally?.subject.scenario.programRules,
    date: tally && (fieldsOfChoices(choicesOf(tally.subject.scenario)).date as string | undefined),
    untested: main === undefined ? [] : untestedIn(main),
    difference: main?.doubts?.difference ?? undefined,
    measures: isSuite(report) ? [] : (tally?.measures ?? []),
    failedSeeds: tally?.failedSeeds ?? [],
    undecidedSeeds: tally?.undecidedSeeds ?? [],
    warnings: rows.flatMap(({ warnings }) => warnings),
    failure,
    violated: failure === null ? null : { seed: failure.verdict.seed, ...failure.first },
    reproduce: main?.reproduce ?? null,
    findings: main?.stories ?? [],
    allFindings: (main?.findings ?? []).map(
      ({ name, plainName = name, level, phase, text, isAccepted, reproduce }) => ({
        name,
        plainName,
        level,
        phase,
        text,
        isAccepted,
        reproduce,
      }),
    ),
    notRun: main?.notRun ?? [],
    written: main?.written ?? null,
    log: main?.log ?? null,
    ...(isSuite(report) ? { scenarios, failedAfterMs } : {}),
    ...realTime,
  };
}

function reachedIn({ kind, rows: [row] }: CheckReport): Iterable<readonly [string, number]> {
  if (row === undefined) return [];
  if (kind !== "own") return row.tally.situations;
  return [...sometimesOf(row.tally)].map(([{ name }, count]) => [name, count]);
}

/**
 * The report in lines: the verdict, the table of drills, each finding with its command, and then the totals.
 *
 * @param listedMax - most seeds in a list
 */
export function reportLines(report: CheckReport, listedMax = Number.POSITIVE_INFINITY): string[] {
  const { rows, interrupted, seeds } = report;
  const paragraphs = rows.flatMap((row) => {
    const others = briefLines(
      row.findings,
      row.stories.map(({ name }) => name),
    );
    const parts = [
      gapLines(row),
      tableLines(row),
      failureLines(row, report),
      remedyLines(row.remedies),
      others,
      row.files,
    ];
    const [, first, ...rest] = parts.flatMap((lines) => (lines.length === 0 ? [] : ["", ...lines]));
    if (first === undefined) return [];
    return [isSuite(report) ? `${row.name}: ${first}` : first, ...rest, ""];
  });
  const runs = sum(report, ({ runs }) => runs);
  const done =
    seeds === null || isSuite(report) || rows.some(({ tally }) => hasTrials(tally.subject.scenario))
      ? counted(runs, "run")
      : `${runs} of ${seeds} seeds`;
  return [
    ...withVerdict(report, paragraphs),
    ...(interrupted ? [`interrupted after ${done}: the check is incomplete`] : []),
    ...(isSuite(report)
      ? suiteTotals(report)
      : rows.flatMap((row) => (report.isBrief ? briefTotals(row) : totals(row, report)))),
    ...(outcomeOf(report) === "untested" ? [] : [...new Set(rows.flatMap(notRunLines))]),
    ...rows.flatMap((row) => {
      const { name, tally, findings } = row;
      const inTable = [
        ...drillWarnings(findings),
        ...trialRows(row).map(({ text }) => text),
        ...warningsOf(findings, "trials")
          .filter(({ trial }) => parseTrial(trial)?.kind === "upgrade")
          .map((each) => trialWarningOf(each, tally.subject.scenario)),
      ];
      const warnings = row.warnings.filter((warning) => !inTable.includes(warning));
      const of = isSuite(report) ? ` of ${name}` : "";
      const { undecidedSeeds: undecided, failedSeeds: failed } = tally;
      // The reason for no verdict causes other zeros, whose warnings would bury it.
      const shown = report.kind === "packaged" || hasGaps(row) ? [] : warnings;
      return [
        ...shown.map((warning) => `warning${of}: ${warning}`),
        ...row.open.flatMap(({ isAccepted, detail }) =>
          isAccepted ? `accepted${of}: ${detail}` : [],
        ),
        ...(undecided.length === 0
          ? []
          : [
              `undecided client histories${of} (search limit reached): seeds ${list(undecided, listedMax)}`,
            ]),
        ...(failed.length > 1 ? [`failed seeds${of}: ${list(failed, listedMax)}`] : []),
      ];
    }),
    ...projectLines(report),
  ].filter((line, i, all) => line !== "" || (all[i + 1] ?? "") !== "");
}

/** Puts the verdict first. The story of a failure and the reason for a gap go on in the same line, so that the answer stays at the top. */
function withVerdict(report: CheckReport, paragraphs: readonly string[]): string[] {
  const judgement = judgementOf(report);
  if (judgement.verdict === "passed") return [...passLines(report, judgement), "", ...paragraphs];
  const row = isSuite(report) ? undefined : report.rows[0];
  const [story] = row?.stories ?? [];
  const [first, ...rest] = paragraphs;
  if (row !== undefined && story !== undefined && tableLines(row).length > 0)
    return [...failedRowLines(row, story), "", ...paragraphs];
  // The name of a trial's finding is the gist of its first line.
  if (story?.first.trial !== undefined) return [`Failed: ${first}`, ...rest];
  if (row !== undefined && (story !== undefined || hasGaps(row)))
    return [`${verdictHead(judgement)}: ${first}`, ...rest];
  return [verdictLine(judgement), "", ...paragraphs];
}

/** The verdict above a table in which a row has failed. */
function failedRowLines(row: SubjectReport, story: ExplainedFinding): string[] {
  const { drilled = [], findings } = row;
  const failed = drilled.filter(({ outcome, isAccepted }) => outcome === "failed" && !isAccepted);
  const run = drilled.filter(({ outcome }) => outcome !== "not-run");
  const own = failed.find(({ name }) => name === (story.drill ?? story.name));
  const what = findings.find(({ name }) => name === story.name)?.text ?? story.sentence;
  const routes = routeRows(row.routes?.result, findings).filter(
    ({ outcome }) => outcome !== "unknown",
  );
  const wrong = routes.filter(({ outcome, isAccepted }) => outcome === "failed" && !isAccepted);
  if (wrong.length > 0) return [`Failed ${wrong.length} of ${counted(routes.length, "route")}.`];
  if (own !== undefined && row.deploy?.result?.deploy?.some(({ name }) => name === own.name))
    return [`Failed the drill "${own.name}" of the upgrade.`];
  const verdict =
    own === undefined || own.isBeforeEvent
      ? `Failed: ${what}`
      : `Failed ${failed.length} of ${run.length} drills. When ${own.name}, ${story.first.name === SERVES_AGAIN ? "the service takes no more writes" : own.text}.`;
  return [printable(verdict)];
}

function passLines(report: CheckReport, judgement: Judgement): string[] {
  const { rows } = report;
  const { drills = [], findings = [], routes, tally } = rows[0] ?? {};
  const ofRoutes = routes?.limit === undefined ? routes?.result : undefined;
  const warned = findings.filter(({ level, isAccepted }) => level === "warning" && !isAccepted);
  const scope = report.project && ofRoutes === undefined && tally?.subject.scenario.workload?.write;
  const only = scope ? printable(` Only ${writeOf(tally.subject.scenario)} was tested.`) : "";
  // The accepted findings get a sentence of their own.
  const properties = judgement.properties.filter(({ state }) => state !== "broken");
  const head = verdictHead({ ...judgement, properties });
  const lead =
    drills.length > 0 && warned.length > 0
      ? `${head} with ${counted(warned.length, "warning")}.${only}`
      : `${head}.`;
  const [first = "", ...rest] = passSentences(report);
  return [`${lead} ${first}`.trimEnd(), ...rest];
}

/** What has held, and under how many faults. */
function passSentences(report: CheckReport): string[] {
  const { rows } = report;
  const { drills = [], findings = [], trials, routes, deploy, tally } = rows[0] ?? {};
  const ofRoutes = routes?.limit === undefined ? routes?.result : undefined;
  const accepted = acceptedSentence(findings);
  const routeCount = ofRoutes ? [trialsSentence(ofRoutes)] : [];
  if (accepted !== undefined) return [accepted];
  // The sentences below would deny what such a drill has lost.
  if (drills.some(({ verdict }) => verdict?.audit?.outcome === "lost")) return routeCount;
  const isOfTrials = tally !== undefined && hasTrials(tally.subject.scenario);
  const tried = trials?.limit === undefined ? trials?.result : undefined;
  // The sentence about pods counts rollouts, and their drills have none.
  const tested = (tally?.subject.scenario.pods ? [] : drills)
    .flatMap(({ verdict }) => verdict?.tested ?? [])
    .reduce(addTested, rows[0]?.hasOnlyDrills ? NOTHING_TESTED : testedIn(report));
  const sweeps = rows.flatMap(({ sweep }) => sweep ?? []);
  return [
    ...(isOfTrials ? [] : [passSentence(tested, sweeps)]),
    ...routeCount,
    ...(deploy?.result && deploy !== trials ? [trialsSentence(deploy.result)] : []),
    ...(tried && tried !== ofRoutes ? [trialsSentence(tried)] : []),
  ];
}

/** The warnings of trials join the table of drills, if there is one. */
function trialRows({ drilled, findings, tally }: SubjectReport): DrillReport[] {
  return (drilled === undefined ? [] : warningsOf(findings, "trials"))
    .filter(({ ofRoute, trial }) => !ofRoute && parseTrial(trial)?.kind !== "upgrade")
    .map((finding) => ({
      name: `trial ${finding.trial}`,
      outcome: "passed",
      text: trialWarningOf(finding, tally.subject.scenario),
      isWarning: true,
    }));
}

/** Beside a story or a reason for no verdict, the row of a lone drill would add nothing. */
function tableLines(row: SubjectReport): string[] {
  const { drilled = [], failure, deploy } = row;
  const table = drillLines([...drilled, ...trialRows(row)]);
  const routes = drillLines(folded(routeRows(row.routes?.result, row.findings)));
  const ofUpgrade = deploy?.result?.deploy?.length ?? 0;
  if (ofUpgrade > 0 && table.length + routes.length > ofUpgrade) {
    table.splice(ofUpgrade, 0, "", "The next version alone, on empty databases:");
    if (table.length === ofUpgrade + 2) return [...table, ...routes];
  }
  if (routes.length > 0) return [...table, ...(table.length > 0 ? [""] : []), ...routes];
  return table.length === 1 && ((failure !== null && !deploy) || row.doubts !== null) ? [] : table;
}

function linesOfTrials({ tally, trials, routes, deploy }: SubjectReport): string[] {
  if (trials === undefined) return [];
  const { scenario } = tally.subject;
  const isOfFoundWrite =
    scenario.workload?.steps === undefined && trials !== routes && trials !== deploy;
  // If the check has only trials, their limit is its reason for no verdict.
  return trialLines(hasTrials(scenario) ? { result: trials.result } : trials, isOfFoundWrite);
}

/** What the routes add to the totals, if other phases have run too. */
function linesOfRoutes({ routes, trials }: SubjectReport): string[] {
  if (routes === undefined || routes === trials) return [];
  const { limit } = routes;
  return limit === undefined ? trialLines(routes) : [`the routes got no trials, because ${limit}`];
}

/** Of the totals, only what the check has changed or left out. */
function briefTotals(row: SubjectReport): string[] {
  const { tally, sweep, failure } = row;
  const { scenario } = tally.subject;
  const moved = scenario.programs?.filter(({ reason }) => reason !== undefined);
  const isSweepCut =
    sweep !== undefined &&
    failure === null &&
    (sweep.faults < faultsFor(sweep) || sweep.unvisited.length > 0);
  return [
    ...engineLines({ ...scenario, programs: moved }),
    ...rehearsalLines(tally),
    ...linesOfTrials(row),
    ...linesOfRoutes(row),
    ...(isSweepCut ? sweepLines(sweep, false).slice(0, 1) : []),
  ].map(printable);
}

/** What the owner of a project can do next. */
function projectLines(report: CheckReport): string[] {
  const { optionsFile, hadUsualTime } = report.project ?? {};
  const { nextCommand } = report;
  const lines = optionsFile
    ?.trimEnd()
    .split("\n")
    .map((line) => printable(`  ${line}`));
  const hasRoutes = report.rows.some(({ routes }) => routes?.result?.routes !== undefined);
  const heading = `${hasRoutes ? "To keep or change these options" : "Only these requests were tested. To keep or change them"}, save this as orrery.yaml in the project's folder:`;
  const accept =
    report.offersAccept && outcomeOf(report) !== "passed"
      ? report.rows.flatMap(({ findings }) => acceptLines(findings))
      : [];
  return [
    ...(nextCommand === undefined
      ? []
      : ["", nextCommand.heading, printable(`  ${nextCommand.line}`)]),
    ...(lines === undefined || nextCommand !== undefined ? [] : ["", heading, ...lines]),
    ...(accept.length === 0 ? [] : ["", ...accept]),
    ...(hadUsualTime && outcomeOf(report) === "passed"
      ? ["", "This check had two minutes. To search for longer, add --for 30m."]
      : []),
  ];
}

function failureLines(
  { stories, drilled = [] }: SubjectReport,
  { realTime }: CheckReport,
): string[] {
  const [main, ...others] = stories;
  if (main === undefined) return [];
  return [
    ...(main.drill !== undefined && drilled.length > 1 ? [printable(`When ${main.drill}:`)] : []),
    ...storyLines(main),
    "",
    realTime === null
      ? "reproduce:"
      : "Real processes do not repeat exactly. The same seed tries the same faults, and may need several runs:",
    `  ${main.reproduce}`,
    ...others.flatMap((other) => [
      "",
      other.drill ? printable(`When ${other.drill}:`) : "A fault at another file call also fails:",
      ...storyLines(other),
      "",
      "reproduce:",
      `  ${other.reproduce}`,
    ]),
  ];
}

/** Why a subject has no verdict. The first line goes on after the verdict's words. */
function gapLines(row: SubjectReport): string[] {
  const [first, ...rest] = untestedIn(row);
  if (first === undefined) return [];
  const difference = row.doubts?.difference ?? undefined;
  if (difference !== undefined) return [...difference.split("\n"), ...rest];
  const heading = headingOfDoubts(row);
  const lines = heading === undefined ? rest : [first, ...rest];
  return [heading ?? first, ...lines.map((line) => `  ${line}`)];
}

function headingOfDoubts({ doubts, tally }: SubjectReport): string | undefined {
  if (doubts === null) return undefined;
  const { unrepeatedSeed, gatedSeed, limitedSeed, isCrash } = doubts;
  if (unrepeatedSeed !== undefined)
    return `seed ${unrepeatedSeed} failed on a worker, but passes on this machine:`;
  if (gatedSeed !== undefined) return `the rollout of seed ${gatedSeed} did not begin:`;
  if (isCrash) return `Orrery itself failed in seed ${limitedSeed}:`;
  if (limitedSeed !== undefined) return `seed ${limitedSeed} went beyond the simulation:`;
  return tally.tested.workload === undefined ? undefined : "the first run failed:";
}

/** `2 failed`, but never `0 failed` unless the check has passed. */
function failedText(report: CheckReport, failures: number): string {
  const outcome = outcomeOf(report);
  return outcome === "failed" || outcome === "passed" ? `${failures} failed` : "no verdict";
}

function totals(row: SubjectReport, report: CheckReport): string[] {
  const { name, tally, sweep, failure, trials } = row;
  if (tally.doubts?.difference === null && tally.tested.workload !== undefined)
    return [
      `${printable(name)}: no seed checked, no verdict`,
      ...engineLines(tally.subject.scenario),
    ];
  if (tally.tested.tests !== undefined)
    return [
      `${printable(name)}: ${counted(tally.runs, "seed")} checked`,
      ...testLines(tally.tested).map((line) => `  ${line}`),
    ];
  const { tookMs, realTime } = report;
  if (hasTrials(tally.subject.scenario)) {
    const { trials: count = 0, start, failures = [] } = trials?.result ?? {};
    const done = trials?.result
      ? `${counted(count + (start?.kills ?? 0), row.deploy === row.trials ? "drill" : "trial")} in ${seconds(tookMs * 1000)}, `
      : "";
    const details = [
      ...engineLines(tally.subject.scenario),
      // An upgrade of manifests has no rollout, whose lines would have these.
      ...podLines(tally.subject.scenario, tally.tested),
      ...linesOfTrials(row),
    ];
    return [
      `${name}: ${done}${failedText(report, failures.length || Number(failure !== null))}`,
      ...details.map((line) => `  ${line}`),
    ].map(printable);
  }
  const { sometimes = [], skipInvariants } = tally.subject.scenario;
  const situations: ReadonlyMap<string, number> = tally.situations;
  const work =
    realTime === null
      ? `${counted(tally.events, "event")}, ${((1000 * tally.runs) / Math.max(tookMs, 1)).toFixed(1)} seeds/s`
      : `${counted(realTime.faults, "fault")} and ${counted(realTime.claims, "claim")} in ${seconds(tookMs * 1000)}`;
  const models = failure === null ? modelsText(tally.subject.scenario) : null;
  const details = [
    ...(models === null ? [] : [`with ${models}`]),
    ...engineLines(tally.subject.scenario),
    ...rehearsalLines(tally),
    ...linesOfTrials(row),
    ...linesOfRoutes(row),
    ...((tally.firstFailed ?? failure) === null
      ? [...testedLines(withSwept(tally.tested, sweep)), ...fileSystemLines(tally)]
      : uncaughtLines(tally.tested)),
    ...(sweep === undefined ? [] : sweepLines(sweep, failure !== null)),
    ...(failure === null ? dependenciesOf(tally.subject.scenario) : []).map(
      (host) => `${host} is a dependency, so it got no faults at its calls`,
    ),
    ...tally.measures.map(({ line, kind, least, median, most }) => {
      const [low, middle, high] = [least, median, most].map((value) => showValue(kind, value));
      const values =
        low === high ? `${low} in each run` : `${low} to ${high} in a run, median ${middle}`;
      return `${MEASURE_NAMES[kind]}, for the expectation in line ${line}: ${values}`;
    }),
    ...sometimes.map((each) => `sometimes ${each}: ${inRuns(situations.get(each))}`),
    ...[...sometimesOf(tally)].map(([each, count]) => `${each.name}: ${inRuns(count)}`),
    ...(skipInvariants === undefined ? [] : [`not checked: ${skipInvariants.join(", ")}`]),
    ...(tally.firstFailed === null ? (realTime?.notes ?? []) : []),
  ];
  const failed =
    failure !== null && tally.firstFailed === null
      ? `${failure.drill ? "but a drill" : "then a fault at a file call"} failed`
      : failedText(report, tally.failedSeeds.length);
  return [
    `${name}: ${counted(tally.runs, "seed")} checked, ${failed}, ${work}`,
    ...details.map((line) => `  ${line}`),
  ].map(printable);
}

function suiteTotals(report: CheckReport): string[] {
  const { rows, failed, interrupted, tookMs } = report;
  const begun = rows.filter(({ tally }) => tally.runs > 0).length;
  const failures = failedText(report, rows.filter(({ failure }) => failure !== null).length);
  const simulated = seconds(sum(report, ({ simulated }) => simulated));
  const unreached = unreachedIn(report);
  const hadNoTime = failed < 0 && !interrupted && begun < rows.length && !rows.some(hasGaps);
  return [
    `${counted(
      sum(report, ({ runs }) => runs),
      "run",
    )} of ${counted(begun, "scenario")}, ${failures}, ` +
      `${simulated} simulated in ${seconds(tookMs * 1000)}`,
    ...(hadNoTime
      ? [`no time for ${counted(rows.length - begun, "scenario")}: give more with --for`]
      : []),
    ...(failed < 0 ? testedLines(testedIn(report)) : uncaughtLines(testedIn(report))),
    ...(unreached.length === 0 ? [] : ["situations that no run reached:"]),
    ...Object.entries(SITUATIONS).flatMap(([name, meaning]) =>
      unreached.includes(name) ? `  ${name}: ${meaning}` : [],
    ),
  ];
}

const seconds = (us: number): string => writeDuration(Math.round(us / SECOND) * SECOND);

function list(seeds: readonly number[], most: number): string {
  const shown = seeds.slice(0, most).join(", ");
  return seeds.length <= most ? shown : `${shown}, … (${seeds.length})`;
}
