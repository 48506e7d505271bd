import { existsSync, mkdirSync, readFileSync, rmdirSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { type LogSink, LogWriter, writeProblem } from "../../../adapters/logfile/index.js";
import type { InvariantMode } from "../../../core/cluster/index.js";
import type { LogHeader, LogRecord } from "../../../core/kernel/index.js";
import { printable } from "../../../core/view/index.js";
import {
  createSimulation,
  judge,
  type RunOrigin,
  type RunVerdict,
  runHeader,
  type ShrunkScenario,
  writeScenario,
} from "../../../sim/campaign/index.js";
import { writeFault } from "../../../sim/faults/index.js";
import { type FaultPlan, type Scenario, writeDuration } from "../../../sim/scenario/index.js";
import { accept, modeWords, type ScenarioFlags } from "../../flags/scenario.js";
import { failAfterResult, type Output, saveOutput, statusOf } from "../../output/index.js";
import { commandLine, shellLine } from "../../terminal/invocation.js";
import { PACKAGE_FOLDER } from "../../terminal/package.js";
import type { ScenarioFile } from "./source.js";
import { settingsOf } from "./story.js";
import { testText } from "./test-file.js";

/** A failure to write. */
export interface FailureToWrite {
  readonly scenario: Scenario;
  /** The scenario with its options, as on the command line. */
  readonly words: readonly string[];
  readonly source: ScenarioFile;
  readonly verdict: RunVerdict;
  /** Its smallest fault plan. */
  readonly plan: FaultPlan;
  /** The scenario without all that the failure doesn't need; null if only the original one fails. */
  readonly smaller: ShrunkScenario | null;
  readonly invariants: InvariantMode;
  readonly sentence: string;
  readonly variant: Pick<ScenarioFlags, "counterfactual" | "variant">;
}

/** What was written to the folder of `--out`. Paths begin with the folder. */
export interface WrittenFailure {
  readonly log: string;
  readonly scenario: string;
  readonly test: string;
  /** Hosts of the written scenario. */
  readonly hosts: readonly string[];
  /** Length of the run, in µs. */
  readonly duration: number;
  /** Whether the test passes without the deliberate bugs; null if there are none. */
  readonly passesWithoutBugs: boolean | null;
  readonly reproduce: string;
  /** The same in lines. */
  readonly lines: readonly string[];
}

const NAME = "failure";

/** The files that `--out` always writes. */
export const FAILURE_FILES: readonly string[] = ["orlog", "yaml", "test.mjs"].map(
  (end) => `${NAME}.${end}`,
);

/**
 * Writes the log of the smallest run, its scenario, and a test that fails as long as the scenario does. Returns null if
 * they cannot be saved, which is reported after the result.
 */
export function writeFailure(folder: string, written: FailureToWrite): WrittenFailure | null {
  const { source, verdict, plan, smaller, invariants, sentence, words, variant } = written;
  const { seed, broken } = verdict;
  const [path = "", ...options] = words;
  const faults = plan.faults.map((fault) => writeFault(written.scenario, fault));
  const text = writeScenario(
    smaller?.text ?? source.text,
    smaller === null ? faults : null,
    `${printable(sentence)}\n\nMade by ${commandLine("check", path, ...options)}\n` +
      `Run it with ${commandLine("run", join(folder, `${NAME}.yaml`), "--seed", String(seed), ...options)}`,
  );
  const scenario = source.read(text);
  if (scenario === null) throw new Error("the written scenario is not valid");
  const files = {
    log: join(folder, `${NAME}.orlog`),
    scenario: join(folder, `${NAME}.yaml`),
    test: join(folder, `${NAME}.test.mjs`),
  };
  const names = smaller?.verdict.broken ?? broken;
  const run = { scenario, seed, invariants };
  const test = testText({
    ...run,
    names,
    sentence,
    variant,
    isSafer: words.includes("--safeguard"),
  });
  const included = [...source.included]
    .map(([name, content]) => ({ path: join(folder, name), kind: "file", content }) as const)
    // They are already there if this is the scenario's own folder.
    .filter(({ path, content }) => !hasContent(path, content));
  const isSaved = saveInFolders([
    ...included,
    { path: files.scenario, kind: "file", content: text },
    { path: files.test, kind: "file", content: test },
    { path: files.log, kind: "file", content: (write) => writeRun(files.log, run, write) },
  ]);
  if (!isSaved) return null;
  const passesWithoutBugs =
    scenario.bugs.length === 0
      ? null
      : !judge({ scenario: { ...scenario, bugs: [] }, seed, invariants }).broken.some((name) =>
          names.includes(name),
        );
  const mode = modeWords(scenario, invariants);
  const reproduce = commandLine("run", files.scenario, "--seed", String(seed), ...mode, ...options);
  const hosts = settingsOf(scenario, seed).hosts;
  const before = settingsOf(written.scenario, seed).hosts.length;
  const { duration } = scenario;
  const result = { ...files, hosts, duration, passesWithoutBugs, reproduce };
  return { ...result, lines: linesOf(folder, result, written.scenario, before) };
}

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

function writeRun(path: string, origin: RunOrigin, write: (bytes: Uint8Array) => void): null {
  return writeLog(path, runHeader(origin), write, (record) => {
    const simulation = createSimulation(origin, { causes: true, record });
    simulation.advance(origin.scenario.duration);
    simulation.finish();
  });
}

/**
 * Writes the records that `produce` adds as a log.
 *
 * @throws the error of `write`
 */
export function writeLog(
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
  { log, scenario, test, hosts, duration, passesWithoutBugs }: Omit<WrittenFailure, "lines">,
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
    : ["  install the package there first: npm install --save-dev orrery"];
  return [
    `written to ${folder}:`,
    `  ${scenario}: ${hosts.length} of ${hostsBefore} hosts, ${writeDuration(duration)} of ${writeDuration(whole)}`,
    `  ${log}: for ${commandLine("replay", log)}`,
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
