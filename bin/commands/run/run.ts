import type { Command } from "commander";
import { LogWriter } from "../../../adapters/files/orlog/index.js";
import { mayAuditEarly, withAuditAt } from "../../../check/programs/index.js";
import {
  findingOf,
  judgementOfRun,
  podLines,
  RunNotes,
  requestLines,
  serverZeros,
  storyLines,
  testLines,
  trialRunLines,
  whyUnjudgedInRun,
} from "../../../check/report/index.js";
import {
  type Judgement,
  LogEncoder,
  type LogRecord,
  type Micros,
} from "../../../core/kernel/index.js";
import { judgementText, printable, verdictHead, verdictLine } from "../../../core/view/index.js";
import { drawFaultPlan } from "../../../sim/faults/index.js";
import { whyNeverQuiet } from "../../../sim/quiet/index.js";
import {
  auditOfFact,
  type Broken,
  createSimulation,
  NOTHING_TESTED,
  type Property,
  type RunOrigin,
  runHeader,
  WatchedRun,
} from "../../../sim/runs/index.js";
import {
  acceptedInRuns,
  DEPLOY,
  hasTrials,
  type Scenario,
  WORTH_SLEEPING,
  withNextOnly,
} from "../../../sim/scenario/index.js";
import type { RunObserver } from "../../../sim/simulation/index.js";
import {
  EngineError,
  isBeyondSimulation,
  latestEndOf,
  strideOf,
} from "../../../sim/simulation/index.js";
import { compareLogs, formatComparison } from "../../../viz/analysis/compare/index.js";
import { problemsIn, storyOf } from "../../../viz/analysis/incident/index.js";
import { facts, Timeline } from "../../../viz/analysis/timeline/index.js";
import {
  formatFirstScreen,
  formatReport,
  type Report,
  reportOf,
  reportTail,
} from "../../../viz/report/index.js";
import { wantsColour } from "../../../viz/tui/index.js";
import { warnOfAllowedAddons } from "../../flags/addons.js";
import { withConfig } from "../../flags/butane.js";
import { inputOf } from "../../flags/inputs.js";
import { readKeptFailure } from "../../flags/kept-failure.js";
import { startsApi } from "../../flags/manifests.js";
import { hasOnlyDrills, type Options, readOptions, withDefaults } from "../../flags/options.js";
import { openWithProperties, propertyLines, refuseMistake } from "../../flags/properties.js";
import { checkedOptions } from "../../flags/refusals.js";
import { noteOnDate, noteOnSavedCommand, whyCommandProvesNoFix } from "../../flags/rules.js";
import { choosePlan, openScenario, type PlanFlags } from "../../flags/scenario.js";
import { refuseStartFiles } from "../../flags/start-files.js";
import { indexLog } from "../../input/open-timeline.js";
import { recoveryOf } from "../../input/recovery.js";
import { failAfterResult, isStream } from "../../output/index.js";
import { type DataFlags, printData } from "../../terminal/data.js";
import { conclude } from "../../terminal/exit.js";
import { Interruption } from "../../terminal/interruption.js";
import { commandLine } from "../../terminal/invocation.js";
import { accept } from "../../terminal/refuse.js";
import { listGroups, listScenarios } from "./list.js";
import { diallerOfApiIn, prepare } from "./prepare.js";
import { Progress } from "./progress.js";

/** The options of `orrery run`. */
interface RunFlags extends Omit<Options, "json">, PlanFlags, DataFlags {
  readonly seed: number;
  readonly auditAt?: Micros | undefined;
  readonly overwrite?: true;
  readonly quiet?: true;
  readonly brief?: true;
}

/** The action of `orrery run`. */
export async function run(command: Command): Promise<void> {
  const { list } = command.opts<{ list?: string | true }>();
  if (list !== undefined) return listScenarios(command, list);
  const [paths, typed] = withConfig(command.args, readOptions<RunFlags>(command));
  refuseStartFiles(paths);
  const flags = await checkedOptions(
    command,
    typed,
    typed.butane === undefined ? undefined : paths,
  );
  if (flags.goTest?.endsWith("..."))
    command.error("error: run takes the tests of one package; orrery check takes ./...");
  try {
    await runAndReport(paths[0], withKeptFailure(flags), command);
  } catch (error) {
    if (!(error instanceof EngineError)) refuseMistake(error);
    console.error("Could not tell (runs): Orrery itself failed:");
    for (const line of error.message.split("\n")) console.error(`  ${printable(line)}`);
    conclude("unknown");
    process.exit();
  }
}

/** Adds what `--failure` implies. */
function withKeptFailure(flags: RunFlags): RunFlags {
  if (flags.failure === undefined) return flags;
  const { faults: faultPlan, ...kept } = readKeptFailure(flags.failure);
  const fileSystem = flags.fileSystem ?? kept.fileSystem;
  return { ...flags, ...kept, faultPlan, fileSystem };
}

