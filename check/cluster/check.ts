import { PluginError } from "../../core/checks/cluster/index.js";
import { formatDiagnostic, type Judgement, type Parsed } from "../../core/kernel/index.js";
import {
  drawFaultPlan,
  faultOption,
  keepFaults,
  readFaultIds,
  type Shrunk,
  writeFaultPlan,
} from "../../sim/faults/index.js";
import {
  type Broken,
  labelOf,
  Overlap,
  type Property,
  type Runner,
  type Tested,
  THIS_THREAD,
  type TrialsResult,
  testAmong,
} from "../../sim/runs/index.js";
import {
  type FaultPlan,
  type FileSystem,
  type FileSystemChoice,
  isPhrase,
  NO_FAULTS,
  parseFaultPlan,
  readChoices,
  readDuration,
  type Scenario,
  takesAnyDate,
  whyPassProvesNoFix,
} from "../../sim/scenario/index.js";
import {
  loadWithFittingEngines,
  mayAuditEarly,
  type Remedy,
  type Sweep,
  scenarioOfFailure,
  withChoices,
  withFileSystems,
} from "../programs/index.js";
import {
  type Extent,
  engineLines,
  findingOf,
  gapsIn,
  type JudgedCheck,
  judgementOf,
  ROLLOUT_SEEDS,
  sometimesOf,
  storyLines,
  USUAL_SEEDS,
  untestedIn,
  withDoubtOfVersion,
  type Zero,
} from "../report/index.js";
import { mainFailureOf, type Tally } from "../search/index.js";
import { type CheckLimits, type CheckRow, runCheck } from "../subjects/index.js";
import { daemonSeedsOf } from "./daemons.js";
import { cutShortWarnings, withFittedFaults, withScript } from "./during.js";

/** Which runs to check. */
export interface Seeds {
  /** First seed, 1. */
  readonly from?: number;
  /** Number of seeds: 100, and 1,000 to 10,000 for daemons without etcd. */
  readonly seeds?: number;
  /** Real time after which no further seed begins, such as `30s`. Without `seeds`, there are as many as fit. */
  readonly for?: string | undefined;
  /** Whether the sweep goes to its end even with fewer than 100 seeds. */
  readonly wholeSweep?: boolean | undefined;
  /** Most threads that run programs at a time. Default: one for each free core, if the check is long enough to gain from them. */
  readonly workers?: number | undefined;
  /** Check this seed only. */
  readonly seed?: number;
  /** With `seed`: only these faults of its plan (`1,4`, `none` or `all`), a plan as in a scenario file, or one of `faultPlans`. */
  readonly faults?: string | FaultPlan;
  /** The number of the simulator that has printed this call. Under another number than its own, a pass has no verdict. */
  readonly rules?: number | undefined;
  /** The day on which the hosts of programs live, such as `2027-01-15`. Default: tomorrow. */
  readonly date?: string | undefined;
  /** That of the programs' disks. Default: `both`. */
  readonly fileSystem?: FileSystemChoice | undefined;
  /** With `seed` and `faults`: when the built-in client stops writing, such as `18s`. */
  readonly auditAt?: string | undefined;
  /** The most writes of the built-in client in a run. A search finds that out, if the read has pages or the server a rate limit. */
  readonly maxWrites?: number | undefined;
  /** Only this trial of the workload's steps, as a failure prints it. */
  readonly trial?: string | number | undefined;
  /** As `--spin-at`. */
  readonly spinAt?: readonly string[] | undefined;
}

/** What only the calls of `cluster()` show, and not their scenario. */
interface Calls {
  /** Whether a `publish` has implied the update, so that all hosts should take it. */
  readonly isUpdateImplied?: boolean;
  /** The properties that were added to a cluster which nobody has kept. */
  readonly dropped?: readonly Zero[];
}

