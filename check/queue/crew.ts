import { Pool, type Runner, type Subject, verdictOfCrash } from "../../sim/runs/index.js";
import { runSeeds } from "../search/index.js";
import { buildsOf } from "./builds.js";
import { type OwnFiles, planOf, subjectOf } from "./own-files.js";
import type { QueueTask } from "./task.js";
import type { CampaignTask, SeedRange } from "./worker.js";

/** Options of a `Crew`. */
export interface CrewOptions extends OwnFiles {
  readonly threads: number;
  /** Called for a seed that this machine could not run. */
  readonly onGivenBack: (seed: number, campaign: string, reason: string) => void;
}

/** The threads for one scenario in all its variations, which stay warm from one phase of a check to the next. */
interface Team {
  readonly pool: Pool;
  /** By their JSON. A thread is sent each only once. */
  readonly subjects: Map<string, Subject>;
  builds?: Promise<string[]>;
  chunks: number;
  usedAt: number;
}

const THREADS_IDLE_MS = 60_000;

/** The threads of a worker. */
export class Crew {
  readonly #teams = new Map<string, Team>();
  readonly #options: CrewOptions;

  constructor(options: CrewOptions) {
    this.#options = options;
  }

  /**
   * Runs consecutive seeds, up to one that crashes, as when memory runs out. That may be the fault of this
   * machine, so the check command runs that seed again, and the others return to the queue.
   */
  async judge(campaign: CampaignTask<QueueTask>, range: SeedRange): Promise<void> {
    const { name, task } = campaign;
    const key = JSON.stringify([name, Object(task.scenario).programs]);
    const team = this.#teams.getOrInsertComputed(key, () => ({
      pool: new Pool(this.#options.threads),
      subjects: new Map(),
      chunks: 0,
      usedAt: 0,
    }));
    team.chunks++;
    try {
      await this.#judgeWith(team, campaign, range);
    } finally {
      team.chunks--;
      team.usedAt = Date.now();
    }
    await this.#endIdle();
  }

  async #judgeWith(
    team: Team,
    { name, task }: CampaignTask<QueueTask>,
    { from, seeds, signal, onVerdict }: SeedRange,
  ): Promise<void> {
    const { pool, subjects } = team;
    const key = JSON.stringify([task.scenario, task.search, task.properties]);
    const subject = subjects.getOrInsertComputed(key, () => subjectOf(name, task, this.#options));
    team.builds ??= buildsOf(subject.scenario);
    const own = await team.builds;
    for (const [i, build] of (task.builds ?? []).entries()) {
      if (own[i] !== build)
        throw new Error(
          `${name} runs ${build}, but this worker has ${own[i]}; use the same Go and the same checkout`,
        );
    }
    const { ends, until = null, tracedWord } = task;
    const plan = planOf(name, task, subject);
    const saving: Runner = {
      size: pool.size,
      // Runs that have begun are finished, whatever the signal says.
      run: async ({ seed }) => {
        const verdict = await pool
          .run({ ...subject, seed, ends, plan, until, tracedWord })
          .catch((error: unknown) => verdictOfCrash(seed, String(error)));
        onVerdict(seed, verdict);
        const { crash } = verdict;
        if (crash !== null) this.#options.onGivenBack(seed, name, crash);
        return { ...verdict, failed: crash !== null };
      },
    };
    await runSeeds(saving, [subject], { from, seeds, signal });
  }

  async #endIdle(): Promise<void> {
    for (const [key, { pool, chunks, usedAt }] of this.#teams) {
      if (chunks > 0 || Date.now() - usedAt < THREADS_IDLE_MS) continue;
      this.#teams.delete(key);
      await pool.close();
    }
  }
}
