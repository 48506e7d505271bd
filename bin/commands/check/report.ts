import {
  type CheckFinding,
  scenarioOfFailure,
  toldFailures,
} from "../../../check/programs/index.js";
import {
  deployRows,
  drillReports,
  entryWarnings,
  evidenceOf,
  type FailedRun,
  findingOf,
  gapsIn,
  type ListedFinding,
  machineWarnings,
  openProperty,
  type SubjectReport,
  saveDisks,
  saveTrace,
  testGaps,
  unrepeatedIn,
  unusedReports,
} from "../../../check/report/index.js";
import {
  investigate,
  mainFailureOf,
  type ShrunkFailure,
  type ShrunkScenario,
} from "../../../check/search/index.js";
import type { CheckRow } from "../../../check/subjects/index.js";
import { drawFaultPlan, faultOption } from "../../../sim/faults/index.js";
import { isProperty, outageIn, surveyIn } from "../../../sim/runs/index.js";
import {
  lacksRollbacks,
  parseTrial,
  type Scenario,
  StartSecrets,
  withTrial,
} from "../../../sim/scenario/index.js";
import { lostValueOf } from "../../../viz/analysis/incident/index.js";
import { inputOf } from "../../flags/inputs.js";
import type { Options } from "../../flags/options.js";
import { withOptionsFile } from "../../flags/options-file.js";
import { choiceWords, loadCode } from "../../flags/scenario.js";
import { commandLine, shellLine } from "../../terminal/invocation.js";
import type { LiveScreen } from "../../terminal/live-screen.js";
import { shellAtCause } from "../shell/at-cause.js";
import type { Grace } from "./grace.js";
import { writeFailure, writeLogOnly } from "./out.js";
import type { OpenRunners } from "./runners.js";
import { sourceOf } from "./source.js";
import type { NamedSubject } from "./subjects.js";

/** What the work on a subject's report needs. */
export interface Reporting {
  readonly flags: Options;
  /** The folder for the files of this subject; undefined for none. */
  readonly out: string | undefined;
  readonly runners: OpenRunners;
  /** Most time for finding out more about a failure, in ms. Default: that of `investigate`. */
  readonly timeMs: number | undefined;
  readonly screen: LiveScreen;
  readonly signal: AbortSignal;
  readonly grace: Grace;
  /** With `--go-test`: whether any package has a test that passed. */
  readonly hasPassedTest: boolean;
  /** False if the check has found the routes by itself. */
  readonly areRoutesChosen: boolean;
}

const NO_FAILURE = { failure: null, stories: [], reproduce: null } as const;

const NO_FILES = { written: null, log: null, files: [] } as const;

const NO_TIME_FOR_FAULTS = "the time was too short for a fault; raise --for";

const CUT_SHORT =
  "The interruption left no time to run the failure again, so its story or its files are missing. The command above repeats it.";

/** Finds out more about the failure of a subject, if it has one, and writes its files. */
export async function reportOn(
  subject: NamedSubject,
  row: CheckRow,
  reporting: Reporting,
): Promise<SubjectReport> {
  const { flags } = reporting;
  const told = await reportOnFailure(subject, row, reporting);
  // A failure that does not repeat is no finding.
  const findings = row.findings
    .filter(({ failure, isAccepted }) => !failure || isAccepted || told.failure !== null)
    .map(
      (finding): ListedFinding => ({ ...finding, reproduce: commandOf(finding, subject, flags) }),
    );
  const drilled =
    row.drills === undefined
      ? []
      : [
          ...drillReports(row.drills, subject.scenario, findings),
          ...unusedReports(row.deploy ? [] : surveyIn(row.firstRun?.audit).unused),
        ];
  return {
    ...told,
    findings,
    warnings: [
      ...told.warnings,
      ...entryWarnings(row, subject.scenario.allowUntested ?? [], flags.trial !== undefined),
    ],
    ...((row.deploy ?? row.drills) && { drilled: [...deployRows(row, findings), ...drilled] }),
  };
}

/** After an accepted "old comes back", the check has left out the rollbacks by itself. */
function rollbackWords(scenario: Scenario, { rollback }: Options): string[] {
  return rollback !== false && lacksRollbacks(scenario) ? ["--no-rollback"] : [];
}