/** A seed that violates something, with as few faults as possible. */
export interface PropertyFailure {
  readonly seed: number;
  readonly broken: Broken;
  readonly drawn: FaultPlan;
  readonly plan: FaultPlan;
  /** How the plan was found; null if the caller gave it. */
  readonly shrunk: Shrunk | null;
  /** The scenario that has failed, if the check has chosen rules, an engine, a file system or a shorter run. */
  readonly scenario?: Scenario;
  /** The file systems on which this run fails, its own first. Absent if they cannot matter. */
  readonly fileSystems?: readonly FileSystem[] | undefined;
  /** Units that the properties ask for. */
  readonly units: readonly string[];
}

/** The result of checking properties over many seeds. */
export interface PropertyReport {
  /** The verdict and its properties, as `orrery check --json` gives them. */
  readonly judgement: Judgement;
  readonly runs: number;
  readonly failure: PropertyFailure | null;
  /** In how many runs each property of kind `sometimes` was true. */
  readonly reached: ReadonlyMap<Property, number>;
  /** The faults that struck, how processes ended, and what each property had to judge. */
  readonly tested: Tested;
  /** What was not tested in any run, in sentences. */
  readonly untested: readonly string[];
  /** What was not tested either, but may be chance or intent, in sentences. */
  readonly warnings: readonly string[];
  /** The file points that were struck after the seeds. Absent if there was no sweep. */
  readonly sweep?: Sweep;
  /** The phases that a passed check of servers has left out, each with its reason. */
  readonly notRun?: readonly { readonly phase: string; readonly reason: string }[];
  /** Present if the workload has steps. */
  readonly trials?: TrialsResult;
  /** The more careful policies that were tried after a rollout had failed. */
  readonly remedies?: readonly Remedy[];
  /** Where two runs of one seed differ, if a program is not deterministic. No other seed is run then. */
  readonly difference?: string;
}

/**
 * Runs seed after seed until one violates a property, an invariant or an expectation, and looks for the fewest faults
 * that still do. Other work of the process continues between two runs, and `signal` ends the check early.
 */
export async function checkProperties(
  scenario: Scenario,
  properties: readonly Property[],
  options: Seeds & Calls & { readonly signal?: AbortSignal } = {},
  onRun: (runs: number, hasFailed: boolean) => void = () => undefined,
): Promise<PropertyReport> {
  const { signal, seed, workers } = options;
  if (workers !== undefined && !(Number.isInteger(workers) && workers > 0))
    throw new TypeError(`workers: found ${workers}, expected a whole number of at least 1`);
  using overlap = new Overlap(workers);
  const faults = options.faults === "all" ? undefined : options.faults;
  const loaded = await loadWithFittingEngines(withChosen(scenario, options));
  if (!loaded.ok) throw new PluginError(loaded.diagnostics.map(formatDiagnostic).join("\n"));
  const subject = await withFittedFaults({
    scenario: loaded.value,
    properties: { list: properties, modules: null },
  });
  const fitted = { ...scenario, faults: subject.scenario.faults };
  const planFor = (of: number) => planOf(faults ?? "", scenario, drawFaultPlan(fitted, of));
  const planned: Runner = {
    size: 1,
    widen: (workMs) => overlap.widen(workMs),
    run: (task, abort) =>
      overlap.run(
        {
          ...task,
          plan:
            task.scenario.workload?.purpose?.kind === "first-run" ? task.plan : planFor(task.seed),
        },
        abort,
      ),
  };
  const runner = faults === undefined ? overlap : planned;
  const { rows } = await runCheck({ seeds: runner, again: runner }, [subject], {
    from: seed ?? options.from,
    ...seedsOf(scenario, options),
    // A test must fail with the same message on any machine.
    shrinkMs: faults === undefined ? Number.POSITIVE_INFINITY : 0,
    accepted: scenario.allowUntested?.filter(isPhrase),
    triesPrograms: true,
    hasOneSubject: true,
    sweeps: seed === undefined && faults === undefined,
    wholeSweep: options.wholeSweep,
    signal,
    onVerdict: (_subject, { failed }, { runs }) => onRun(runs, failed),
  });
  const [row] = rows;
  if (row === undefined) throw new RangeError("a check of one subject has one row");
  const { tally } = row;
  const failure = mainFailureOf(row);
  const extent = signal?.aborted ? "interrupted" : seed === undefined ? "complete" : "one-seed";
  const report = await reportOn(row, extent, options);
  if (failure === null) return report;
  const { verdict, drawn, shrunk } = failure;
  const plans =
    faults === undefined
      ? { plan: shrunk.plan, shrunk }
      : { plan: planFor(verdict.seed), shrunk: null };
  // The check has taken the seed's own faults for those of the caller.
  const { fileSystems } =
    faults === undefined
      ? failure
      : await withFileSystems(THIS_THREAD, tally, {
          ...failure,
          fileSystems: undefined,
          shrunk: { ...shrunk, plan: plans.plan },
        });
  const about = {
    seed: verdict.seed,
    ...((tally.subject.scenario !== scenario || failure.auditAt !== undefined) && {
      scenario: scenarioOfFailure(tally.subject.scenario, { ...failure, fileSystems }),
    }),
    ...(fileSystems && { fileSystems }),
    broken: failure.first,
    units: [...tally.units.keys()],
  };
  const failed = { ...subject, scenario: about.scenario ?? subject.scenario };
  const scripted = testAmong(properties) && {
    scenario: await withScript(failed, verdict.seed, plans.plan),
  };
  return { ...report, failure: { ...about, ...scripted, drawn, ...plans } };
}

