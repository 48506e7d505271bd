import { existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { LogWriter } from "../../adapters/logfile/index.js";
import type { InvariantMode } from "../../core/cluster/index.js";
import { printable } from "../../core/view/index.js";
import {
  createSimulation,
  judge,
  type RunOrigin,
  type RunVerdict,
  runHeader,
  type ShrunkScenario,
  writeScenario,
} from "../../sim/campaign/index.js";
import { writeFault } from "../../sim/faults/index.js";
import { type FaultPlan, type Scenario, writeDuration } from "../../sim/scenario/index.js";
import type { ScenarioFile } from "./check-source.js";
import { settingsOf } from "./check-story.js";
import { testText } from "./check-test-file.js";
import { commandLine } from "./invocation.js";
import { PACKAGE_FOLDER } from "./package.js";
import { accept, refuse, type ScenarioFlags } from "./shared.js";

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

/** Ends the program if the folder can't take the files, before a long check begins. */
export function checkFolder(folder: string, overwrite: boolean): void {
  const status = statSync(folder, { throwIfNoEntry: false });
  if (status === undefined) return;
  if (!status.isDirectory()) refuseFolder(folder, "a file", "Choose another name.");
  const taken = readdirSync(folder).filter((name) => name.startsWith(`${NAME}.`));
  if (taken.length === 0 || overwrite) return;
  refuseFolder(folder, `a folder with ${taken.join(", ")}`, "Add --overwrite to replace them.");
}

function refuseFolder(file: string, found: string, advice: string): never {
  const position = { file, line: 1, column: 1 };
  const expected = "a new folder, or one without files of an earlier check";
  refuse([{ code: "E_LOG_WRITE", severity: "error", position, found, expected, advice }]);
}

/** Writes the log of the smallest run, its scenario, and a test that fails as long as the scenario does. */
export function writeFailure(folder: string, written: FailureToWrite): WrittenFailure {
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
  mkdirSync(folder, { recursive: true });
  for (const [name, bytes] of source.included) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), bytes);
  }
  writeFileSync(files.scenario, text);
  writeFileSync(
    files.test,
    testText({ ...run, names, sentence, variant, isSafer: words.includes("--safeguard") }),
  );
  writeLog(files.log, run);
  const passesWithoutBugs =
    scenario.bugs.length === 0
      ? null
      : !judge({ scenario: { ...scenario, bugs: [] }, seed, invariants }).broken.some((name) =>
          names.includes(name),
        );
  const mode = invariants === "events" ? [] : ["--invariants", invariants];
  const reproduce = commandLine(
    ...["run", files.scenario, "--seed", String(seed), ...mode, ...options],
  );
  const hosts = settingsOf(scenario, seed).hosts;
  const before = settingsOf(written.scenario, seed).hosts.length;
  const { duration } = scenario;
  const result = { ...files, hosts, duration, passesWithoutBugs, reproduce };
  return { ...result, lines: linesOf(folder, result, written.scenario, before) };
}

function writeLog(path: string, origin: RunOrigin): void {
  const log = accept(LogWriter.create(path, runHeader(origin), { overwrite: true, sync: "close" }));
  let problem: ReturnType<LogWriter["write"]> = null;
  const simulation = createSimulation(origin, {
    causes: true,
    record(record) {
      problem ??= log.write(record);
    },
  });
  simulation.advance(origin.scenario.duration);
  simulation.finish();
  problem ??= log.close();
  if (problem !== null) refuse([problem]);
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
    `    node --test ${test}`,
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