async function runAndReport(
  path: string | undefined,
  typed: RunFlags,
  command: Command,
  found: Pick<Options, "api"> = {},
): Promise<void> {
  const implied = hasOnlyDrills(typed) ? { trial: DEPLOY.drills } : {};
  const flags = { ...withDefaults({ ...implied, ...typed }), ...found };
  if (path === undefined && !inputOf(flags).hasPrograms) return listGroups(command);
  warnOfAllowedAddons(flags);
  const { scenario: opened, properties: loaded } = await openWithProperties(path, flags);
  // As in a check, drills and trials test the next version.
  const whole = flags.auditAt !== undefined || hasTrials(opened) ? withNextOnly(opened) : opened;
  const properties = loaded?.list ?? (whole.programs === undefined ? null : []);
  const plan = choosePlan(whole, flags.seed, flags);
  const { seed, auditAt } = flags;
  if (auditAt !== undefined && !mayAuditEarly(whole) && whole.pods === undefined)
    command.error(
      "error: option '--audit-at <time>' needs the built-in client with random faults, and no upgrade or rollout",
    );
  if (plan.faults.some(({ at, duration }) => at + duration > (auditAt ?? Infinity)))
    command.error(
      "error: option '--audit-at <time>' needs faults that have ended by then; give a later time, or choose them with --faults",
    );
  const progress = new Progress(flags.quiet !== true && flags.json !== true);
  const started = process.hrtime.bigint();
  const { origin, header, acts, unfit } = await prepare(
    { scenario: withAuditAt(whole, auditAt), seed, plan },
    properties,
  );
  const dialler = acts && diallerOfApiIn(acts);
  if (dialler !== undefined) {
    progress.done();
    console.error(printable(startsApi(dialler)));
    return runAndReport(path, typed, command, { api: true });
  }
  const { scenario } = origin;
  const log = openOutput(flags, header);
  if (flags.goTest === undefined) suggestSleep(scenario);
  const timeline = new Timeline(header);
  const notes =
    scenario.programs === undefined || flags.goTest !== undefined ? null : new RunNotes(scenario);
  // The story of pods needs only facts, which spares it a second run with stacks.
  const records: LogRecord[] | undefined = scenario.pods && [];
  const ends: LogRecord[] = [];
  const observer: RunObserver = {
    causes: flags.out !== undefined,
    record(record) {
      // The end record waits for the judgement.
      if (record.type === "end") ends.push(record);
      else log.write(record);
      timeline.append(record);
      notes?.record(record);
      records?.push(record);
    },
  };
  const watched =
    properties === null ? null : new WatchedRun({ ...origin, acts }, properties, observer);
  const simulation = watched?.simulation ?? createSimulation(origin, observer);
  const running = watched ?? simulation;
  const interruption = new Interruption();
  interruption.signal.addEventListener("abort", () => simulation.stop());
  for (let more = true; more;) {
    const slice = Date.now() + SLICE_MS;
    while (more && Date.now() < slice)
      more = running.advance(simulation.at + strideOf(scenario, simulation.at, STEP));
    if (log.failed() && isFarFromEnd(simulation.at / scenario.duration, started)) simulation.stop();
    const length = scenario.rehearsal ? null : Math.max(scenario.duration, simulation.endsAt);
    progress.show(simulation.at, length, simulation.events);
    await new Promise((resolve) => setImmediate(resolve));
  }
  const summary = simulation.finish();
  const wall = Number((process.hrtime.bigint() - started) / 1000n);
  const limit = summary.violations.find(({ invariant }) => isBeyondSimulation(invariant));
  if (unfit !== undefined && watched?.monitor.broken) watched.monitor.broken = unfit;
  const broken = scenario.workload === undefined ? null : (watched?.monitor.broken ?? null);
  const [audited] = facts(timeline, ["program.audited"]);
  const audit = audited && auditOfFact(audited.data);
  const trials = hasTrials(scenario) ? audit : undefined;
  const [requests] =
    watched?.judges.flatMap(({ tested }) => tested?.rollouts?.requests ?? []) ?? [];
  const hasHeld = summary.verdict === "held" && !watched?.monitor.broken;
  const recovery = hasHeld ? await recoveryOf(simulation, timeline) : null;
  progress.done();
  const heeded = acceptedInRuns(scenario, flags.accept);
  const logged = judgementOfRun({
    simulation,
    summary,
    timeline,
    watched,
    properties: properties ?? [],
    recovery,
    audit,
    unfit,
    doubtOfVersion: whyCommandProvesNoFix(typed, scenario),
    // An options file serves a whole check, so most of its names are not about one run.
    accepted: flags.optionsFile
      ? []
      : (flags.accept ?? []).filter((name) => !heeded.includes(name)),
  });
  timeline.conclude(logged);
  for (const end of ends) log.write({ ...end, judgement: logged });
  // What went into a pipe cannot be replayed or indexed.
  const isSaved = log.close() && !isStream(flags.out ?? "");
  const sum = log.sum();
  const savedAs = isSaved ? flags.out : undefined;
  // The verdict is printed apart from the report, because other lines come between them.
  const { judgement = logged, ...value } = reportOf(timeline, {
    wall,
    events: summary.events,
    commandLine,
    ...(sum !== null && { sum }),
    ...(savedAs !== undefined && { path: savedAs }),
  });
  interruption.finish(judgement.verdict);
  const ofRun = {
    /** The answer, as the exit codes 0, 1 and 3 give it, with the properties that decide it. */
    judgement,
    /** In a rehearsal, the requests of the built-in client. */
    requests,
  };
  if (flags.json === true) printData({ ...value, ...ofRun }, flags);
  // The report would blame the program for being down after Orrery has ended it.
  else if (limit !== undefined) console.log(judgementText(judgement));
  else if (watched !== null && flags.goTest !== undefined) reportTests(watched, judgement);
  else if (broken !== null && flags.verbose !== true)
    printAfter(judgement, [
      ...storyOfServers(origin, broken, records),
      ...(requests && !broken.needsNoFault ? ["", ...requestLines(requests)] : []),
      ...reportTail(value),
    ]);
  else if (trials !== undefined && flags.verbose !== true)
    printAfter(judgement, [
      ...trialRunLines(trials),
      ...(savedAs === undefined ? [] : reportTail(value)),
    ]);
  else {
    console.log(judgementText(judgement));
    if (requests) console.log(`${requestLines(requests).join("\n")}\n`);
    report(timeline, value, flags, command);
  }
  if (flags.counterfactual === true && flags.json !== true && summary.verdict !== "stopped") {
    await compareWithOriginal(timeline, path ?? "", flags);
  }
  // Servers that don't work even without faults have violated nothing.
  if (watched !== null && properties !== null && limit === undefined && !broken?.needsNoFault)
    reportProperties(properties, watched, flags);
  const [pods] = watched?.judges.flatMap(({ tested }) => tested?.pods ?? []) ?? [];
  if (limit === undefined && !broken?.needsNoFault)
    for (const line of podLines(scenario, { ...(pods && { pods }) }))
      console.error(`note: ${line}`);
  if (watched !== null) warnOfIdleServers(watched, scenario);
  for (const line of notes?.lines(watched?.monitor.broken != null) ?? []) console.error(line);
  const hasPassed = judgement.verdict === "passed";
  const note = (hasPassed && noteOnSavedCommand(typed, scenario)) || noteOnDate(typed, scenario);
  if (note !== null) console.error(note);
  if (flags.out !== undefined && isSaved) indexLog(flags.out);
}

