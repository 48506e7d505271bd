import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Command, Option } from "commander";
import { DatabaseError } from "../../../adapters/clients/postgres/index.js";
import { describeProgram, thisProgram } from "../../../adapters/files/orlog/index.js";
import { printableLines } from "../../../adapters/terminal/index.js";
import { commandsOf } from "../../../check/procfile/index.js";
import { readStart } from "../../../check/project/index.js";
import {
  Crew,
  type ForeignCampaign,
  type QueueDatabase,
  type QueueTask,
  QueueWorker,
} from "../../../check/queue/index.js";
import { printable } from "../../../core/view/index.js";
import { namedProperty } from "../../../sim/runs/index.js";
import { isGoProgram, pluginSpecOf, readProgram } from "../../../sim/scenario/index.js";
import { programFilesOf } from "../../../sim/simulation/index.js";
import { guarded, readDurationFlag, refuse } from "../../flags/live.js";
import { collect, wholeNumber } from "../../flags/option-table.js";
import { loadProperties } from "../../flags/properties.js";
import { flagError, openQueue } from "../../flags/queue.js";
import { type Ending, EXIT } from "../../terminal/exit.js";
import { accept } from "../../terminal/refuse.js";

/** Environment variable with the URL of the queue, which keeps its password out of the list of processes. */
const QUEUE_VARIABLE = "ORRERY_QUEUE";

interface WorkerFlags {
  readonly workers: number;
  readonly untilIdle?: string;
  readonly options?: readonly string[];
  readonly procfile?: readonly string[];
  readonly program?: readonly string[];
  readonly properties?: readonly string[];
}

/** `orrery worker URL`: judges seeds for `orrery check --queue URL`. */
export function workerCommand(): Command {
  return new Command("worker")
    .description("execute runs for all `orrery check --queue` commands that use the same queue")
    .argument("[url]", `URL of the queue's PostgreSQL database (default: $${QUEUE_VARIABLE})`)
    .addOption(
      new Option("-w, --workers <n>", "number of threads")
        .argParser(wholeNumber(1, 256))
        .default(availableParallelism(), "one per CPU"),
    )
    .option("--until-idle <time>", "exit after this time without work (default: at ^C or SIGTERM)")
    .option(
      "--options <file>",
      "the options file of a check, with its programs, images and properties (repeatable)",
      (file: string, before: readonly string[] = []) => [...before, file],
    )
    .option(
      "--program <file>",
      "a program that scenarios may run; no code comes from the queue (repeatable)",
      collect,
    )
    .option(
      "--procfile <file>",
      "the same for the programs of a Procfile; start the worker where the check starts (repeatable)",
      collect,
    )
    .option(
      "--properties <file>",
      "a module or name of properties that checks may use (repeatable)",
      // The comma in a name such as exclusive:enter,leave separates no files.
      (value: string, before: readonly string[] = []) =>
        namedProperty(value) === null ? collect(value, before) : [...before, value],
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
  orrery worker postgres://orrery:secret@db.example.com/orrery --options orrery.yaml
  ${QUEUE_VARIABLE}=postgres://orrery:secret@db.example.com/orrery orrery worker --until-idle 5m`,
    )
    .action(async (url: string | undefined, flags: WorkerFlags) => {
      await guarded(() => work(url, flags));
      // Its threads are still there, some perhaps with runs that were given up.
      process.exit();
    });
}

const WATCH_MS = 1_000;

async function work(
  url = process.env[QUEUE_VARIABLE] ?? "",
  {
    workers: threads,
    untilIdle,
    options: optionsFiles = [],
    procfile = [],
    program = [],
    properties: modules = [],
  }: WorkerFlags,
): Promise<Ending> {
  if (url === "") {
    const advice = `Add it, or set ${QUEUE_VARIABLE}`;
    refuse("E_FLAG", "worker", "no URL", "the URL of a queue", advice);
  }
  const idleMaxMs =
    untilIdle === undefined ? Infinity : readDurationFlag("--until-idle", untilIdle) / 1_000;
  const lines = procfile.flatMap((path) => accept(readStart(path, { program: program[0] })));
  const opened = [];
  for (const file of optionsFiles)
    opened.push(await (await import("./options-file.js")).openOptionsFile(file));
  const scenarios = opened.flatMap(({ subjects }) => subjects.map(({ scenario }) => scenario));
  const named = [...program, ...lines.flatMap(commandsOf).map(({ file }) => file)].map((path) =>
    pluginSpecOf(isGoProgram(path) ? resolve(path) : path, accept(readProgram(path))),
  );
  const programs = [...named, ...scenarios.flatMap(programFilesOf)];
  const properties = await Promise.all([
    ...modules.map((path) => loadProperties(path, modules.length > 1)),
    ...opened.flatMap((each) => each.properties.map((path) => loadProperties(path, true))),
  ]);
  const onGivenBack = (seed: number, name: string, reason: string) =>
    console.error(printable(`gave back seed ${seed} of ${name}: ${reason.split("\n", 1)}`));
  const crew = new Crew({ threads, programs, properties, scenarios, onGivenBack });
  const stop = new AbortController();
  const { signal } = stop;
  for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => stop.abort());
  const report = new Report();
  try {
    await serve(await openQueue(url, signal), {
      crew,
      threads,
      idleMaxMs,
      report,
    });
  } catch (error) {
    // Whatever could not be saved returns to the queue when its lock expires.
    if (!(signal.aborted && error instanceof DatabaseError)) throw flagError("worker", error);
  }
  return report.end();
}

/** Judges seeds until the database's signal aborts, or the worker has been idle for too long. @throws DatabaseError */
async function serve(
  database: QueueDatabase,
  {
    crew,
    threads,
    idleMaxMs,
    report,
  }: { crew: Crew; threads: number; idleMaxMs: number; report: Report },
): Promise<void> {
  const { signal } = database.options;
  const worker = await QueueWorker.start<QueueTask>(database, {
    threads,
    judge: (campaign, range) => crew.judge(campaign, range),
    onSaved: ({ name }, seeds) => report.saved(printable(name), seeds),
    onFailed: (reason) => report.failed(reason),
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

/** Tells the user which campaigns the worker helps, and which it refuses. */
class Report {
  readonly #seeds = new Map<string, number>();
  readonly #reasons = new Set<string>();
  readonly #refused = new Set<string>();

  saved(name: string, seeds: number): void {
    if (!this.#seeds.has(name)) console.error(`checking seeds of ${name}`);
    this.#seeds.set(name, (this.#seeds.get(name) ?? 0) + seeds);
  }

  /** A check offers its runs again and again. */
  failed(reason: string): void {
    if (!this.#reasons.has(reason)) console.error(printableLines(reason));
    this.#reasons.add(reason);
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

  /** Prints the totals. */
  end(): Ending {
    for (const [name, seeds] of this.#seeds) console.log(`${name}: ${seeds} seeds checked here`);
    return this.#seeds.size === 0 && this.#refused.size > 0 ? "unknown" : EXIT.done;
  }
}
