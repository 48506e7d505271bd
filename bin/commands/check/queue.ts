import { Option } from "commander";
import { describeProgram, thisProgram } from "../../../adapters/logfile/index.js";
import { QueueCampaign, QueueDatabase, QueueError } from "../../../adapters/queue/index.js";
import type { InvariantMode } from "../../../core/cluster/index.js";
import { printable } from "../../../core/view/index.js";
import {
  type CampaignOptions,
  type CampaignResult,
  countReached,
  type Failure,
  Pool,
  type RunEnd,
  type RunVerdict,
  runCampaign,
  summarize,
  unshrunkFailure,
} from "../../../sim/campaign/index.js";
import { defaultInvariants } from "../../../sim/simulation/index.js";
import type { Measurement } from "../../../sim/verdict/index.js";
import { FlagError } from "../../flags/live.js";
import { refuse } from "../../flags/scenario.js";

/** What workers need for every seed of a campaign. */
export interface QueueTask {
  /** A scenario as JSON. */
  readonly scenario: unknown;
  readonly invariants: InvariantMode;
  readonly ends: RunEnd;
}

/** Environment variable with the URL of the queue, which keeps its password out of the list of processes. */
export const QUEUE_VARIABLE = "ORRERY_QUEUE";

/** The option `--queue` of the check command. */
export function queueOption(): Option {
  return new Option(
    "--queue <url>",
    "let the workers of this queue run the seeds (orrery worker)",
  ).conflicts("properties");
}

/**
 * Returns a `runCampaign` whose seeds are judged by the workers of a queue. Its result is the same, and it shrinks the
 * first failure on this machine. It ends the program if the queue cannot be used.
 *
 * @param url - URL of the queue's database
 */
export function onQueue(url: string): typeof runCampaign {
  return async (options) => {
    const {
      scenario,
      from,
      seeds,
      invariants = defaultInvariants(scenario),
      signal = NEVER,
    } = options;
    if (scenario.plugins !== undefined) {
      const position = { file: "--queue", line: 1, column: 1 };
      const [found, expected] = [
        "a scenario with plugins",
        "one without, because workers run no code from a queue",
      ];
      const advice = "Give each machine its own seeds with --from and --seeds.";
      refuse([{ code: "E_FLAG", severity: "error", position, found, expected, advice }]);
    }
    // As in `runCampaign`.
    const ends = options.keepGoing === true ? "complete" : "failure";
    const task: QueueTask = { scenario, invariants, ends };
    let database: QueueDatabase | null = null;
    try {
      database = await openQueue(url, signal);
      const spec = { name: scenario.name, task, from, seeds };
      const campaign = await QueueCampaign.start<RunVerdict>(database, spec);
      if (campaign.resumed > 0) {
        console.error(`continuing: ${campaign.resumed} of ${seeds} seeds are checked already`);
      }
      const hint = setTimeout(() => void hintAtWorkers(campaign), HINT_MS);
      const verdicts = confirmed(campaign.verdicts(signal), options, task);
      const result = await collect(verdicts, options).finally(() => clearTimeout(hint));
      // The result is known, whatever happens to the database now.
      await campaign.close(!signal.aborted).catch((error: Error) => say(error.message));
      if (signal.aborted) console.error("run the same command again to continue");
      return result;
    } catch (error) {
      const wrong = flagError("--queue", error);
      if (wrong instanceof FlagError) refuse([wrong.diagnostic]);
      throw error;
    } finally {
      await database?.close();
    }
  };
}

const NEVER = new AbortController().signal;
const HINT_MS = 3_000;

async function hintAtWorkers(campaign: QueueCampaign<RunVerdict>): Promise<void> {
  if ((await campaign.workers().catch(() => null)) !== 0) return;
  const program = describeProgram(thisProgram());
  console.error(`waiting for workers of ${program}: start them with \`orrery worker URL\``);
}

/** Runs the seeds here that have crashed on a worker, which may have less memory than this machine. */
async function* confirmed(
  verdicts: AsyncIterable<RunVerdict>,
  { scenario }: CampaignOptions,
  { invariants, ends }: QueueTask,
): AsyncGenerator<RunVerdict, void, undefined> {
  let pool: Pool | null = null;
  try {
    for await (const verdict of verdicts) {
      if (verdict.crash === null) {
        yield verdict;
        continue;
      }
      const { seed } = verdict;
      say(`a worker gave back seed ${seed} (${verdict.crash.split("\n", 1)}); running it here`);
      pool ??= new Pool(invariants, 1);
      yield await pool.run({ scenario, seed, plan: null, ends });
    }
  } finally {
    await pool?.close();
  }
}

/** Makes the result of a campaign from verdicts in the order of the seeds. */
async function collect(
  verdicts: AsyncIterable<RunVerdict>,
  options: CampaignOptions,
): Promise<CampaignResult> {
  const { keepGoing = false, onVerdict } = options;
  const failedSeeds: number[] = [];
  const undecidedSeeds: number[] = [];
  const reached = new Map<string, number>();
  const measured: Measurement[] = [];
  let firstFailed: RunVerdict | null = null;
  let runs = 0;
  let events = 0;
  for await (const verdict of verdicts) {
    runs++;
    events += verdict.events;
    measured.push(...verdict.measured);
    countReached(reached, verdict);
    if (verdict.undecided) undecidedSeeds.push(verdict.seed);
    if (verdict.failed) failedSeeds.push(verdict.seed);
    if (verdict.failed) firstFailed ??= verdict;
    onVerdict?.(verdict, runs);
    if (verdict.failed && !keepGoing) break;
  }
  const measures = summarize(measured);
  const failure = firstFailed === null ? null : await shrunk(firstFailed, options);
  return { runs, events, reached, measures, failedSeeds, undecidedSeeds, failure };
}

/** Shrinks a failure on this machine. One that doesn't happen here again stays as it was. */
async function shrunk(verdict: RunVerdict, options: CampaignOptions): Promise<Failure> {
  const { failure } = await runCampaign(onlySeed(options, verdict.seed));
  return failure ?? (await unshrunkFailure(options.scenario, verdict));
}

/** A campaign that runs one seed again, and shrinks its failure. An interrupted campaign does that too. */
function onlySeed(options: CampaignOptions, seed: number): CampaignOptions {
  const { onVerdict: _, signal: _signal, ...rest } = options;
  return { ...rest, from: seed, seeds: 1 };
}

/** Opens a queue, and reports its outages. @throws QueueError */
export function openQueue(url: string, signal: AbortSignal): Promise<QueueDatabase> {
  return QueueDatabase.open({ url, program: thisProgram(), onConnection: say, signal });
}

function say(message: string): void {
  console.error(printable(`queue: ${message}`));
}

/** Makes the error of a queue one of the option that names it. */
export function flagError(flag: string, error: unknown): unknown {
  if (!(error instanceof QueueError)) return error;
  const { code, found, expected, advice } = error;
  const position = { file: flag, line: 1, column: 1 };
  return new FlagError({ code, severity: "error", position, found, expected, advice });
}
