import { type InvariantMode, SELF_CHECK_ADVICE } from "../../../core/cluster/index.js";
import { formatTime, printable } from "../../../core/view/index.js";
import {
  affordableInvariants,
  type Failure,
  investigate,
  type ShrunkScenario,
} from "../../../sim/campaign/index.js";
import { drawFaultPlan } from "../../../sim/faults/index.js";
import type { Scenario } from "../../../sim/scenario/index.js";
import { loadCode, modeWords, type ScenarioFlags } from "../../flags/scenario.js";
import { commandLine } from "../../terminal/invocation.js";
import type { CheckFlags } from "./flags.js";
import { type WrittenFailure, writeFailure } from "./out.js";
import { sourceOf } from "./source.js";
import { settingsText, type ToldFailure, tellFailure } from "./story.js";

/** A failure as it is reported, with the command that runs it again. */
export interface Finding extends ToldFailure {
  readonly faultsDrawn: number;
  /** Whether the run was tried without each of the faults, and did not fail. */
  readonly minimal: boolean;
  readonly reproduce: string;
}

/** What is reported of a failed scenario. */
export interface FailureReport {
  /** Damage comes first, then the early warning of it. */
  readonly findings: readonly Finding[];
  /** What `--out` has written; null without it, or if it failed. */
  readonly written: WrittenFailure | null;
  /** Runs in which damage was looked for after an early warning. */
  readonly searched: number;
}

/** A failed scenario, and the words that choose it on the command line. */
export interface FailedScenario {
  readonly scenario: Scenario;
  readonly words: readonly string[];
  /** The options that choose its variant. */
  readonly variant: Pick<ScenarioFlags, "counterfactual" | "variant">;
  readonly failure: Failure;
}

/**
 * Finds out more about a failure, and tells it.
 *
 * @param timeMs - most time for the search, in ms; default: that of `investigate`
 */
export async function reportFailure(
  { scenario, words, variant, failure }: FailedScenario,
  flags: CheckFlags,
  signal: AbortSignal,
  timeMs?: number,
): Promise<FailureReport> {
  const { invariants = affordableInvariants(scenario), out, workers } = flags;
  await loadCode(scenario, invariants);
  const show = progressLine(flags);
  const [path = ""] = words;
  const source = sourceOf(path, variant, scenario);
  const { damage, searched, smaller } = await investigate(
    {
      scenario,
      invariants,
      workers,
      signal,
      onProgress: show,
      shrink: flags.shrink,
      ...(out === undefined ? {} : { source }),
      ...(timeMs === undefined ? {} : { timeMs }),
    },
    failure,
  );
  show("");
  const failures = damage === null ? [failure] : [damage, failure];
  const findings = failures.map((each): Finding => {
    const { plan, faultsBefore, minimal } = each.shrunk;
    const told = tellFailure(scenario, each.verdict, plan, invariants);
    const reproduce = reproduction(scenario, words, invariants, each);
    return { ...told, faultsDrawn: faultsBefore, minimal, reproduce };
  });
  const [first, ...others] = findings;
  if (out === undefined || first === undefined) return { findings, written: null, searched };
  // The story is that of the run that is written.
  const main = smaller === null ? first : { ...first, ...tellSmaller(smaller, invariants) };
  const { verdict, shrunk } = damage ?? failure;
  const written = writeFailure(out, {
    scenario,
    words,
    variant,
    source,
    smaller,
    invariants,
    verdict,
    plan: shrunk.plan,
    sentence: main.sentence,
  });
  if (written === null) return { findings, written, searched };
  return { findings: [{ ...main, reproduce: written.reproduce }, ...others], written, searched };
}

function tellSmaller(
  { scenario, verdict }: ShrunkScenario,
  invariants: InvariantMode,
): ToldFailure {
  return tellFailure(scenario, verdict, drawFaultPlan(scenario, verdict.seed), invariants);
}

/** The fields of a report in the output of `--json`. */
export function jsonOf(report: FailureReport | null): {
  readonly findings: readonly Finding[];
  readonly written: Omit<WrittenFailure, "lines"> | null;
} {
  if (report?.written == null) return { findings: report?.findings ?? [], written: null };
  const { lines: _, ...written } = report.written;
  return { findings: report.findings, written };
}

/** The report in lines: what broke and how, the settings, the faults, and the command that runs it again. */
export function reportLines({ findings, written, searched }: FailureReport): readonly string[] {
  const [main, ...others] = findings;
  if (main === undefined) return [];
  return [
    ...mainLines(main),
    ...(main.kind === "early-warning" && searched > 0
      ? [`early warning: users notice nothing yet, and no damage followed in ${searched} runs`]
      : []),
    ...(written === null ? [] : written.lines),
    ...others.flatMap((other) => [
      "",
      `early warning in seed ${other.seed}, at ${formatTime(other.at)}:`,
      `  ${printable(other.sentence)}`,
      ...namesOf(other),
      `  ${other.reproduce}`,
    ]),
  ];
}

function mainLines(finding: Finding): readonly string[] {
  const { sentence, moments, seed, at, settings, faults, faultsDrawn, minimal } = finding;
  const necessary = minimal && faults.length > 0 ? ", all of them necessary" : "";
  return [
    printable(sentence),
    "",
    ...moments.map((each) => `  ${formatTime(each.at)}  ${printable(each.text)}`),
    ...(moments.length === 0 ? [] : [""]),
    `seed ${seed} violated, at ${formatTime(at)}:`,
    ...namesOf(finding),
    `cluster: ${printable(settingsText(settings))}`,
    `faults: ${faultsDrawn} drawn, ${faults.length} left${necessary}`,
    ...faults.map((fault) => `  ${fault}`),
    `reproduce:`,
    `  ${finding.reproduce}`,
    ...(finding.isOrrerysFault ? [SELF_CHECK_ADVICE] : []),
  ];
}

function namesOf({ violated }: Finding): readonly string[] {
  return violated.map(({ name, meaning }) => {
    return `  ${printable(name)}${meaning === "" ? "" : `: ${meaning}`}`;
  });
}

/**
 * Returns the command that runs the shrunk failure again.
 *
 * @param words - the scenario, with the options that choose or change it
 */
export function reproduction(
  scenario: Scenario,
  words: readonly string[],
  invariants: InvariantMode,
  { flags }: Failure,
): string {
  const [path = "", ...options] = words;
  const mode = modeWords(scenario, invariants);
  return commandLine("run", path, ...wordsOf(flags), ...mode, ...options);
}

/** Splits the flags of a failure, in which only a fault plan is quoted. */
function wordsOf(flags: string): string[] {
  return [...flags.matchAll(/'([^']*)'|[^\s']+/g)].map(([word, quoted]) => quoted ?? word);
}

/** Returns a function that shows one line of progress, which the next one replaces. Does nothing outside a terminal. */
export function progressLine({ json }: Pick<CheckFlags, "json">): (text: string) => void {
  if (process.stderr.isTTY !== true || json === true) return () => {};
  return (text) => process.stderr.write(`\r\u001b[2K${text}`);
}

const LISTED_MAX = 20;

/** Lists seeds: on a terminal the first ones, elsewhere all of them. */
export function list(seeds: readonly number[]): string {
  if (process.stdout.isTTY !== true || seeds.length <= LISTED_MAX) return seeds.join(", ");
  return `${seeds.slice(0, LISTED_MAX).join(", ")}, … (${seeds.length})`;
}