function commandOf(finding: CheckFinding, subject: NamedSubject, flags: Options): string {
  const { failure, run = failure, trial, scenario = subject.scenario } = finding;
  if (run !== undefined) return reproduction({ ...subject, scenario }, run, flags);
  const choices = choiceWords(withTrial(scenario, trial));
  return commandLine(
    "run",
    ...withOptionsFile(subject.words, flags),
    ...(parseTrial(trial)?.kind === "upgrade" ? [] : rollbackWords(scenario, flags)),
    "--seed",
    String(flags.firstSeed ?? 1),
    ...choices,
  );
}

async function reportOnFailure(
  subject: NamedSubject,
  row: CheckRow,
  reporting: Reporting,
): Promise<Omit<SubjectReport, "findings">> {
  const { flags, out, runners, timeMs, screen, signal, grace } = reporting;
  const { scenario, name, words, variant } = subject;
  const { tally } = row;
  const failure = mainFailureOf(row);
  const [mainFinding, ...others] = toldFailures(row);
  const further = others.map((each) => each.failure);
  const nameOf = (each: ShrunkFailure): string =>
    (others.find((other) => other.failure === each) ?? mainFinding)?.name ?? "";
  const recording = runners.realTime?.recording ?? undefined;
  const recorded =
    out === undefined || recording === undefined ? NO_FILES : writeLogOnly(out, recording);
  if (failure === null && flags.goTest !== undefined && row.doubts === null && !signal.aborted) {
    const gaps = testGaps(tally.tested, flags.accept ?? [], reporting.hasPassedTest);
    return { ...row, name, ...NO_FAILURE, ...NO_FILES, ...gaps };
  }
  if (failure === null) {
    const hadNoFault = runners.realTime?.totals.faults === 0 && !signal.aborted;
    const gaps = await gapsIn(row, {
      extent: signal.aborted ? "interrupted" : "complete",
      areRoutesChosen: reporting.areRoutesChosen,
      howToAccept: (what) => `pass --accept ${shellLine(what)}`,
    });
    const ofTime = hadNoFault ? [openProperty("faults", NO_TIME_FOR_FAULTS, scenario)] : [];
    return { ...row, name, ...NO_FAILURE, ...recorded, ...gaps, open: [...ofTime, ...gaps.open] };
  }
  await loadCode(scenario);
  const unrepeated = runners.again === null || signal.aborted ? [] : await unrepeatedIn(row);
  const open = unrepeated.map((text) => openProperty(failure.first.name, text));
  if (open.length > 0) return { ...row, name, ...NO_FAILURE, ...NO_FILES, open, warnings: [] };
  // A scenario file has no place for properties, and `--program` has no such file.
  const hasFile =
    flags.properties === undefined && !inputOf(flags).hasPrograms && !isProperty(failure.first);
  const source =
    out !== undefined && hasFile ? sourceOf(words[0] ?? "", variant, scenario) : undefined;
  const onProgress = (title: string) => screen.show({ title });
  const smaller =
    runners.again === null || source === undefined
      ? null
      : await investigate(runners.again, failure, {
          shrink: flags.shrink !== false,
          source,
          timeMs,
          signal,
          onProgress,
        });
  screen.show({ title: "running the failure again, to tell what happened" });
  const runOf = ({
    verdict: { seed, broken, audit },
    drill,
    shrunk,
    first,
    fileSystems,
    auditAt,
  }: ShrunkFailure): FailedRun => {
    const { plan, faultsBefore: faultsDrawn, minimal, replaced } = shrunk;
    const units = [...tally.units.keys()];
    return {
      scenario: scenarioOfFailure(scenario, { fileSystems, auditAt }),
      fileSystems,
      seed,
      plan,
      first,
      broken,
      faultsDrawn,
      minimal,
      replaced,
      units,
      outage: drill ? outageIn(audit) : undefined,
      recording,
    };
  };
  // Only programs can be slow to start.
  const inTime = async <T>(work: () => T): Promise<T | undefined> =>
    scenario.programs === undefined ? work() : grace.run(work);
  const evidences = new Map<ShrunkFailure, FailedRun["evidence"]>();
  const told = async (each: ShrunkFailure) => {
    const run = runOf(each);
    // A trial has told its own story.
    const evidence = each.first.trial ? undefined : await evidenceFrom(reporting, run);
    evidences.set(each, evidence);
    const finding = await inTime(() => findingOf({ ...run, evidence }));
    return {
      ...(finding ?? findingOf({ ...run, isUntold: true })),
      name: nameOf(each),
      ...(each.drill && { drill: each.drill }),
      reproduce: reproduction(subject, each, flags),
    };
  };
  const reproduce = reproduction(subject, failure, flags);
  const about = {
    ...row,
    name,
    failure,
    reproduce,
    open,
    warnings: machineWarnings(tally.tested.programs),
  };
  if (out === undefined || source === undefined) {
    const stories = [await told(failure)];
    for (const each of further) stories.push(await told(each));
    const files =
      out === undefined || recording !== undefined
        ? recorded
        : ((await inTime(() => writeLogOnly(out, runOf(failure)))) ?? NO_FILES);
    const isTraced =
      files.log !== null &&
      recording === undefined &&
      flags.goTest === undefined &&
      !signal.aborted;
    const disks =
      out !== undefined && isTraced
        ? await saveEvidence(out, reporting, runOf(failure), evidences.get(failure))
        : [];
    const shell = flags.goTest === undefined ? shellAtCause(files.log, scenario) : [];
    const cut = grace.hasCut ? [CUT_SHORT] : [];
    return { ...about, stories, ...files, files: [...files.files, ...disks, ...shell, ...cut] };
  }
  // The story is that of the run that is written.
  const run = smaller === null ? runOf(failure) : smallerRun(runOf(failure), smaller);
  const main = findingOf(run);
  const files = writeFailure(out, { subject, source, run, smaller, sentence: main.sentence });
  const again = files?.written?.reproduce ?? reproduction(subject, failure, flags);
  return {
    ...about,
    stories: [{ ...main, name: nameOf(failure), reproduce: again }],
    ...(files ?? NO_FILES),
  };
}

