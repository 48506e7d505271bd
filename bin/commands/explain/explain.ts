import { Command } from "commander";
import { SEED_MAX } from "../../../adapters/files/input/index.js";
import { judgementOfFailure } from "../../../check/report/index.js";
import type { LogHeader, LogRecord } from "../../../core/kernel/index.js";
import { createSimulation, runHeader } from "../../../sim/runs/index.js";
import { latestEndOf } from "../../../sim/simulation/index.js";
import { explainHost, explainServer } from "../../../viz/analysis/explain/index.js";
import {
  askingAbout,
  chainOf,
  isImported,
  problemOfUnit,
  problemsIn,
  storyOfUnit,
  unitNames,
  verdictIn,
} from "../../../viz/analysis/incident/index.js";
import { cutShort, ServiceHistory, Timeline } from "../../../viz/analysis/timeline/index.js";
import { wholeNumber } from "../../flags/option-table.js";
import { choosePlan, openScenario, type PlanFlags } from "../../flags/scenario.js";
import { planOptions, type ScenarioFlags, scenarioOptions } from "../../flags/scenario-options.js";
import { logInFolder } from "../../input/failure-folder.js";
import { fileKind } from "../../input/file-kind.js";
import { checkLog, openLogFile } from "../../input/open-log.js";
import { openServiceLog } from "../../input/open-service.js";
import { readTimeline } from "../../input/open-timeline.js";
import { openTrace } from "../../input/open-trace.js";
import { recoveryOf } from "../../input/recovery.js";
import { findInPlaceOfLogs } from "../../input/scenarios.js";
import { declareOutputs, statusOf } from "../../output/index.js";
import { formatOption } from "../../terminal/data.js";
import { commandLine } from "../../terminal/invocation.js";
import { simulateTo } from "../../terminal/progress.js";
import { accept, refuseIn } from "../../terminal/refuse.js";
import {
  openRealLogs,
  orStandardInput,
  REAL_LOG_FLAGS,
  realLogOptions,
} from "../import/real-logs.js";
import { type AnswerFlags, printAnswer } from "./answer.js";
import { explainCluster, jsonOfHost, type WhatIfFlags } from "./cluster.js";
import { askedIn, cutOf, momentOf, printTime } from "./moment.js";
import { hostNamed, parsePlace, placeAt, some } from "./place.js";
import { printHost, printSteps, printStory } from "./print.js";
import { type Tester, testerOf, timeOption } from "./test-causes.js";

interface ExplainFlags extends ScenarioFlags, PlanFlags, WhatIfFlags {
  readonly seed: number;
  readonly at?: string;
}

/** `orrery explain LOG`: says why a cluster broke, and why a host, a unit or a record is as it is. */
export function explainCommand(): Command {
  const command = new Command("explain")
    .description(
      "say why a cluster broke, or why one of its hosts or units is in its current state",
    )
    .argument(
      "[log]",
      "a log, the folder of check --out, the data folder of an update service, a scenario to run, or real logs: files, folders, archives, - for standard input; FILE@TIME explains the state at that time, LOG#SEQ one record",
    )
    .argument(
      "[what...]",
      "more real logs, then host/NAME or unit/NAME; without that, the worst problem and a list of all",
    )
    .option("-s, --seed <n>", "random seed for a scenario", wholeNumber(0, SEED_MAX), 1)
    .option("--at <time>", "explain the state at this time, as FILE@TIME does")
    .option("--json", "print the explanation as JSON")
    .addOption(formatOption())
    .option(
      "--what-if",
      "also run it again without each fault, action, defect or changed setting, and with each safeguard; an outage in real logs is rebuilt first",
    )
    .option(
      "--save-scenario <file>",
      "like --what-if for real logs, and write the rebuilt scenario",
    )
    .addOption(timeOption());
  declareOutputs(command, { saveScenario: "file" });
  return planOptions(scenarioOptions(realLogOptions(command)))
    .addHelpText(
      "after",
      `
Examples:
  orrery explain run.orlog
  orrery explain logs/
  orrery explain "logs/@2026-03-02 14:03 CET"
  orrery explain logs/ --what-if --save-scenario outage.yaml
  journalctl -o json -a --since -2h | orrery explain
  orrery explain run.orlog@10m
  orrery explain run.orlog unit/web.service
  orrery explain run.orlog#1426
  orrery explain update/lock-contention@20m host/web-2`,
    )
    .action(explain);
}

