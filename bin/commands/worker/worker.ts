import { availableParallelism } from "node:os";
import { basename } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Command, Option } from "commander";
import { describeProgram, thisProgram } from "../../../adapters/logfile/index.js";
import {
  type CampaignTask,
  type ForeignCampaign,
  type QueueDatabase,
  QueueError,
  QueueWorker,
  type SeedRange,
} from "../../../adapters/queue/index.js";
import { printableLines } from "../../../adapters/terminal/index.js";
import { printable } from "../../../core/view/index.js";
import { allocateYoung, Pool } from "../../../sim/campaign/index.js";
import {
  type PluginSpec,
  pluginSpecOf,
  readText,
  type Scenario,
  scenarioFromJson,
} from "../../../sim/scenario/index.js";
import { guarded, readDurationFlag, refuse } from "../../flags/live.js";
import { accept, collect, wholeNumber } from "../../flags/scenario.js";
import { diagnosticText } from "../../terminal/diagnostic.js";
import { EXIT } from "../../terminal/exit.js";
import { flagError, openQueue, QUEUE_VARIABLE, type QueueTask } from "../check/queue.js";

interface WorkerFlags {
  readonly workers: number;
  readonly untilIdle?: string;
  readonly program?: readonly string[];
}

/** `orrery worker URL`: judges seeds for `orrery check --queue URL`. */
export function workerCommand(): Command {
  return new Command("worker")
    .description("run seeds for all `orrery check --queue` commands that use the same queue")
    .argument("[url]", `URL of the queue's PostgreSQL database (default: $${QUEUE_VARIABLE})`)
    .addOption(
      new Option("-w, --workers <n>", "number of threads")
        .argParser(wholeNumber(1, 256))
        .default(availableParallelism(), "one per CPU"),
    )
    .option("--until-idle <time>", "exit after this time without work (default: at ^C or SIGTERM)")
    .option(
      "--program <file>",
      "a program that scenarios may run; no code comes from the queue (repeatable)",
      collect,
    )
    .addHelpText(
      "after",
      `
Start any number of workers on any machines. They need the same version of Orrery as the check command, and get
scenarios from it. ^C and SIGTERM return unfinished seeds to the queue. If a worker is lost, others take over its seeds
within 10 seconds.

Exit codes:
  0  stopped by ^C, SIGTERM or --until-idle
  2  invalid option, or the queue cannot be used
  3  --until-idle: there was only work for another version

Examples:
  orrery worker postgres://orrery:secret@db.example.com/orrery
  ${QUEUE_VARIABLE}=postgres://orrery:secret@db.example.com/orrery orrery worker --until-idle 5m`,
    )
    .action(async (url: string | undefined, flags: WorkerFlags) => {
      allocateYoung();
      await guarded(() => work(url, flags));
      // Its threads are still there, some perhaps with runs that were given up.
      process.exit();
    });
}

const WATCH_MS = 1_000;
const THREADS_IDLE_MS = 60_000;

async function work(
  url = process.env[QUEUE_VARIABLE] ?? "",
  { workers: threads, untilIdle, program = [] }: WorkerFlags,
): Promise<number> {
  if (url === "") {
    const advice = `Add it, or set ${QUEUE_VARIABLE}`;
    refuse("E_FLAG", "worker", "no URL", "the URL of a queue", advice);
  }
  const idleMaxMs =
    untilIdle === undefined ? Infinity : readDurationFlag("--until-idle", untilIdle) / 1_000;
  const programs = program.map((path) => pluginSpecOf(path, accept(readText(path, "a program"))));
  const stop = new AbortController();
  const { signal } = stop;
  for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => stop.abort());
  const report = new Report();
  try {
    await serve(await openQueue(url, signal), {
      crew: new Crew(threads, programs),
      idleMaxMs,
      report,
    });
  } catch (error) {
    // Whatever could not be saved returns to the queue when its lock expires.
    if (!(signal.aborted && error instanceof QueueError)) throw flagError("worker", error);
  }
  return report.end();
}