function doubtOfVersion(scenario: Scenario, rules: number | undefined): string | null {
  const reason = whyPassProvesNoFix(scenario, { rules }, "this call");
  return reason && `${reason}; to search for the failure again, leave out rules, seed and faults`;
}

function seedsOf(
  scenario: Scenario,
  { seed, seeds, for: time }: Seeds,
): Pick<CheckLimits, "seeds" | "isEnough" | "timeMs"> {
  if (seed !== undefined) return { seeds: 1 };
  if (time !== undefined) {
    const micros = typeof time === "string" ? readDuration(time) : null;
    if (!micros) throw new TypeError(`for: found ${time}, expected a time such as "30s"`);
    return { seeds, timeMs: micros / 1_000 };
  }
  if (seeds !== undefined) return { seeds };
  if (scenario.rehearsal !== undefined) return { seeds: ROLLOUT_SEEDS };
  return daemonSeedsOf(scenario) ?? { seeds: USUAL_SEEDS };
}

/** The scenario with what a test has chosen. @throws TypeError if a choice is wrong, or could have no effect */
export function withChosen(scenario: Scenario, options: Seeds): Scenario {
  const choices = readChoices(options, "written");
  if (choices.date !== undefined && !takesAnyDate(scenario))
    throw new TypeError(
      "date needs programs, and no updates or time zones; give the scenario the key date instead",
    );
  if (choices.auditAt !== undefined && !mayAuditEarly(scenario))
    throw new TypeError("auditAt needs a workload with random faults, and no upgrade or rollout");
  return withChoices(scenario, choices);
}

/** Reports what the runs have tested, and leaves their failure out. */
export async function reportOn(
  row: CheckRow,
  extent: Extent,
  { isUpdateImplied = false, dropped = [], rules }: Calls & Pick<Seeds, "rules"> = {},
): Promise<PropertyReport> {
  const { tally, doubts } = row;
  const gaps = await gapsIn(row, {
    extent,
    isUpdateImplied,
    dropped,
    howToAccept: (name) => `give cluster() the option accept: [${JSON.stringify(name)}]`,
  });
  const check: JudgedCheck = {
    rows: [{ ...row, ...gaps, failure: mainFailureOf(row) }],
    kind: "own",
    interrupted: extent === "interrupted",
  };
  const judgement = judgementOf(
    withDoubtOfVersion(check, (scenario) => doubtOfVersion(scenario, rules)),
  );
  return {
    judgement,
    runs: tally.runs,
    failure: null,
    reached: sometimesOf(tally),
    tested: tally.tested,
    ...(row.trials?.result && { trials: row.trials.result }),
    ...(row.notRun?.length && { notRun: row.notRun }),
    ...(row.sweep && { sweep: row.sweep }),
    ...(row.remedies && { remedies: row.remedies }),
    untested: untestedIn({ open: judgement.properties.filter(({ state }) => state === "open") }),
    warnings: [
      ...gaps.warnings,
      ...row.findings.flatMap(({ name, isAccepted }) => (isAccepted ? `accepted: ${name}` : [])),
      ...partlyUndecided(tally),
      ...cutShortWarnings(sometimesOf(tally), tally.runs),
    ],
    ...(doubts?.difference == null ? {} : { difference: doubts.difference }),
  };
}

