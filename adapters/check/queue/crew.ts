import { basename } from "node:path";
import { programNames } from "../../../core/host/index.js";
import { formatDiagnostic } from "../../../core/kernel/index.js";
import {
  joinProperties,
  Pool,
  type PropertyModule,
  type Runner,
  runSeeds,
  type Subject,
  verdictOfCrash,
} from "../../../sim/campaign/index.js";
import { loadDotenvs, type PluginSpec, scenarioFromJson } from "../../../sim/scenario/index.js";
import { buildsOf } from "./builds.js";
import { hasContainers, type QueueTask } from "./runner.js";
import type { CampaignTask, SeedRange } from "./worker.js";

/** Options of a `Crew`. A campaign names its code by a hash, and the worker must have agreed to run that file. */
export interface CrewOptions {
  readonly threads: number;
  readonly programs: readonly PluginSpec[];
  readonly properties: readonly PropertyModule[];
  /** Called for a seed that this machine could not run. */
  readonly onGivenBack: (seed: number, campaign: string, reason: string) => void;
}

interface CampaignPool {
  readonly pool: Pool;
  readonly subject: Subject;
  builds?: Promise<string[]>;
  usedAt: number;
}

const THREADS_IDLE_MS = 60_000;

/** The threads of a worker. Each campaign has its own as long as it has seeds for this worker. */
export class Crew {
  readonly #pools = new Map<string, CampaignPool>();
  readonly #options: CrewOptions;

  constructor(options: CrewOptions) {
    this.#options = options;
  }

  /**
   * Runs consecutive seeds, up to one that crashes, as when memory runs out. That may be the fault of this
   * machine, so the check command runs that seed again, and the others return to the queue.
   */
  async judge(
    campaign: CampaignTask<QueueTask>,
    { from, seeds, signal, onVerdict }: SeedRange,
  ): Promise<void> {
    const entry = this.#pools.get(campaign.id) ?? this.#start(campaign);
    const { pool, subject } = entry;
    entry.builds ??= buildsOf(subject.scenario);
    const own = await entry.builds;
    for (const [i, build] of (campaign.task.builds ?? []).entries()) {
      if (own[i] !== build)
        throw new Error(
          `${campaign.name} runs ${build}, but this worker has ${own[i]}; use the same Go and the same checkout`,
        );
    }
    const saving: Runner = {
      size: pool.size,
      // Runs that have begun are finished, whatever the signal says.
      run: async (task) => {
        const { seed } = task;
        const verdict = await pool
          .run({ ...task, ends: campaign.task.ends })
          .catch((error: unknown) => verdictOfCrash(seed, String(error)));
        onVerdict(seed, verdict);
        const { crash } = verdict;
        if (crash !== null) this.#options.onGivenBack(seed, campaign.name, crash);
        return { ...verdict, failed: crash !== null };
      },
    };
    await runSeeds(saving, [subject], { from, seeds, signal });
    entry.usedAt = Date.now();
    await this.#endIdle();
  }

  #start({ id, name, task }: CampaignTask<QueueTask>): CampaignPool {
    const { threads, programs: ownPrograms, properties: ownProperties } = this.#options;
    const read = scenarioFromJson(task.scenario, name);
    if (!read.ok) throw new Error(read.diagnostics.map(formatDiagnostic).join("\n"));
    if (read.value.plugins !== undefined) {
      throw new Error(`${name} has plugins, which workers do not run`);
    }
    // Its mounts would name files of this machine that nobody has given to the worker.
    if (hasContainers(read.value))
      throw new Error(`${name} has containers, which workers do not run`);
    const missing = ({ module, hash }: PluginSpec, option: string): never => {
      throw new Error(
        `${name} runs ${basename(module)} with SHA-256 ${hash}; give this worker that file with ${option}`,
      );
    };
    const names = namesOf(read.value.programs);
    const programs = read.value.programs?.map((spec, i) => {
      const isIt = (own: PluginSpec) =>
        isSame(own, spec) && `/${own.module}`.endsWith(`/${names[i]}`);
      // The check has chosen the engine. Only the path is this machine's.
      return { ...spec, module: (ownPrograms.find(isIt) ?? missing(spec, "--program")).module };
    });
    // Units name their programs, so other names would run other files.
    if (namesOf(programs).join() !== names.join()) {
      throw new Error(
        `${name} runs ${names.join(" and ")}; give this worker the files by these paths`,
      );
    }
    let { workload } = read.value;
    if (workload?.client !== undefined) {
      const wanted = workload.client;
      const { module } =
        ownPrograms.find((own) => isSame(own, wanted)) ?? missing(wanted, "--program");
      workload = { ...workload, client: { ...wanted, module } };
    }
    const dotenvs = loadDotenvs(read.value);
    if (!dotenvs.ok) throw new Error(dotenvs.diagnostics.map(formatDiagnostic).join("\n"));
    const modules = task.properties?.map(
      (wanted) =>
        ownProperties.find(({ module }) => isSame(module, wanted)) ??
        missing(wanted, "--properties"),
    );
    const properties = modules && joinProperties(modules);
    const subject = {
      scenario: { ...read.value, programs, ...(workload && { workload }) },
      invariants: task.invariants,
      properties,
    };
    const entry = { pool: new Pool(threads), subject, usedAt: Date.now() };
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

function isSame(own: PluginSpec, { module, hash }: PluginSpec): boolean {
  return own.hash === hash && basename(own.module) === basename(module);
}

function namesOf(programs: readonly PluginSpec[] = []): string[] {
  return programNames(programs.map(({ module }) => module));
}