/** Judges seeds until the database's signal aborts, or the worker has been idle for too long. @throws QueueError */
async function serve(
  database: QueueDatabase,
  { crew, idleMaxMs, report }: { crew: Crew; idleMaxMs: number; report: Report },
): Promise<void> {
  const { signal } = database.options;
  const { threads } = crew;
  const worker = await QueueWorker.start<QueueTask>(database, {
    judge: (campaign, range) => crew.judge(campaign, range),
    onSaved: ({ name }, seeds) => report.saved(printable(name), seeds),
    onFailed: (reason) => console.error(printableLines(reason)),
  });
  console.error(`waiting for seeds with ${threads} threads of ${describeProgram(thisProgram())}`);
  try {
    while (!signal.aborted && worker.idleMs < idleMaxMs) {
      await sleep(WATCH_MS, undefined, { signal }).catch(() => {});
      if (worker.failure !== null) throw worker.failure;
      if (worker.idleMs > 0 && !signal.aborted) report.refused(await worker.foreign());
    }
  } finally {
    await worker.close();
    await database.close();
  }
}

interface CampaignPool {
  readonly pool: Pool;
  readonly scenario: Scenario;
  usedAt: number;
}

/** The threads of a worker. Each campaign has its own as long as it has seeds for this worker. */
class Crew {
  readonly #pools = new Map<string, CampaignPool>();
  readonly threads: number;
  /** The programs that this worker has agreed to run. */
  readonly #programs: readonly PluginSpec[];

  constructor(threads: number, programs: readonly PluginSpec[]) {
    this.threads = threads;
    this.#programs = programs;
  }

  /**
   * Runs consecutive seeds, up to one that crashes, as when memory runs out. That may be the fault of this
   * machine, so the check command runs that seed again, and the others return to the queue.
   */
  async judge(
    campaign: CampaignTask<QueueTask>,
    { from, seeds, signal, onVerdict }: SeedRange,
  ): Promise<void> {
    const { ends } = campaign.task;
    const entry = this.#pools.get(campaign.id) ?? this.#start(campaign);
    const { pool, scenario } = entry;
    let next = from;
    let isLost = false;
    const lane = async (): Promise<void> => {
      while (next < from + seeds && !signal.aborted && !isLost) {
        const seed = next++;
        const verdict = await pool.run({ scenario, seed, plan: null, ends });
        onVerdict(seed, verdict);
        if (verdict.crash === null) continue;
        isLost = true;
        console.error(
          printable(`gave back seed ${seed} of ${campaign.name}: ${verdict.crash.split("\n", 1)}`),
        );
      }
    };
    await Promise.all(Array.from({ length: this.threads }, lane));
    entry.usedAt = Date.now();
    await this.#endIdle();
  }

  #start({ id, name, task }: CampaignTask<QueueTask>): CampaignPool {
    const scenario = scenarioFromJson(task.scenario, name);
    if (!scenario.ok) throw new Error(scenario.diagnostics.map(diagnosticText).join("\n"));
    if (scenario.value.plugins !== undefined)
      throw new Error(`${name} has plugins, which workers do not run`);
    const programs = scenario.value.programs?.map(({ module, hash }) => {
      const file = basename(module);
      const own = this.#programs.find(
        (each) => each.hash === hash && basename(each.module) === file,
      );
      if (own !== undefined) return own;
      throw new Error(
        `${name} runs ${file} with SHA-256 ${hash}; give this worker that file with --program`,
      );
    });
    const pool = new Pool(task.invariants, this.threads);
    const entry = { pool, scenario: { ...scenario.value, programs }, usedAt: Date.now() };
    this.#pools.set(id, entry);
    return entry;
  }

  async #endIdle(): Promise<void> {
    for (const [id, { pool, usedAt }] of this.#pools) {
      if (Date.now() - usedAt < THREADS_IDLE_MS) continue;
      this.#pools.delete(id);
      await pool.close();
    }
  }
}

/** Tells the user which campaigns the worker helps, and which it refuses. */
class Report {
  readonly #seeds = new Map<string, number>();
  readonly #refused = new Set<string>();

  saved(name: string, seeds: number): void {
    if (!this.#seeds.has(name)) console.error(`checking seeds of ${name}`);
    this.#seeds.set(name, (this.#seeds.get(name) ?? 0) + seeds);
  }

  refused(campaigns: readonly ForeignCampaign[]): void {
    for (const campaign of campaigns) {
      if (this.#refused.has(campaign.id)) continue;
      this.#refused.add(campaign.id);
      console.error(
        printable(`refused seeds of ${campaign.name}, which need ${describeProgram(campaign)}: `) +
          `this is ${describeProgram(thisProgram())}, whose results may differ`,
      );
    }
  }

  /** Prints the totals and returns the exit code. */
  end(): number {
    for (const [name, seeds] of this.#seeds) console.log(`${name}: ${seeds} seeds checked here`);
    return this.#seeds.size === 0 && this.#refused.size > 0 ? EXIT.otherVersion : EXIT.held;
  }
}