/** Tells of `quiet_time` before a long run, unless its scenario has chosen a mode or cannot sleep. */
function suggestSleep(scenario: Scenario): void {
  const { quietTime, shipped, duration } = scenario;
  if (
    quietTime !== undefined ||
    shipped === true ||
    duration <= WORTH_SLEEPING ||
    whyNeverQuiet(scenario) !== null
  )
    return;
  console.error(
    "hint: this run simulates every heartbeat of etcd and fleet. To skip them while nothing happens,\n" +
      '      add "quiet_time: skip" to the scenario, or use --quiet-time skip.',
  );
}

/** A run that has lost its log goes on to its verdict, unless that would take more than a minute at its speed so far. */
function isFarFromEnd(share: number, started: bigint): boolean {
  const seconds = Number(process.hrtime.bigint() - started) / 1e9;
  return seconds > 1 && seconds * (1 - share) > 60 * share;
}

/** Runs the scenario without its counterfactual, and prints what differs. */
async function compareWithOriginal(
  timeline: Timeline,
  path: string,
  flags: RunFlags,
): Promise<void> {
  const { counterfactual: _, ...others } = flags;
  const scenario = await openScenario(path, others);
  const { seed } = flags;
  const origin = { scenario, seed, plan: choosePlan(scenario, seed, others) };
  const original = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => original.append(record) });
  simulation.advance(latestEndOf(scenario));
  simulation.finish();
  const about = scenario.counterfactual?.about ?? "";
  const text = formatComparison(compareLogs(original, timeline), ["without", "with"]);
  const title = `counterfactual${about === "" ? "" : `  ${printable(about)}`}`;
  process.stdout.write(`\n${title}\n${text}`);
}

/** Prints an answer that is the verdict's reason itself, so that it goes on in the verdict's line. */
function printAfter(judgement: Judgement, [first, ...rest]: readonly string[]): void {
  console.log([`${verdictHead(judgement)}: ${first}`, ...rest].join("\n"));
}

