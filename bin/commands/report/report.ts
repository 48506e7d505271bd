import { Command } from "commander";
import { SEED_MAX } from "../../../adapters/files/input/index.js";
import { describeProgram } from "../../../adapters/files/orlog/index.js";
import type { Micros } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import { problemsIn, storyOf } from "../../../viz/analysis/incident/index.js";
import { clockOf, cutShort, Timeline } from "../../../viz/analysis/timeline/index.js";
import {
  asciicast,
  formatMarkdown,
  formatReport,
  type IncidentPageContext,
  incidentPage,
  reportOf,
} from "../../../viz/report/index.js";
import { wantsColour } from "../../../viz/tui/index.js";
import { wholeNumber } from "../../flags/option-table.js";
import { logInFolder } from "../../input/failure-folder.js";
import { fileKind } from "../../input/file-kind.js";
import { openLogFile } from "../../input/open-log.js";
import { openNotes, withNotedLines } from "../../input/open-notes.js";
import { openServiceLog } from "../../input/open-service.js";
import { readTimeline } from "../../input/open-timeline.js";
import { openTrace } from "../../input/open-trace.js";
import { timelineOfScenario } from "../../input/run-scenario.js";
import { asTyped } from "../../input/samples.js";
import { declareOutputs, saveOutput, standardStream } from "../../output/index.js";
import { commandLine } from "../../terminal/invocation.js";
import { testerOf, timeOption } from "../explain/test-causes.js";
import {
  openSettledLogs,
  orStandardInput,
  pathToShow,
  type RealLogFlags,
  realLogOptions,
} from "../import/real-logs.js";
import { whatIfRuns } from "./what-if.js";

interface ReportFlags extends RealLogFlags {
  /** File for the page. */
  readonly html?: string;
  /** File for the terminal recording. */
  readonly asciicast?: string;
  readonly json?: true;
  readonly whatIf?: true;
  /** Time for `--what-if`, in µs. */
  readonly for?: Micros;
  readonly markdown?: true;
  readonly seed?: number;
}

/** A log that was read, or made by running a scenario. */
interface Source {
  readonly timeline: Timeline;
  readonly context: IncidentPageContext;
}

/** `orrery report LOG`: says what went wrong and why, in the terminal, as a page or for an issue. */
export function reportCommand(): Command {
  const command = new Command("report")
    .description(
      "say what went wrong in a log and why: as text, as a page, or for an issue tracker",
    )
    .argument(
      "[log...]",
      "a log, the folder of check --out, the data folder of an update service, a scenario to run first, or real logs: files, folders, archives, - for standard input",
    )
    .option("--html <file>", "write a page that explains the incident, to attach to a post-mortem")
    .option("--what-if", "show in the page what would have prevented it, by running it again")
    .addOption(timeOption())
    .option("--markdown", "print the incident as Markdown, for an issue tracker")
    .option("--asciicast <file>", "write a terminal recording of the problem, for asciinema")
    .option("--json", "print the report as JSON")
    .option("-s, --seed <n>", "random seed for a scenario", wholeNumber(0, SEED_MAX))
    .addHelpText(
      "after",
      `
Examples:
  orrery report run.orlog
  orrery report run.orlog --html incident.html
  orrery report run.orlog --markdown
  orrery report logs/ --redact --html incident.html`,
    )
    .action(report);
  return declareOutputs(realLogOptions(command), { html: "page", asciicast: "asciicast" });
}

async function report(
  given: readonly string[],
  flags: ReportFlags,
  command: Command,
): Promise<void> {
  if (flags.whatIf === true && flags.html === undefined) {
    command.error("error: option '--what-if' needs option '--html <file>'");
  }
  const [named, ...others] = orStandardInput(given, command);
  const path = logInFolder(named);
  const { timeline, context } = await open([path, ...others], flags, command);
  // The tables have no causes.
  const tellsWhy = flags.markdown === true || (flags.html ?? flags.asciicast) !== undefined;
  const test = await testerOf(timeline, path, context.run === undefined, command);
  const tests = test(tellsWhy ? problemsIn(timeline) : []);
  if (flags.html !== undefined) {
    const whatIf = flags.whatIf === true ? whatIfRuns(timeline, path, flags.for) : null;
    const page = incidentPage(timeline, {
      ...forOthers(context),
      tests,
      ...(whatIf && { whatIf }),
    });
    saveOutput({ path: flags.html, kind: "page", content: page });
  }
  if (flags.asciicast !== undefined) {
    const { scenario } = reportOf(timeline, context);
    saveOutput({
      path: flags.asciicast,
      kind: "asciicast",
      content: asciicast(timeline, scenario, tests),
    });
  }
  if (flags.json === true) console.log(JSON.stringify(reportOf(timeline, context), null, 2));
  else if (flags.markdown === true) {
    process.stdout.write(formatMarkdown(timeline, forOthers(context), tests));
  } else if ((flags.html ?? flags.asciicast) !== undefined) {
    const cut = cutShort(timeline);
    // It must not become part of a file that goes to standard output.
    const isTaken = [flags.html, flags.asciicast].some(
      (file) => standardStream(file ?? "") === process.stdout,
    );
    const say = isTaken ? console.error : console.log;
    if (cut !== null) say(cut);
    say(`${printable(storyOf(timeline, undefined, tests).sentence)}.`);
  } else {
    const colour = wantsColour(process.stdout);
    const time = clockOf(timeline.header).format;
    process.stdout.write(formatReport(reportOf(timeline, context), { colour, time }));
  }
}

/** Others read a page or an issue. They start the program in their own way, and have its samples in another folder. */
function forOthers({
  commandLine: _,
  path,
  run,
  ...rest
}: IncidentPageContext): IncidentPageContext {
  return { ...rest, ...(path && { path: asTyped(path) }), ...(run && { run: run.map(asTyped) }) };
}

async function open(
  paths: readonly [string, ...string[]],
  flags: ReportFlags,
  command: Command,
): Promise<Source> {
  const [path] = paths;
  const service = await openServiceLog(paths, command);
  if (service !== null)
    return {
      timeline: service.timeline(),
      context: { commandLine, ...pathToShow(paths, flags), notes: openNotes(paths).all() },
    };
  const reading = await openSettledLogs(paths, command);
  const real = reading && (await withNotedLines(reading.logs, paths, reading.settled));
  if (real === null && fileKind(path) !== "log") return runScenario(path, flags.seed ?? 1);
  if (flags.seed !== undefined)
    command.error("error: option '-s, --seed <n>' applies only to scenarios");
  if (real === null) return readLog(path);
  return {
    timeline: Timeline.of(real.header, real.records),
    context: { commandLine, ...pathToShow(paths, flags), notes: openNotes(paths, real).all() },
  };
}

function readLog(path: string): Source {
  const { timeline, status } = readTimeline(path);
  timeline.trace = openTrace(path, timeline);
  const reader = openLogFile(path);
  reader.close();
  const sum = status?.kind === "ended" ? { sum: status.place.sum } : {};
  const program = describeProgram(reader.createdBy);
  return {
    timeline,
    context: { path, commandLine, program, ...sum, notes: openNotes([path]).all() },
  };
}

async function runScenario(path: string, seed: number): Promise<Source> {
  const run = ["run", path, "--seed", String(seed)];
  return { timeline: await timelineOfScenario(path, seed), context: { commandLine, run } };
}