/** Tells why a check that has found no violation is still no pass. */
export function whyUndecided({ untested, difference }: PropertyReport): string {
  // The first line only says that there is a difference.
  const reasons = difference === undefined ? untested : [difference, ...untested.slice(1)];
  return `Could not tell: ${reasons.join("\n  ")}`;
}

/** The command lists these seeds in its totals, which a test does not print. */
function partlyUndecided({ tested, undecidedSeeds, subject }: Tally): string[] {
  const { decided = 0, undecided = 0 } = tested.histories ?? {};
  const isAllowed = subject.scenario.allowUntested?.includes("histories") === true;
  if (decided === 0 || undecided === 0 || isAllowed) return [];
  return [
    `${undecided} of ${decided + undecided} client histories reached the search limit undecided, first in seed ${undecidedSeeds[0]}; use fewer clients or more keys`,
  ];
}

/**
 * Returns a caller's plan as its text gives it, so that the text in a failure's message repeats the run.
 *
 * @throws TypeError if it is no plan, or one for another cluster
 */
export function checkedPlan(scenario: Scenario, plan: FaultPlan): FaultPlan {
  if (!Array.isArray(plan?.faults)) {
    throw new TypeError(
      "faults: expected a text or a plan of faultPlans(); give a budget to cluster()",
    );
  }
  try {
    return accepted(parseFaultPlan(writeFaultPlan(scenario, plan), "faults", scenario));
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    const advice = "give faultPlans() the scenario of this cluster";
    throw new TypeError(`faults: found a plan for other hosts; ${advice}`, { cause });
  }
}

function planOf(faults: string | FaultPlan, scenario: Scenario, drawn: FaultPlan): FaultPlan {
  if (typeof faults !== "string") return checkedPlan(scenario, faults);
  if (faults === "none") return NO_FAULTS;
  if (!/^[\d,\s-]+$/.test(faults)) return accepted(parseFaultPlan(faults, "faults", scenario));
  return accepted(keepFaults(drawn, accepted(readFaultIds(faults))));
}

function accepted<T>(parsed: Parsed<T>): T {
  if (parsed.ok) return parsed.value;
  const [problem] = parsed.diagnostics;
  throw new TypeError(`faults: found ${problem?.found}, expected ${problem?.expected}`);
}

/** How a run can be repeated, in the words of a test and of `orrery run`. */
export interface Again {
  /** Faults for `check({ seed, faults })`; null for those of the seed. */
  readonly faults: string | null;
  /** Options of `orrery run`: `--seed`, `3`, `--faults`, `1,4`. */
  readonly options: readonly string[];
}

/** Returns how the run of a failure can be repeated. */
export function againOf(scenario: Scenario, { seed, drawn, plan }: PropertyFailure): Again {
  const option = faultOption(scenario, drawn, plan);
  return { faults: option[1] ?? null, options: ["--seed", String(seed), ...option] };
}

/** Tells what a failure is, the faults behind it, the events before it, and the state of the cluster at that time. */
export function storyOf(checked: Scenario, failure: PropertyFailure): string {
  const { scenario = checked } = failure;
  const { seed, broken: first, plan, drawn, shrunk, units } = failure;
  const faults = {
    plan,
    faultsDrawn: shrunk?.faultsBefore ?? drawn.faults.length,
    minimal: shrunk?.minimal === true,
    replaced: shrunk?.replaced,
    fileSystems: failure.fileSystems,
  };
  const broken = first.kind === "crash" ? [] : [labelOf(first)];
  const finding = findingOf({ scenario, seed, ...faults, first, broken, units });
  return [...storyLines(finding), ...engineLines(scenario)].join("\n");
}
