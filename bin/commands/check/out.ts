import { existsSync, mkdirSync, readFileSync, rmdirSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { type LogSink, LogWriter, writeProblem } from "../../../adapters/files/orlog/index.js";
import {
  earlierFailureIn,
  FAILURE_LOG,
  type FailedRun,
  headerOf,
  MARKER,
  markerOf,
  type Recording,
  recordFailure,
  removeFailure,
  type SubjectReport,
  settingsOf,
  testText,
  type WrittenFailure,
} from "../../../check/report/index.js";
import { type ShrunkScenario, writeScenario } from "../../../check/search/index.js";
import type { LogHeader, LogRecord } from "../../../core/kernel/index.js";
import { printable, TRACE_FILE } from "../../../core/view/index.js";
import { writeFault } from "../../../sim/faults/index.js";
import { type Broken, judge, type RunOrigin } from "../../../sim/runs/index.js";
import { type Scenario, writeDuration } from "../../../sim/scenario/index.js";
import { choiceWords } from "../../flags/scenario.js";
import { failAfterResult, type Output, saveOutput, statusOf } from "../../output/index.js";
import { commandLine, shellLine } from "../../terminal/invocation.js";
import { PACKAGE_FOLDER } from "../../terminal/package.js";
import { accept } from "../../terminal/refuse.js";
import type { ScenarioFile } from "./source.js";
import type { NamedSubject } from "./subjects.js";

/** A failure to write. */
export interface FailureToWrite {
  readonly subject: NamedSubject;
  readonly source: ScenarioFile;
  /** The smallest run that fails. */
  readonly run: FailedRun;
  /** The scenario without all that the failure doesn't need; null if only the original one fails. */
  readonly smaller: ShrunkScenario | null;
  readonly sentence: string;
}

/** What `--out` has written. */
type Files = Pick<SubjectReport, "written" | "log" | "files">;

const NAME = "failure";

/** The files that `--out` may write. */
export const FAILURE_FOLDER = {
  names: [FAILURE_LOG, `${NAME}.yaml`, `${NAME}.test.mjs`, TRACE_FILE],
  earlierIn: earlierFailureIn,
} as const;

/** Saves the files of a failure, and then removes those of an earlier one that they have not replaced. */
function replaceFailure(folder: string, outputs: readonly Output[]): boolean {
  const stale = earlierFailureIn(folder).filter((old) => outputs.every(({ path }) => path !== old));
  const isSaved = saveInFolders(outputs);
  if (isSaved) warnOf(removeFailure(folder, stale));
  return isSaved;
}

/** After a pass, `explain` of the folder must not tell a failure that is gone. */
export function removeEarlierFailure(folder: string): void {
  const paths = earlierFailureIn(folder);
  if (paths.length === 0) return;
  const problem = removeFailure(folder, paths);
  if (problem === null)
    console.error(printable(`note: the earlier failure in ${folder} is removed`));
  warnOf(problem);
}

function warnOf(problem: string | null): void {
  if (problem !== null) console.error(printable(`warning: ${problem}`));
}

/**
 * Writes the log of the smallest run, its scenario, and a test that fails as long as the scenario does. Returns null if
 * they cannot be saved, which is reported after the result.
 */
export function writeFailure(folder: string, written: FailureToWrite): Files | null {
  const { subject, source, smaller, sentence } = written;
  const { words, variant } = subject;
  const { seed, broken: names, plan } = written.run;
  const [path = "", ...options] = words;
  const faults = plan.faults.map((fault) => writeFault(subject.scenario, fault));
  const text = writeScenario(
    smaller?.text ?? source.text,
    smaller === null ? faults : null,
    `${printable(sentence)}\n\nMade by ${commandLine("check", path, ...options)}\n` +
      `Run it with ${commandLine("run", join(folder, `${NAME}.yaml`), "--seed", String(seed), ...options)}`,
  );
  const scenario = source.read(text);
  if (scenario === null) throw new Error("the written scenario is not valid");
  const files = {
    log: join(folder, FAILURE_LOG),
    scenario: join(folder, `${NAME}.yaml`),
    test: join(folder, `${NAME}.test.mjs`),
  };
  const run = { scenario, seed };
  const test = testText({
    ...run,
    names,
    sentence,
    variant,
    isSafer: words.includes("--safeguard"),
  });
  const earlier = earlierFailureIn(folder);
  const texts = [
    // They are already there if this is the scenario's own folder.
    ...[...source.included].filter(
      ([name, content]) =>
        earlier.includes(join(folder, name)) || !hasContent(join(folder, name), content),
    ),
    [`${NAME}.yaml`, text],
    [`${NAME}.test.mjs`, test],
  ] as const;
  const isSaved = replaceFailure(folder, [
    ...[...texts, [MARKER, markerOf(texts)] as const].map(
      ([name, content]): Output => ({ path: join(folder, name), kind: "file", content }),
    ),
    {
      path: files.log,
      kind: "file",
      content: (write) => writeRun(files.log, run, written.run.first, write),
    },
  ]);
  if (!isSaved) return null;
  const passesWithoutBugs =
    scenario.bugs.length === 0
      ? null
      : !judge({ scenario: { ...scenario, bugs: [] }, seed }).broken.some((name) =>
          names.includes(name),
        );
  const choices = choiceWords(scenario);
  const reproduce = commandLine(
    "run",
    files.scenario,
    "--seed",
    String(seed),
    ...choices,
    ...options,
  );
  const hosts = settingsOf(scenario, seed).hosts;
  const before = settingsOf(subject.scenario, seed).hosts.length;
  const { duration } = scenario;
  const result = { ...files, hosts, duration, passesWithoutBugs, reproduce };
  return {
    written: result,
    log: files.log,
    files: linesOf(folder, result, subject.scenario, before),
  };
}

/** Writes only the log of a run. If it cannot be saved, that is reported after the result. */
export function writeLogOnly(folder: string, run: FailedRun | Recording): Files {
  const path = join(folder, FAILURE_LOG);
  const content = (write: (bytes: Uint8Array) => void) =>
    "header" in run
      ? writeLog(path, run.header, write, (add) => run.records.forEach(add))
      : writeRun(path, run, run.first, write);
  if (!replaceFailure(folder, [{ path, kind: "file", content }]))
    return { written: null, log: null, files: [] };
  return { written: null, log: path, files: [`written to ${folder}:`, logLine(path)] };
}

const logLine = (log: string): string => `  ${log}: for ${commandLine("replay", log)}`;

function hasContent(path: string, content: Uint8Array): boolean {
  try {
    return statusOf(path)?.size === BigInt(content.length) && readFileSync(path).equals(content);
  } catch {
    return false;
  }
}

/** Creates the missing folders of these files, and removes them again if the files cannot be saved. */
export function saveInFolders(outputs: readonly Output[]): boolean {
  const created: string[] = [];
  const create = (folder: string): void => {
    if (existsSync(folder)) return;
    create(dirname(folder));
    mkdirSync(folder);
    created.unshift(folder);
  };
  const hasFolder = ({ path }: Output): boolean => {
    try {
      create(dirname(path));
      return true;
    } catch (error) {
      failAfterResult(writeProblem(dirname(path), error));
      return false;
    }
  };
  if (outputs.every(hasFolder) && saveOutput(...outputs)) return true;
  try {
    for (const folder of created) rmdirSync(folder);
  } catch {
    // Somebody else has put a file into it.
  }
  return false;
}

function writeRun(
  path: string,
  { scenario, seed, plan }: RunOrigin,
  broken: Broken,
  write: (bytes: Uint8Array) => void,
): null {
  const origin = { scenario, seed, ...(plan === undefined ? {} : { plan }) };
  return writeLog(path, headerOf(origin, broken), write, (add) =>
    recordFailure(origin, broken, add),
  );
}

/**
 * Writes the records that `produce` adds as a log.
 *
 * @throws the error of `write`
 */
function writeLog(
  path: string,
  header: LogHeader,
  write: (bytes: Uint8Array) => void,
  produce: (add: (record: LogRecord) => void) => void,
): null {
  const errors: unknown[] = [];
  const sink: LogSink = {
    write(bytes) {
      try {
        if (errors.length === 0) write(bytes);
      } catch (error) {
        errors.push(error);
      }
      return bytes.length;
    },
    // The output is synced, or dropped, as a whole.
    sync() {},
    truncate() {},
    close() {},
  };
  const log = accept(LogWriter.to(sink, path, header));
  produce((record) => void log.write(record));
  log.close();
  if (errors.length > 0) throw errors[0];
  return null;
}

function linesOf(
  folder: string,
  { log, scenario, test, hosts, duration, passesWithoutBugs }: WrittenFailure,
  { duration: whole }: Scenario,
  hostsBefore: number,
): readonly string[] {
  const without =
    passesWithoutBugs === null
      ? ""
      : passesWithoutBugs
        ? ", and passes without the bug"
        : ", also without the bug";
  const install = canImport(folder)
    ? []
    : [
        `  install the package there first: ${shellLine("npm", "install", "--save-dev", PACKAGE_FOLDER)}`,
      ];
  return [
    `written to ${folder}:`,
    `  ${scenario}: ${hosts.length} of ${hostsBefore} hosts, ${writeDuration(duration)} of ${writeDuration(whole)}`,
    logLine(log),
    `  ${test}: fails${without}`,
    `    ${shellLine("node", "--test", test)}`,
    ...install,
  ];
}

/** Whether a test in this folder finds the package: in `node_modules` above it, or in the package's own checkout. */
function canImport(folder: string): boolean {
  const path = resolve(folder);
  if (path.startsWith(`${PACKAGE_FOLDER}${sep}`)) return true;
  const above = path.split(sep).map((_, i, parts) => parts.slice(0, i + 1).join(sep) || sep);
  return above.some((parent) => existsSync(join(parent, "node_modules", "orrery")));
}
