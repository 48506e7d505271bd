import { SITUATIONS } from "../../../core/selfcheck/checks/index.js";
import {
  type Failure,
  runSuite,
  type SuiteResult,
  suiteInvariants,
} from "../../../sim/campaign/index.js";
import { type Scenario, writeDuration } from "../../../sim/scenario/index.js";
import { requireSoundPrograms } from "../../flags/program.js";
import { Interruption, interruptedLine } from "../../terminal/interruption.js";
import type { CheckFlags } from "./flags.js";
import {
  type FailureReport,
  jsonOf,
  progressLine,
  reportFailure,
  reportLines,
  reproduction,
} from "./report.js";
import { openPackagedSuite, openSuite, type SuiteEntry } from "./subjects.js";

const TIME_MS = 120_000;
/** Time for finding out more about each failure. */
const REPORT_MS = 20_000;

/** Runs several scenarios, or all that come with the package, for a given time. */
export async function checkSuite(paths: readonly string[], flags: CheckFlags): Promise<void> {
  const isPackaged = paths.length === 0;
  const entries: SuiteEntry[] = [];
  const opened = isPackaged ? openPackagedSuite(flags) : await openSuite(paths, flags);
  if (!isPackaged) for (const { scenario } of opened) requireSoundPrograms(scenario, flags.from);
  const interruption = new Interruption();
  const { signal } = interruption;
  const show = progressLine(flags);
  const started = Date.now();
  let runs = 0;
  const timeMs = flags.for === undefined ? undefined : flags.for / 1000;
  const result = await runSuite({
    scenarios: noted(opened, entries),
    ...limitsOf(timeMs, flags.seeds),
    from: flags.from,
    ...(flags.invariants === undefined ? {} : { invariants: flags.invariants }),
    workers: flags.workers,
    keepGoing: flags.keepGoing === true,
    ...(flags.shrink ? {} : { shrinkMs: 0 }),
    signal,
    onVerdict(scenario) {
      runs++;
      const seconds = Math.round((Date.now() - started) / 1000);
      show(`${runs} runs in ${seconds} s, last ${entries[scenario]?.words.join(" ")}`);
    },
    onSmaller(plan) {
      show(`shrinking: ${plan.faults.length} faults left`);
    },
  });
  show("");
  const tookMs = Date.now() - started;
  const reports = await reportsOf(entries, result, flags, signal);
  const interrupted = signal.aborted;
  interruption.finish(result.failed >= 0);
  const missing = isPackaged && result.failed < 0 && !interrupted ? missingSituations(result) : [];
  if (flags.json === true) printJson(entries, result, reports, missing, flags, interrupted);
  else printText(entries, result, reports, missing, tookMs, interrupted);
}

/** Reports on the failures of a suite, by the index of the scenario. `--out` has the first one. */
async function reportsOf(
  entries: readonly SuiteEntry[],
  { rows, failed }: SuiteResult,
  flags: CheckFlags,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, FailureReport>> {
  const reports = new Map<number, FailureReport>();
  const { out: _, ...others } = flags;
  for (const [index, { failure }] of rows.entries()) {
    const entry = entries[index];
    if (failure === null || entry === undefined) continue;
    const own = index === failed ? flags : others;
    const { invariants = suiteInvariants(entry.scenario) } = flags;
    const report = await reportFailure(
      { ...entry, failure },
      { ...own, invariants },
      signal,
      REPORT_MS,
    );
    reports.set(index, report);
  }
  return reports;
}

/** The scenarios of a suite, whose entries are noted as they are opened. */
function* noted(opened: Iterable<SuiteEntry>, entries: SuiteEntry[]): Iterable<Scenario> {
  for (const entry of opened) {
    entries.push(entry);
    yield entry.scenario;
  }
}

function limitsOf(timeMs: number | undefined, seeds: number | undefined) {
  if (seeds === undefined) return { timeMs: timeMs ?? TIME_MS };
  return timeMs === undefined ? { seeds } : { timeMs, seeds };
}

/** The situations that no run reached, with their descriptions. */
function missingSituations({ reached }: SuiteResult): readonly (readonly [string, string])[] {
  const names: readonly string[] = reached;
  return Object.entries<string>(SITUATIONS).filter(([name]) => !names.includes(name));
}

function printText(
  entries: readonly SuiteEntry[],
  { rows, failed }: SuiteResult,
  reports: ReadonlyMap<number, FailureReport>,
  missing: readonly (readonly [string, string])[],
  tookMs: number,
  interrupted: boolean,
): void {
  for (const [index, report] of reports) {
    console.log(`${entries[index]?.words.join(" ")}: ${reportLines(report).join("\n")}\n`);
  }
  const sum = (of: (row: SuiteResult["rows"][number]) => number) =>
    rows.reduce((total, row) => total + of(row), 0);
  const seconds = (us: number) => writeDuration(Math.round(us / 1_000_000) * 1_000_000);
  const begun = rows.filter(({ runs }) => runs > 0).length;
  const failures = rows.filter(({ failure }) => failure !== null).length;
  if (interrupted) console.log(interruptedLine(sum(({ runs }) => runs)));
  console.log(
    `${sum(({ runs }) => runs)} runs of ${begun} scenarios, ${failures} failed, ` +
      `${seconds(sum(({ simulated }) => simulated))} simulated in ${seconds(tookMs * 1000)}`,
  );
  if (failed < 0 && begun < rows.length && !interrupted) {
    console.log(`no time for ${rows.length - begun} scenarios: give more with --for`);
  }
  if (failed >= 0 || missing.length === 0) return;
  console.log("situations that no run reached:");
  for (const [name, meaning] of missing) console.log(`  ${name}: ${meaning}`);
}

function reproductionOf(
  { scenario, words }: SuiteEntry,
  { invariants = suiteInvariants(scenario) }: CheckFlags,
  failure: Failure,
): string {
  return reproduction(scenario, words, invariants, failure);
}

function printJson(
  entries: readonly SuiteEntry[],
  { rows, reached, failedAfterMs }: SuiteResult,
  reports: ReadonlyMap<number, FailureReport>,
  missing: readonly (readonly [string, string])[],
  flags: CheckFlags,
  interrupted: boolean,
): void {
  const scenarios = entries.flatMap((entry, index) => {
    const row = rows[index];
    if (row === undefined) return [];
    const { failure } = row;
    const reproduce = failure === null ? null : reproductionOf(entry, flags, failure);
    const told = jsonOf(reports.get(index) ?? null);
    return [{ scenario: entry.words.join(" "), ...row, reproduce, ...told }];
  });
  const unreached = missing.map(([name]) => name);
  process.stdout.write(
    `${JSON.stringify({ interrupted, scenarios, failedAfterMs, reached, unreached }, null, 2)}\n`,
  );
}