async function explain(
  first: string | undefined,
  more: readonly string[],
  options: ExplainFlags,
  command: Command,
): Promise<void> {
  const target = more.at(-1) !== undefined && isTarget(first ?? "", more) ? more.at(-1) : undefined;
  const [address] = orStandardInput(first === undefined ? [] : [first], command);
  const place = placeAt(address, options.at);
  const [path, seq] = [logInFolder(place.path), place.seq];
  const paths = [path, ...more.slice(0, target === undefined ? undefined : -1)];
  const service = await openServiceLog(paths, command, (place.time ?? seq) !== null);
  let whole: LogHeader | undefined;
  const until = (header: LogHeader): number => {
    whole = header;
    return cutOf(header, place);
  };
  const real =
    service === null
      ? await openRealLogs(paths, command, place.time === null ? {} : { until, ...askedIn(place) })
      : null;
  const isLog = service !== null || (real === null && fileKind(path) === "log");
  if (isLog || real !== null) refuseScenarioOptions(command);
  const header =
    place.time === null
      ? null
      : (whole ?? (service ?? real)?.header ?? (isLog ? headerOf(path) : null));
  const at = place.time === null ? null : cutOf(header, place);
  const moment =
    header?.origin.program === "import" ? momentOf(header, place, real?.isCut === true) : null;
  const asked = (read: LogHeader): LogHeader =>
    moment === null || at === null ? read : askingAbout(read, at - moment.afterEnd);
  const { timeline, cut } =
    service !== null
      ? { timeline: service.timeline(at, seq), cut: null }
      : real !== null
        ? {
            timeline: Timeline.of(asked(real.header), upTo(real.records, real.isCut ? null : at)),
            cut: null,
          }
        : isLog
          ? readLog(path, at, asked)
          : { timeline: await runScenario(path, at, options), cut: null };
  const isWhole = seq === null && target === undefined;
  if (options.saveScenario !== undefined && !(isImported(timeline) && isWhole)) {
    const found = isWhole ? "a run or a recording" : "a host, a unit or a record";
    refuseIn(path, found, "real logs as a whole, for --save-scenario", "Leave out the option.");
  }
  const flags = { ...options, ...(cut !== null && { cutShort: cut }), ...(moment && { moment }) };
  if (cut !== null && flags.json !== true) console.log(`${cut}\n`);
  const test = await testerOf(timeline, path, isLog, command);
  const history = ServiceHistory.of(timeline);
  // Its lists come from the report, whose pictures take long to load.
  const served = history && (await import("./service.js"));
  if (seq !== null) explainRecord(timeline, path, seq, flags);
  else if (history !== null && isWhole && flags.json !== true)
    served?.explainService(timeline, history);
  else if (target === undefined) explainCluster(timeline, path, at, flags, test);
  else if (target.startsWith("unit/")) explainUnit(timeline, target, flags, test);
  else {
    const names = timeline.latest.hosts.map(({ name }) => name);
    const host = (history && served?.servedHostNamed(history, target)) ?? hostNamed(target, names);
    const until = at ?? timeline.duration;
    const why = explainServer(timeline, host, until) ?? explainHost(timeline, host, until);
    if (why !== null && flags.json === true) printAnswer(jsonOfHost(why), flags);
    else if (why !== null) printHost(timeline, why);
  }
  if (moment !== null && !isWhole && flags.json !== true) printTime(moment);
}

/** Whether the last argument names a host or a unit. A shell may have made a long list of files of the others. */
function isTarget(first: string, more: readonly string[]): boolean {
  const last = more.at(-1) ?? "";
  const status = statusOf(last);
  if (status === null)
    return /^(?:host|unit)\/|^(?!-$)[^/]*(?<!\.(?:log|json|txt|gz|xz|zst))$/.test(last);
  return status.isDirectory() && more.length === 1 && fileKind(parsePlace(first).path) !== null;
}

