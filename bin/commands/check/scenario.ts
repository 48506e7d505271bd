import { affordableInvariants, runCampaign } from "../../../sim/campaign/index.js";
import { showValue } from "../../../sim/verdict/index.js";
import { requireSoundPrograms } from "../../flags/program.js";
import { openScenario } from "../../flags/scenario.js";
import { Interruption, interruptedLine } from "../../terminal/interruption.js";
import type { CheckFlags } from "./flags.js";
import { onQueue } from "./queue.js";
import { jsonOf, list, progressLine, reportFailure, reportLines, reproduction } from "./report.js";
import { changesOf, choiceOf } from "./subjects.js";

/** Default number of seeds. So many must be enough to reach the scenario's situations. */
const SEEDS = 100;

/** Runs many seeds of one scenario. */
export async function checkScenario(path: string, flags: CheckFlags): Promise<void> {
  const scenario = await openScenario(path, flags);
  requireSoundPrograms(scenario, flags.from);
  const interruption = new Interruption();
  const { signal } = interruption;
  const started = Date.now();
  const show = progressLine(flags);
  const { seeds = SEEDS, invariants = affordableInvariants(scenario) } = flags;
  let failures = 0;
  const result = await (flags.queue === undefined ? runCampaign : onQueue(flags.queue))({
    scenario,
    from: flags.from,
    seeds,
    invariants,
    workers: flags.workers,
    keepGoing: flags.keepGoing === true,
    ...(flags.shrink ? {} : { shrinkRunsMax: 0 }),
    signal,
    onVerdict(verdict, done) {
      if (verdict.failed) failures++;
      show(`${done} of ${seeds} seeds, ${failures} failed, ${rate(done, started)}`);
    },
    onSmaller(plan, runs) {
      show(`shrinking: ${plan.faults.length} faults left after ${runs} runs`);
    },
  });
  show("");
  const speed = rate(result.runs, started);
  const { failure } = result;
  const words = [path, ...choiceOf(flags), ...changesOf(flags)];
  const command = failure === null ? null : reproduction(scenario, words, invariants, failure);
  const failed = { scenario, words, variant: flags };
  const report =
    failure === null ? null : await reportFailure({ ...failed, failure }, flags, signal);
  const unreached = (scenario.sometimes ?? []).filter((name) => !result.reached.has(name));
  const interrupted = signal.aborted;
  const isUntested = unreached.length > 0 && result.runs >= SEEDS && !interrupted;
  interruption.finish(result.failedSeeds.length > 0 || failure !== null || isUntested);
  if (flags.json === true) {
    const reached = Object.fromEntries(result.reached);
    const told = jsonOf(report);
    const all = { interrupted, ...result, reached, unreached, reproduce: command, ...told };
    process.stdout.write(`${JSON.stringify(all, null, 2)}\n`);
    return;
  }
  if (report !== null) for (const line of [...reportLines(report), ""]) console.log(line);
  if (interrupted) console.log(interruptedLine(result.runs, seeds));
  console.log(
    `${scenario.name}: ${result.runs} seeds checked, ${result.failedSeeds.length} failed, ` +
      `${result.events} events, ${speed}`,
  );
  for (const { line, kind, least, median, most } of result.measures) {
    const [low, middle, high] = [least, median, most].map((value) => showValue(kind, value));
    console.log(`  line ${line}, ${kind}: median ${middle}, ${low} to ${high}`);
  }
  for (const name of scenario.sometimes ?? []) {
    const count = result.reached.get(name) ?? 0;
    console.log(`  sometimes ${name}: in ${count === 0 ? "no run" : `${count} runs`}`);
  }
  if (scenario.skipInvariants !== undefined)
    console.log(`  not checked: ${scenario.skipInvariants.join(", ")}`);
  if (result.undecidedSeeds.length > 0) {
    const undecided = list(result.undecidedSeeds);
    console.log(`undecided client histories (search limit reached): seeds ${undecided}`);
  }
  if (result.failedSeeds.length > 1) console.log(`failed seeds: ${list(result.failedSeeds)}`);
}

function rate(runs: number, started: number): string {
  const seconds = Math.max(Date.now() - started, 1) / 1000;
  return `${(runs / seconds).toFixed(1)} seeds/s`;
}