/** The hosts of Go's tests are of no interest, so this takes the place of the report. */
function reportTests({ monitor, judges }: WatchedRun, judgement: Judgement): void {
  const tested = { ...NOTHING_TESTED, runs: 1, ...judges[0]?.tested };
  const [, ...output] = monitor.broken?.detail.split("\n") ?? [];
  console.log([verdictLine(judgement), ...output.map(printable), ...testLines(tested)].join("\n"));
}

/** The same story as `check` tells. The tables of hosts need `--verbose`. */
function storyOfServers(origin: RunOrigin, first: Broken, records?: LogRecord[]): string[] {
  if (first.needsNoFault) {
    const [cause = "", ...evidence] = first.detail.split("\n").map(printable);
    return [cause, ...evidence.map((line) => `  ${line}`)];
  }
  const { plan = drawFaultPlan(origin.scenario, origin.seed) } = origin;
  return storyLines(
    findingOf({
      ...origin,
      plan,
      first,
      broken: [first.name],
      faultsDrawn: plan.faults.length,
      minimal: false,
      units: [],
      ...(records && { evidence: { records, disks: [], trace: [], waits: [] } }),
    }),
  );
}

function warnOfIdleServers({ judges }: WatchedRun, { allowUntested = [] }: Scenario): void {
  const zeros = judges.flatMap(({ tested }) =>
    serverZeros({ ...NOTHING_TESTED, runs: 1, ...tested }),
  );
  for (const { name, text } of zeros) {
    if (!allowUntested.includes(name)) console.error(`warning: ${text}`);
  }
}

/** Reports the properties after the run. */
function reportProperties(
  properties: readonly Property[],
  { monitor, simulation }: WatchedRun,
  { json }: RunFlags,
): void {
  if (properties.length === 0 && monitor.broken === null) return;
  const { tested } = monitor;
  const unjudged = properties.map((each, i) =>
    tested[i] ? whyUnjudgedInRun(each, tested[i], simulation.scenario) : null,
  );
  const text = propertyLines(properties, monitor, unjudged);
  if (json === true) process.stderr.write(text);
  else process.stdout.write(text);
}

/** Real time between two checks for signals, in ms. */
const SLICE_MS = 50;

/** Simulated time between two looks at the real clock, in µs. */
const STEP = 250_000;

function report(timeline: Timeline, value: Report, flags: RunFlags, command: Command): void {
  const colour = wantsColour(process.stdout);
  const isBrief = flags.brief ?? (process.stdout.isTTY === true && flags.verbose !== true);
  if (!isBrief) {
    const hidesOs =
      (flags.procfile ?? flags.compose ?? flags.manifests ?? flags.ports) !== undefined &&
      !flags.rollout;
    process.stdout.write(formatReport(value, { colour, hidesOs }));
  } else {
    const [worst = null, ...others] = problemsIn(timeline);
    const story = storyOf(timeline, worst);
    const commands = nextCommands(command, value, worst !== null);
    const screen = { colour, story, others: others.length, commands };
    process.stdout.write(formatFirstScreen(value, screen));
  }
}

/** Commands that say more of a run. Without a log, they repeat it with one more option. */
function nextCommands(
  command: Command,
  { path, replay }: Report,
  hasProblem: boolean,
): [purpose: string, command: string][] {
  if (path !== null && replay !== null) {
    const why: [string, string][] = hasProblem ? [["why", commandLine("explain", path)]] : [];
    return [...why, ["replay", replay], ["tables", commandLine("report", path)]];
  }
  const words = command.parent?.args ?? [];
  return [
    ["keep a log", commandLine(...words, "--out", "run.orlog")],
    ["tables", commandLine(...words.filter((word) => word !== "--brief"), "--verbose")],
  ];
}

interface Output {
  write(record: LogRecord): void;
  /** False if the log could not be written to its end. The run is reported all the same. */
  close(): boolean;
  failed(): boolean;
  sum(): string | null;
}

/** Opens the log file. Without one, only the checksum is computed. */
function openOutput(flags: RunFlags, header: ReturnType<typeof runHeader>): Output {
  if (flags.out === undefined) {
    const encoder = new LogEncoder();
    encoder.header(header);
    return {
      write: (record) => void encoder.record(record),
      close: () => true,
      failed: () => false,
      sum: () => encoder.sum,
    };
  }
  const options = { overwrite: flags.overwrite === true, sync: "close" } as const;
  const writer = accept(LogWriter.create(flags.out, header, options));
  let problem: ReturnType<LogWriter["write"]> = null;
  return {
    write(record) {
      problem ??= writer.write(record);
    },
    close() {
      problem ??= writer.close();
      if (problem !== null) failAfterResult(problem);
      return problem === null;
    },
    failed: () => problem !== null,
    sum: () => (problem === null ? writer.sum : null),
  };
}