function headerOf(path: string): LogHeader {
  const reader = openLogFile(path);
  reader.close();
  return reader.header;
}

const upTo = (records: readonly LogRecord[], until: number | null): readonly LogRecord[] =>
  until === null ? records : records.filter(({ at }) => at <= until);

function explainUnit(timeline: Timeline, target: string, flags: AnswerFlags, test: Tester): void {
  const unit = target.replace(/^unit\//, "");
  const problem = problemOfUnit(timeline, unit);
  const story = storyOfUnit(timeline, unit, problem && test([problem]));
  if (story === null) {
    const names = unitNames(timeline);
    const advice = names.length === 0 ? "No unit is in the log." : `Units are ${some(names)}.`;
    refuseIn(target, `no unit ${unit}`, "unit/NAME with the name of a unit", advice);
  } else if (flags.json === true) printAnswer(story, flags);
  else printStory(timeline, story);
}

function explainRecord(timeline: Timeline, path: string, seq: number, flags: AnswerFlags): void {
  const index = timeline.store.indexOfSeq(seq);
  if (index < 0) {
    const advice = "A run stores facts, but not the events between them.";
    refuseIn(path, `no record with the number ${seq}`, "a number of `orrery log`", advice);
  }
  const chain = chainOf(timeline, index);
  if (flags.json === true) {
    printAnswer(chain, flags);
    return;
  }
  printSteps(timeline, chain.steps);
  if (chain.folded > 0) {
    const command = commandLine("log", path, "--why", String(seq));
    console.log(`\n${chain.folded} events between these: \`${command}\``);
  }
}

/** A log has its own seed and faults, so options that change these would have no effect. */
function refuseScenarioOptions(command: Command): void {
  const option = command.options.find((candidate) => {
    const name = candidate.attributeName();
    return (
      !/^(?:json|format|at|whatIf|for|saveScenario|overwrite)$/.test(name) &&
      !REAL_LOG_FLAGS.some((flag) => flag === name) &&
      command.getOptionValueSource(name) === "cli"
    );
  });
  if (option !== undefined)
    command.error(`error: option '${option.flags}' applies only to scenarios`);
}

/** Reads a log up to a time, and checks all of it. `cut` says if it ends too early for the question. */
function readLog(
  path: string,
  until: number | null,
  asked: (header: LogHeader) => LogHeader,
): { readonly timeline: Timeline; readonly cut: string | null } {
  if (until === null) {
    const { timeline } = readTimeline(path);
    timeline.trace = openTrace(path, timeline);
    return { timeline, cut: cutShort(timeline) };
  }
  const reader = openLogFile(path);
  const timeline = new Timeline(knownAt(asked(reader.header), until));
  let hasLater = false;
  for (const record of reader.records()) {
    hasLater ||= record.at > until;
    if (!hasLater) timeline.append(record);
  }
  checkLog(path, reader.status);
  if (verdictIn(timeline.header) !== null) timeline.trace = openTrace(path, timeline);
  return { timeline, cut: hasLater ? null : cutShort(timeline) };
}

/** A header has the violated property of the whole run, which an earlier moment must not show. */
function knownAt(header: LogHeader, time: number): LogHeader {
  if ((verdictIn(header)?.at ?? 0) <= time) return header;
  const { violated: _later, ...origin } = header.origin;
  return { ...header, origin };
}

async function runScenario(
  path: string,
  until: number | null,
  flags: ExplainFlags,
): Promise<Timeline> {
  accept(findInPlaceOfLogs(path));
  const scenario = await openScenario(path, flags);
  const origin = { scenario, seed: flags.seed, plan: choosePlan(scenario, flags.seed, flags) };
  const timeline = new Timeline(runHeader(origin));
  const simulation = createSimulation(origin, { record: (record) => timeline.append(record) });
  await simulateTo(simulation, until ?? latestEndOf(scenario));
  if (until !== null) return timeline;
  simulation.finish(false);
  // A host that never returns from a reboot in the last minutes is no problem of the log yet.
  const recovery =
    problemsIn(timeline).length === 0 ? await recoveryOf(simulation, timeline) : null;
  if (recovery?.kind === "broken") timeline.conclude(judgementOfFailure(recovery.broken));
  return timeline;
}