/** The thread that found a failure of programs repeats it in a fraction of the time that this one would need. */
async function evidenceFrom(
  { runners: { again }, grace }: Reporting,
  { scenario, seed, plan, first }: FailedRun,
): Promise<FailedRun["evidence"]> {
  if (again === null || scenario.programs === undefined || !isProperty(first)) return undefined;
  const task = { scenario, seed, plan, ends: "complete", until: first.at } as const;
  const wishes = { wantsRecords: true, followed: lostValueOf(first) };
  return (await grace.wait((signal) => again.run({ ...task, ...wishes }, signal)))?.evidence;
}

/** Writes the trace, the output and the disks of a failure, and returns lines about them. @param known - if its story has needed it */
async function saveEvidence(
  out: string,
  reporting: Reporting,
  run: FailedRun,
  known: FailedRun["evidence"],
): Promise<string[]> {
  const { scenario, seed, plan, first } = run;
  const origin = { scenario, seed, plan };
  const evidence =
    known ??
    (await evidenceFrom(reporting, run)) ??
    (await reporting.grace.run(() => evidenceOf(origin, first)));
  if (!evidence) return [];
  return [...saveTrace(out, origin, evidence), ...saveDisks(out, scenario, evidence.disks)];
}

function smallerRun(run: FailedRun, { scenario, verdict }: ShrunkScenario): FailedRun {
  const { seed, broken, first = run.first } = verdict;
  return { ...run, scenario, plan: drawFaultPlan(scenario, seed), first, broken };
}

/** The command that runs a failure again. */
function reproduction(
  { scenario, words }: NamedSubject,
  { verdict, drawn, shrunk, fileSystems, auditAt }: NonNullable<CheckFinding["run"]>,
  flags: Options,
): string {
  const { exec } = flags;
  const seed = String(verdict.seed);
  if (exec !== undefined)
    return commandLine(
      "check",
      ...words,
      "--exec",
      new StartSecrets().text(exec),
      "--first-seed",
      seed,
    );
  const faults = faultOption(scenario, drawn, shrunk.plan);
  const choices = choiceWords(scenarioOfFailure(scenario, { fileSystems, auditAt }));
  // The file may name all packages, and `run` takes only one.
  const own = flags.goTest === undefined ? withOptionsFile(words, flags) : words;
  return commandLine(
    "run",
    ...own,
    ...rollbackWords(scenario, flags),
    "--seed",
    seed,
    ...faults,
    ...choices,
  );
}

/** The shorter command for a failure that is kept in a file; null unless the check has an options file too. */
export function keptReproduction(
  { scenario, words }: NamedSubject,
  path: string,
  flags: Options,
): string | null {
  if (flags.optionsFile === undefined) return null;
  return commandLine(
    "run",
    ...withOptionsFile(words, flags),
    ...rollbackWords(scenario, flags),
    "--failure",
    path,
  );
}
