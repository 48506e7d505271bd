import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { DatabaseError, messageOf } from "../../adapters/clients/postgres/index.js";
import type { LogCreator } from "../../core/kernel/index.js";
import { type Chunk, chunkOf, type Range } from "./chunk.js";
import type { QueueDatabase } from "./database.js";
import type { EngineJob, EngineWorker } from "./packages.js";
import { announceWorker } from "./presence.js";

/** A campaign as workers see it. */
export interface CampaignTask<Task> {
  readonly id: string;
  readonly name: string;
  readonly task: Task;
}

/** Seeds for `QueueWorkerOptions.judge`. */
export interface SeedRange {
  readonly from: number;
  readonly seeds: number;
  /** Asks to stop after the runs in progress. */
  readonly signal: AbortSignal;
  /** Takes each verdict, as JSON. */
  readonly onVerdict: (seed: number, verdict: unknown) => void;
}

/** Options of `QueueWorker`. */
export interface QueueWorkerOptions<Task> {
  /** How many seeds it can judge at once, 1. It takes further chunks while its chunks have fewer. */
  readonly threads?: number;
  /** Judges consecutive seeds. Those that it leaves out return to the queue. */
  readonly judge: (campaign: CampaignTask<Task>, range: SeedRange) => Promise<void>;
  /** Called with the number of seeds that were judged here and saved. */
  readonly onSaved: (campaign: CampaignTask<Task>, seeds: number) => void;
  /** Called with the reason if a chunk cannot be judged. It comes back to the queue later. */
  readonly onFailed: (reason: string) => void;
}

/** A campaign that needs another version of Orrery. */
export interface ForeignCampaign extends LogCreator {
  readonly id: string;
  readonly name: string;
}

/**
 * A worker renews its locks twice in this time. After a crash they expire, and the next check returns its chunks to the
 * queue, both together within 10 s.
 */
const LOCK_MS = 5_000;
const STALLED_CHECK_MS = 1_500;
/** How long `close` waits for runs in progress. Kubernetes kills a container after 30 s. */
const FINISH_MS = 10_000;
/** How long a worker leaves the seeds that it has returned to others. */
const YIELD_MS = 1_000;
const ANNOUNCE_MS = 3_000;

/** Takes chunks of all campaigns of this build, and saves the verdicts. `Task` is the task of these campaigns. */
export class QueueWorker<Task> {
  readonly #database: QueueDatabase;
  readonly #options: QueueWorkerOptions<Task>;
  readonly #engine: EngineWorker;
  readonly #campaigns = new Map<string, CampaignTask<Task>>();
  readonly #closing = new AbortController();
  /** Resolves when runs in progress are given up. */
  readonly #over: Promise<null>;
  /** Resolves when the worker takes no more chunks. */
  readonly #ended: Promise<void>;
  #failure: Error | null = null;
  /** The chunks at work, with their numbers of seeds. */
  readonly #active = new Map<Promise<void>, number>();
  readonly #presence: NodeJS.Timeout;
  #idleSince = Date.now();

