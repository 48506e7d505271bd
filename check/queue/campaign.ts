import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { DatabaseError } from "../../adapters/clients/postgres/index.js";
import { type Chunk, chunkSize, chunksAhead, type Range } from "./chunk.js";
import type { QueueDatabase } from "./database.js";
import type { EngineQueue } from "./packages.js";

/** What a campaign hands out. Campaigns that are equal, and have the same build of Orrery, are one. */
export interface CampaignSpec {
  /** Shown to users. */
  readonly name: string;
  /** JSON that workers need for every seed. */
  readonly task: unknown;
  readonly from: number;
  readonly seeds: number;
}

const POLL_MS = 100;
const REVIEW_MS = 5_000;
const READ_MAX = 1_000;

/**
 * The side of a campaign that hands out seeds and collects verdicts. Verdicts stay in the database until the campaign
 * is finished, so that it can be interrupted at any time and started again. `Verdict` is what its workers return.
 */
export class QueueCampaign<Verdict> {
  readonly #database: QueueDatabase;
  readonly #queue: EngineQueue;
  readonly #id: string;
  readonly #turn: number;
  readonly #spec: CampaignSpec;
  /** The first seed that is neither judged nor handed out. */
  #next: number;
  /** Seeds behind `#next` that were judged before this start, ascending. */
  readonly #before: Range[];
  /** Chunks that are handed out and not judged. */
  readonly #pending = new Map<number, Chunk>();
  /** Judged seeds that are not read yet, by the first one. */
  readonly #judged: Map<number, Range>;
  #isHandedOut = false;
  #seedMs: number | null = null;
  #reviewed = Date.now();

  private constructor(
    database: QueueDatabase,
    { id, turn, spec, queue }: { id: string; turn: number; spec: CampaignSpec; queue: EngineQueue },
    before: readonly Range[],
  ) {
    this.#database = database;
    this.#queue = queue;
    this.#id = id;
    this.#turn = turn;
    this.#spec = spec;
    this.#next = spec.from;
    this.#before = [...before];
    this.#judged = new Map(before.map((range) => [range.from, range]));
  }

  /** Starts or continues a campaign. If another process runs it, that one ends with an error. */
  static async start<Verdict>(
    database: QueueDatabase,
    spec: CampaignSpec,
  ): Promise<QueueCampaign<Verdict>> {
    const { version, build } = database.options.program;
    const identity = JSON.stringify([version, build, spec]);
    const id = createHash("sha256").update(identity).digest("hex").slice(0, 16);
    await database.query(
      "DELETE FROM orrery.campaign WHERE active_at < now() - interval '30 days'",
    );
    const [row] = await database.query<{ turn: number }>(
      `INSERT INTO orrery.campaign (id, name, version, build, task) VALUES ($1, $2, $3, $4, $5)
       ON CONFLICT (id) DO UPDATE SET turn = campaign.turn + 1, active_at = now() RETURNING turn`,
      id,
      spec.name,
      version,
      build,
      JSON.stringify(spec.task),
    );
    const before = await database.query<{ from: string; seeds: string }>(
      `SELECT min(seed) AS "from", count(*) AS seeds
       FROM (SELECT seed, seed - row_number() OVER (ORDER BY seed) AS range
             FROM orrery.verdict WHERE campaign = $1) AS judged
       GROUP BY range ORDER BY 1`,
      id,
    );
    const ranges = before.map(({ from, seeds }) => ({ from: Number(from), seeds: Number(seeds) }));
    const queue = await database.queue();
    return new QueueCampaign(database, { id, turn: row?.turn ?? 1, spec, queue }, ranges);
  }

  /** Number of seeds that were judged before this start. */
  get resumed(): number {
    return [...this.#judged.values()].reduce((sum, { seeds }) => sum + seeds, 0);
  }

  /** Hands out the seeds and yields their verdicts in the order of the seeds, until the signal aborts. */
  async *verdicts(signal: AbortSignal): AsyncGenerator<Verdict, void, undefined> {
    try {
      yield* this.#verdicts(signal);
    } catch (error) {
      // Interrupted while the database is lost.
      if (!(signal.aborted && error instanceof DatabaseError)) throw error;
    }
  }

  async *#verdicts(signal: AbortSignal): AsyncGenerator<Verdict, void, undefined> {
    const end = this.#spec.from + this.#spec.seeds;
    let at = this.#spec.from;
    while (at < end && !signal.aborted) {
      const range = this.#judged.get(at);
      if (range === undefined) {
        await this.#handOut();
        await this.#collect();
        if (!this.#judged.has(at)) await sleep(POLL_MS, undefined, { signal }).catch(() => {});
        await this.#review(at);
        continue;
      }
      this.#judged.delete(at);
      const stop = at + range.seeds;
      while (at < stop && !signal.aborted) {
        const verdicts = await this.#read(at, Math.min(stop, at + READ_MAX));
        yield* verdicts;
        at += verdicts.length;
      }
    }
  }

  /**
   * Ends this start of the campaign. Workers drop the chunks that are left.
   *
   * @param isFinished - whether to delete the verdicts, which would otherwise be used by the next start
   */
  async close(isFinished: boolean): Promise<void> {
    await this.#database.query(
      isFinished
        ? "DELETE FROM orrery.campaign WHERE id = $1 AND turn = $2"
        : "UPDATE orrery.campaign SET turn = turn + 1 WHERE id = $1 AND turn = $2",
      this.#id,
      this.#turn,
    );
  }

