/**
 * The parts of the packages `pg` and `bullmq` that the queue uses. Their own types need packages that Orrery
 * doesn't have.
 */
import type { Socket } from "node:net";

/** One connection of `pg`. */
export interface PgClient {
  query(text: string): Promise<unknown>;
  on(event: "error", listener: (error: Error) => void): unknown;
}

/** A pool of connections of `pg`. */
export interface PgPool {
  /** `Row` has the columns that the statement selects. */
  query<Row>(text: string, values?: readonly unknown[]): Promise<{ readonly rows: readonly Row[] }>;
  end(): Promise<void>;
  on(event: "error", listener: (error: Error) => void): unknown;
}

/** A job of `bullmq`. */
export interface EngineJob {
  readonly data: unknown;
  extendLock(token: string, durationMs: number): Promise<unknown>;
  moveToCompleted(result: null, token: string, fetchNext: false): Promise<unknown>;
  moveToFailed(error: Error, token: string): Promise<unknown>;
  moveToWait(token: string): Promise<unknown>;
  remove(): Promise<unknown>;
}

/** A job that is added to the queue. */
export interface NewJob {
  readonly name: string;
  readonly data: unknown;
  readonly opts: { readonly jobId: string };
}

/** A queue or a worker of `bullmq`. Each has its own connections. */
export interface Engine {
  waitUntilReady(): Promise<unknown>;
  close(): Promise<void>;
  on(event: "error", listener: (error: Error) => void): unknown;
}

/** The producer's side of a queue of `bullmq`. */
export interface EngineQueue extends Engine {
  addBulk(jobs: readonly NewJob[]): Promise<unknown>;
  getJob(id: string): Promise<EngineJob | undefined>;
  getActiveCount(): Promise<number>;
  getWorkersCount(): Promise<number>;
}

/** A worker of `bullmq` that is asked for each job: https://docs.bullmq.io/patterns/manually-fetching-jobs */
export interface EngineWorker extends Engine {
  /** Waits a few seconds for a job. */
  getNextJob(token: string): Promise<EngineJob | undefined>;
  startStalledCheckTimer(): Promise<void>;
}

/** Settings of a pool of `pg`. */
export interface PoolSettings {
  readonly connectionString: string;
  readonly max: number;
  readonly connectionTimeoutMillis: number;
  readonly keepAlive: boolean;
  readonly keepAliveInitialDelayMillis: number;
  readonly application_name: string;
  readonly stream: () => Socket;
  readonly onConnect: (client: PgClient) => Promise<unknown>;
}

export interface EngineConnection extends PoolSettings {
  readonly schema: string;
  readonly migrate: boolean;
}

/** Settings of a worker, as https://docs.bullmq.io/guide/workers describes them. */
export interface EngineWorkerOptions {
  readonly connection: EngineConnection;
  readonly lockDuration: number;
  readonly stalledInterval: number;
  readonly maxStalledCount: number;
  readonly removeOnComplete: { readonly count: number };
  readonly removeOnFail: { readonly count: number };
}

export interface Packages {
  readonly pg: { readonly Pool: new (config: PoolSettings) => PgPool };
  readonly bullmq: {
    readonly createPostgresBackend: unknown;
    readonly Queue: new (
      name: string,
      options: { readonly connection: EngineConnection },
      backend: unknown,
    ) => EngineQueue;
    readonly Worker: new (
      name: string,
      work: null,
      options: EngineWorkerOptions,
      backend: unknown,
    ) => EngineWorker;
  };
}

/** Loads the packages. `as string` keeps their types out. */
export async function loadPackages(): Promise<Packages> {
  const [pg, bullmq] = await Promise.all([import("pg" as string), import("bullmq" as string)]);
  // In the bundle, CommonJS has only a default export.
  return { pg, bullmq: bullmq.default ?? bullmq };
}