  private constructor(
    database: QueueDatabase,
    engine: EngineWorker,
    options: QueueWorkerOptions<Task>,
  ) {
    this.#database = database;
    this.#engine = engine;
    this.#options = options;
    this.#over = new Promise((resolve) => {
      this.#closing.signal.addEventListener("abort", () => {
        void sleep(FINISH_MS, null, { ref: false }).then(resolve);
      });
    });
    this.#ended = this.#takeChunks().catch((error: Error) => this.#fail(error));
    const id = randomUUID();
    let isAnnouncing = false;
    const announce = async (): Promise<void> => {
      if (isAnnouncing) return;
      isAnnouncing = true;
      // A lost database shows in the requests for chunks.
      await announceWorker(database, id, options.threads ?? 1).catch(() => {});
      isAnnouncing = false;
    };
    this.#presence = setInterval(announce, ANNOUNCE_MS);
    void announce();
  }

  /** Connects, and begins to take chunks. @throws DatabaseError */
  static async start<Task>(
    database: QueueDatabase,
    options: QueueWorkerOptions<Task>,
  ): Promise<QueueWorker<Task>> {
    const { Worker, createPostgresBackend } = database.packages.bullmq;
    const settings = {
      connection: database.connection,
      lockDuration: LOCK_MS,
      stalledInterval: STALLED_CHECK_MS,
      // A chunk is never given up.
      maxStalledCount: 1_000_000,
      removeOnComplete: { count: 0 },
      removeOnFail: { count: 0 },
    };
    const engine = await database.connect(() => {
      return new Worker(database.queueName, null, settings, createPostgresBackend);
    });
    await engine.startStalledCheckTimer();
    return new QueueWorker(database, engine, options);
  }

  /** Why the worker has stopped by itself, such as a right that was revoked; null if it hasn't. */
  get failure(): Error | null {
    return this.#failure;
  }

  /** How long the worker has had nothing to do; 0 while it works. */
  get idleMs(): number {
    return this.#active.size > 0 ? 0 : Date.now() - this.#idleSince;
  }

  /** Active campaigns whose results would differ here, because they belong to another version. */
  foreign(): Promise<readonly ForeignCampaign[]> {
    const { version, build } = this.#database.options.program;
    return this.#database.query<ForeignCampaign>(
      `SELECT id, name, version, build FROM orrery.campaign
       WHERE (version, build) <> ($1, $2) AND active_at > now() - interval '15 seconds' ORDER BY id`,
      version,
      build,
    );
  }

  /** Takes no more chunks, and finishes the runs in progress or returns them to the queue. */
  async close(): Promise<void> {
    this.#closing.abort();
    clearInterval(this.#presence);
    await this.#ended;
    await Promise.all(this.#active.keys());
    await this.#database.release(this.#engine);
  }

  /** The engine's own loop would repeat a failed request at once and forever. */
  async #takeChunks(): Promise<void> {
    const { signal } = this.#closing;
    const { threads = 1 } = this.#options;
    while (!signal.aborted && this.#failure === null) {
      if ([...this.#active.values()].reduce((sum, seeds) => sum + seeds, 0) >= threads) {
        await Promise.race(this.#active.keys());
        continue;
      }
      const token = randomUUID();
      // The engine also returns nothing if it cannot connect.
      const next = this.#database.persist(
        () => this.#engine.getNextJob(token),
        (job) => job !== undefined,
      );
      const job = await this.#unlessClosed(next);
      if (job === undefined) continue;
      const work: Promise<void> = this.#work(job, token)
        .catch((error: Error) => this.#fail(error))
        .finally(() => this.#active.delete(work));
      this.#active.set(work, chunkOf(job.data)?.seeds ?? 1);
    }
  }

  #fail(error: Error): void {
    this.#failure ??= error;
  }

  /** Ends a wait when the worker closes. */
  #unlessClosed<T>(wait: Promise<T>): Promise<T | undefined> {
    const { signal } = this.#closing;
    return new Promise((resolve, reject) => {
      const end = (): void => resolve(undefined);
      signal.addEventListener("abort", end);
      wait.then(resolve, reject).finally(() => signal.removeEventListener("abort", end));
    });
  }

  async #work(job: EngineJob, token: string): Promise<void> {
    // If one of these requests fails, the lock expires and the chunk returns to the queue.
    const attempt = (request: () => Promise<unknown>) =>
      this.#database.once(request).catch(() => {});
    const renewal = setInterval(() => attempt(() => job.extendLock(token, LOCK_MS)), LOCK_MS / 2);
    try {
      const chunk = chunkOf(job.data);
      if (chunk === null || (await this.#judge(chunk))) {
        await attempt(() => job.moveToCompleted(null, token, false));
      } else {
        await attempt(() => job.moveToWait(token));
        await sleep(YIELD_MS, undefined, { signal: this.#closing.signal }).catch(() => {});
      }
    } catch (error) {
      if (error instanceof DatabaseError) throw error;
      this.#options.onFailed(messageOf(error));
      await attempt(() => job.moveToFailed(new Error(messageOf(error)), token));
    } finally {
      clearInterval(renewal);
      this.#idleSince = Date.now();
    }
  }

  /** Judges a chunk. Returns whether nothing is left of it. */
  async #judge(chunk: Chunk): Promise<boolean> {
    const campaign = await this.#campaignOf(chunk);
    if (campaign === null) return true;
    const { signal } = this.#closing;
    const ranges = await this.#unjudged(chunk);
    const judged: Judged[] = [];
    // The first verdict has to wait for the threads to start, which says nothing about the seeds.
    let last: number | null = null;
    const onVerdict = (seed: number, verdict: unknown): void => {
      const now = performance.now();
      judged.push({ seed, tookMs: now - (last ?? now), verdict: JSON.stringify(verdict) });
      last = now;
    };
    for (const range of ranges) {
      if (signal.aborted) break;
      const before = judged.length;
      const done = this.#options.judge(campaign, { ...range, signal, onVerdict });
      await Promise.race([done, this.#over]);
      if (judged.length < before + range.seeds) break;
    }
    await this.#save(chunk, judged);
    this.#options.onSaved(campaign, judged.length);
    return judged.length === ranges.reduce((sum, { seeds }) => sum + seeds, 0);
  }

  /** Saves verdicts, unless the campaign has ended. After a lost connection, another worker may have saved some too. */
  async #save({ campaign }: Chunk, judged: readonly Judged[]): Promise<void> {
    await this.#database.query(
      `INSERT INTO orrery.verdict (campaign, seed, took_ms, verdict)
       SELECT campaign.id, judged.* FROM unnest($2::bigint[], $3::real[], $4::json[]) AS judged,
         (SELECT id FROM orrery.campaign WHERE id = $1 FOR KEY SHARE) AS campaign
       ON CONFLICT DO NOTHING`,
      campaign,
      judged.map(({ seed }) => seed),
      judged.map(({ tookMs }) => tookMs),
      judged.map(({ verdict }) => verdict),
    );
  }

  /** The campaign of a chunk; null if the chunk is void. */
  async #campaignOf({ campaign: id, turn, seeds }: Chunk): Promise<CampaignTask<Task> | null> {
    const known = this.#campaigns.get(id);
    const [row] = await this.#database.query<{ name: string; task: Task }>(
      `SELECT name, CASE WHEN $3 THEN task END AS task
       FROM orrery.campaign WHERE id = $1 AND turn = $2`,
      id,
      turn,
      known === undefined,
    );
    if (row === undefined) {
      this.#campaigns.delete(id);
      return null;
    }
    const campaign = known ?? { id, ...row };
    // A single run never comes again.
    if (seeds > 1) this.#campaigns.set(id, campaign);
    return campaign;
  }

  /** The seeds of a chunk that have no verdict yet. A chunk that was returned may have some. */
  async #unjudged({ campaign, from, seeds }: Chunk): Promise<readonly Range[]> {
    const rows = await this.#database.query<{ from: string; seeds: string }>(
      `SELECT min(seed) AS "from", count(*) AS seeds
       FROM (SELECT seed, seed - row_number() OVER (ORDER BY seed) AS range
             FROM generate_series($2::bigint, $3::bigint) AS seed
             WHERE NOT EXISTS (SELECT FROM orrery.verdict AS known
                               WHERE known.campaign = $1 AND known.seed = seed.seed)) AS unjudged
       GROUP BY range ORDER BY 1`,
      campaign,
      from,
      from + seeds - 1,
    );
    return rows.map((row) => ({ from: Number(row.from), seeds: Number(row.seeds) }));
  }
}

interface Judged {
  readonly seed: number;
  /** Time since the verdict before it; 0 for the first. */
  readonly tookMs: number;
  /** JSON. */
  readonly verdict: string;
}
