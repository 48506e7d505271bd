import { randomUUID } from "node:crypto";
import type { Runner, RunTask, RunVerdict } from "../../sim/runs/index.js";
import { QueueCampaign } from "./campaign.js";
import { confirmFailure } from "./confirm.js";
import type { QueueDatabase } from "./database.js";
import { workerThreads } from "./presence.js";
import { queueTaskOf } from "./task.js";

const LOOK_MS = 500;

/** A run that waits in the queue, or that a worker has. */
interface Offer {
  /** Null until it is in the queue. */
  campaign: QueueCampaign<RunVerdict> | null;
  /** Ends the wait for a worker, and executes it here. */
  readonly runHere: () => void;
}

/**
 * Executes the runs beside the seeds, such as drills, the sweep and shrinking. The threads of this machine come first, because they are
 * warm. Further runs go to the queue, each as a campaign of one seed. A thread that becomes free takes back the oldest one that no
 * worker has. So a check never waits for workers that are gone, are busy, or lack its files.
 */
export class OverflowRunner implements Runner {
  readonly isShared = true;
  readonly #offers = new Set<Offer>();
  readonly #timer = setInterval(() => void this.#look(), LOOK_MS).unref();
  #busy = 0;
  #remoteThreads = 0;
  #isTakingBack = false;

  constructor(
    private readonly database: QueueDatabase,
    private readonly local: Runner,
    private readonly onNotice: (notice: string) => void,
  ) {
    void this.#look();
  }

  get size(): number {
    return this.local.size + this.#remoteThreads;
  }

  run(task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    const hasRoom = this.#busy < this.local.size && this.#offers.size === 0;
    // These find out whether the programs run and repeat on this machine, or bring the evidence for its report.
    const mustStay =
      task.triesPrograms ||
      task.hashesFailure ||
      task.wantsRecords ||
      task.scenario.workload?.purpose?.kind === "first-run";
    return hasRoom || mustStay || this.#remoteThreads === 0
      ? this.#runHere(task, signal)
      : this.#offer(task, signal);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  async #runHere(task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    this.#busy++;
    try {
      return await this.local.run(task, signal);
    } finally {
      this.#busy--;
      void this.#takeBack();
    }
  }

  async #offer(task: RunTask, signal?: AbortSignal): Promise<RunVerdict> {
    const stop = new AbortController();
    const abort = (): void => stop.abort();
    let here: Promise<RunVerdict> | undefined;
    const offer: Offer = {
      campaign: null,
      runHere: () => {
        here = this.#runHere(task, signal);
        here.catch(() => {});
        abort();
      },
    };
    signal?.throwIfAborted();
    signal?.addEventListener("abort", abort);
    this.#offers.add(offer);
    let remote: RunVerdict | undefined;
    try {
      // Two checks may ask for the same run, and neither may end the other's campaign.
      const own = { ...(await queueTaskOf(task)), offer: randomUUID() };
      const spec = { name: task.scenario.name, task: own, from: task.seed, seeds: 1 };
      offer.campaign = await QueueCampaign.start(this.database, spec);
      for await (const verdict of offer.campaign.verdicts(stop.signal)) remote = verdict;
    } finally {
      this.#offers.delete(offer);
      signal?.removeEventListener("abort", abort);
      await offer.campaign?.close(true).catch(() => {});
    }
    if (here !== undefined) return here;
    if (remote === undefined) throw signal?.reason;
    if (remote.crash !== null) return this.#runHere(task, signal);
    if (!remote.failed) return remote;
    const own = await confirmFailure({ run: this.#runHere.bind(this) }, task, remote, signal);
    for (const line of own.failed ? [] : (own.doubts?.untested ?? [])) this.onNotice(line);
    return own;
  }

  /** An error of the database shows in the runs that wait for it. */
  async #look(): Promise<void> {
    this.#remoteThreads = await workerThreads(this.database).catch(() => 0);
    await this.#takeBack();
  }

  async #takeBack(): Promise<void> {
    if (this.#isTakingBack) return;
    this.#isTakingBack = true;
    for (const offer of this.#offers) {
      if (this.#busy >= this.local.size) break;
      const isBack = await offer.campaign?.takeBack().catch(() => false);
      if (isBack && this.#offers.delete(offer)) offer.runHere();
    }
    this.#isTakingBack = false;
  }
}