  /** Removes the only chunk from the queue, unless a worker has it or has judged it. Returns whether it is out of the queue. */
  async takeBack(): Promise<boolean> {
    const [chunk] = this.#pending.values();
    if (chunk === undefined || !this.#isHandedOut) return false;
    const job = await this.#database.once(() => this.#queue.getJob(jobId(chunk)));
    // The engine refuses to remove a job that a worker has locked.
    if (job !== undefined)
      return this.#database
        .once(() => job.remove())
        .then(
          () => true,
          () => false,
        );
    // A worker that lacks a file gives the chunk up, and saves no verdict.
    await this.#collect();
    return this.#pending.size > 0;
  }

  /** Number of machines that take chunks of this build. */
  workers(): Promise<number> {
    return this.#database.persist(() => this.#queue.getWorkersCount());
  }

  /** Number of chunks that workers of this build have at present, of any campaign. */
  activeChunks(): Promise<number> {
    return this.#database.persist(() => this.#queue.getActiveCount());
  }

  /** Adds chunks to the queue as long as workers need them. */
  async #handOut(): Promise<void> {
    if (this.#nextGap() === null) return;
    const active = await this.activeChunks();
    const added: Chunk[] = [];
    while (this.#pending.size < chunksAhead(active)) {
      const gap = this.#nextGap();
      if (gap === null) break;
      const seeds = Math.min(chunkSize(this.#seedMs, this.#left(), active), gap.seeds);
      const chunk = { campaign: this.#id, turn: this.#turn, from: gap.from, seeds };
      this.#pending.set(chunk.from, chunk);
      this.#next += seeds;
      added.push(chunk);
    }
    await this.#add(added);
    this.#isHandedOut = true;
  }

  /** The next seeds that nobody has judged; null if all are handed out. */
  #nextGap(): Range | null {
    const end = this.#spec.from + this.#spec.seeds;
    while (this.#before[0]?.from === this.#next) {
      this.#next += this.#before.shift()?.seeds ?? 0;
    }
    const seeds = (this.#before[0]?.from ?? end) - this.#next;
    return seeds === 0 ? null : { from: this.#next, seeds };
  }

  #left(): number {
    return this.#spec.from + this.#spec.seeds - this.#next;
  }

  async #add(chunks: readonly Chunk[]): Promise<void> {
    if (chunks.length === 0) return;
    const { name } = this.#spec;
    const jobs = chunks.map((data) => ({ name, data, opts: { jobId: jobId(data) } }));
    // A job whose id exists is not added again.
    await this.#database.persist(() => this.#queue.addBulk(jobs));
  }

  /** Finds the chunks that have been judged. */
  async #collect(): Promise<void> {
    const pending = [...this.#pending.values()];
    const complete = await this.#database.query<{ from: string }>(
      `SELECT "from" FROM unnest($2::bigint[], $3::bigint[]) AS chunk ("from", seeds)
       WHERE seeds = (SELECT count(*) FROM orrery.verdict
                      WHERE campaign = $1 AND seed >= "from" AND seed < "from" + seeds)`,
      this.#id,
      pending.map(({ from }) => from),
      pending.map(({ seeds }) => seeds),
    );
    for (const row of complete) {
      const from = Number(row.from);
      const chunk = this.#pending.get(from);
      this.#pending.delete(from);
      if (chunk !== undefined) this.#judged.set(from, chunk);
    }
  }

  async #read(from: number, to: number): Promise<readonly Verdict[]> {
    const rows = await this.#database.query<{ took_ms: number; verdict: Verdict }>(
      `SELECT took_ms, verdict FROM orrery.verdict
       WHERE campaign = $1 AND seed >= $2 AND seed < $3 ORDER BY seed`,
      this.#id,
      from,
      to,
    );
    if (rows.length < to - from) throw continuedElsewhere();
    const tookMs = rows.reduce((sum, row) => sum + row.took_ms, 0);
    // A chunk of one seed has no time.
    if (tookMs > 0) this.#seedMs = tookMs / rows.length;
    return rows.map(({ verdict }) => verdict);
  }

  /**
   * Shows that the campaign is active, and adds the chunk at `from` again if the engine has lost it, which happens when
   * somebody deletes jobs.
   */
  async #review(from: number): Promise<void> {
    if (Date.now() - this.#reviewed < REVIEW_MS) return;
    this.#reviewed = Date.now();
    const mine = await this.#database.query(
      "UPDATE orrery.campaign SET active_at = now() WHERE id = $1 AND turn = $2 RETURNING id",
      this.#id,
      this.#turn,
    );
    if (mine.length === 0) throw continuedElsewhere();
    const chunk = this.#pending.get(from);
    if (chunk === undefined) return;
    const job = await this.#database.persist(() => this.#queue.getJob(jobId(chunk)));
    if (job === undefined) await this.#add([chunk]);
  }
}

function jobId({ campaign, turn, from }: Chunk): string {
  return `${campaign}-${turn}-${from}`;
}

function continuedElsewhere(): DatabaseError {
  return new DatabaseError(
    "that another process has continued this campaign",
    "to be the only one that runs it",
    "Wait for its result, or choose other seeds.",
  );
}
