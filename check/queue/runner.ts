import { setTimeout as sleep } from "node:timers/promises";
import { describeProgram } from "../../adapters/files/orlog/index.js";
import type { Runner, RunTask, RunVerdict } from "../../sim/runs/index.js";
import type { Scenario } from "../../sim/scenario/index.js";
import { type CampaignSpec, QueueCampaign } from "./campaign.js";
import { confirmFailure } from "./confirm.js";
import type { QueueDatabase } from "./database.js";
import { hasContainers } from "./own-files.js";
import { queueTaskOf } from "./task.js";

/** Options of a `QueueRunner`. */
export interface QueueRunnerOptions extends Pick<CampaignSpec, "from" | "seeds"> {
  /** Executes the runs that stay on this machine. */
  readonly local: Runner;
  readonly signal: AbortSignal;
  /** Called with what the user should know, such as that there are no workers. */
  readonly onNotice: (notice: string) => void;
}

/** After so long without a worker, the user is told to start one. */
const HINT_MS = 3_000;
/** The queue may have no worker that can run containers. A check waits so long for one. */
const UNATTENDED_SECONDS_MAX = 20;

/**
 * Lets the workers of a queue run the seeds of one subject. The first task starts a campaign with all seeds. Tasks must
 * come in the order of their seeds, and only wait for their verdicts. A check that begins again with another scenario, as after it
 * has moved a program to another engine, gets a new campaign.
 */
export class QueueRunner implements Runner {
  readonly size = 1;
  readonly #database: QueueDatabase;
  readonly #options: QueueRunnerOptions;
  #campaign: QueueCampaign<RunVerdict> | null = null;
  #verdicts: AsyncIterator<RunVerdict, void> | null = null;
  #scenario: Scenario | null = null;
  #runsHere = false;
  #hasRepeatedFailure = false;
  #hint: NodeJS.Timeout | undefined;

  constructor(database: QueueDatabase, options: QueueRunnerOptions) {
    this.#database = database;
    this.#options = options;
  }

  /** @throws DatabaseError */
  async run(task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    const { local, onNotice } = this.#options;
    // A program that does not run should be noticed before any worker gets it.
    if (task.triesPrograms === true) return local.run(task, signal);
    if (task.scenario !== this.#scenario) {
      clearTimeout(this.#hint);
      await this.#campaign?.close(true);
      this.#campaign = null;
      this.#scenario = task.scenario;
      this.#verdicts = null;
      this.#runsHere = false;
    }
    if (this.#runsHere) return local.run(task, signal);
    this.#verdicts ??= await this.#start(task);
    for (;;) {
      const coming = this.#verdicts.next();
      if (hasContainers(task.scenario) && (await this.#isUnattended(coming))) {
        onNotice(
          "no worker runs these containers; running the seeds here. Give the workers --options FILE",
        );
        this.#runsHere = true;
        await this.#campaign?.close(true);
        return local.run(task, signal);
      }
      const next = await coming;
      if (next.done === true) throw signal?.reason ?? new RangeError(`no seed ${task.seed}`);
      const { seed, crash } = next.value;
      if (seed < task.seed) continue;
      if (crash === null) return this.#confirmed(next.value, task, signal);
      // The worker may have less memory than this machine.
      onNotice(`a worker gave back seed ${seed} (${crash.split("\n", 1)}); running it here`);
      return local.run(task, signal);
    }
  }

  /** Ends the campaign and closes the database. The verdicts of an interrupted campaign stay for its next start. */
  async close(): Promise<void> {
    const { signal, onNotice } = this.#options;
    clearTimeout(this.#hint);
    // The result is known, whatever happens to the database now.
    await this.#campaign?.close(!signal.aborted).catch((error: Error) => onNotice(error.message));
    if (signal.aborted) onNotice("run the same command again to continue");
    await this.#database.close();
  }

  /** Waits until a verdict comes, or until no worker has been at work for too long. */
  async #isUnattended(coming: Promise<unknown>): Promise<boolean> {
    const settled = coming.then(
      () => true,
      () => true,
    );
    for (let seconds = 0; seconds < UNATTENDED_SECONDS_MAX;) {
      if (await Promise.race([settled, sleep(1_000, false)])) return false;
      seconds =
        (await this.#campaign?.activeChunks()) === 0 ? seconds + 1 : Math.max(0, seconds - 1);
    }
    return true;
  }

  /** Without programs the build decides everything, so one repeated failure is enough. */
  async #confirmed(remote: RunVerdict, task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    const hasPrograms = task.scenario.programs !== undefined;
    if (!remote.failed || (this.#hasRepeatedFailure && !hasPrograms)) return remote;
    const own = await confirmFailure(this.#options.local, task, remote, signal);
    this.#hasRepeatedFailure ||= own.failed;
    return own;
  }

  async #start(first: RunTask): Promise<AsyncIterator<RunVerdict, void>> {
    const { from, seeds, signal, onNotice } = this.#options;
    const { scenario } = first;
    const task = await queueTaskOf(first);
    const spec = { name: scenario.name, task, from, seeds };
    const campaign = await QueueCampaign.start<RunVerdict>(this.#database, spec);
    this.#campaign = campaign;
    if (campaign.resumed > 0) {
      onNotice(`continuing: ${campaign.resumed} of ${seeds} seeds are checked already`);
    }
    this.#hint = setTimeout(async () => {
      if ((await campaign.workers().catch(() => null)) !== 0) return;
      const program = describeProgram(this.#database.options.program);
      onNotice(`waiting for workers of ${program}: start them with \`orrery worker URL\``);
    }, HINT_MS);
    return campaign.verdicts(signal);
  }
}
