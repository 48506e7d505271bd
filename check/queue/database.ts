import { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import {
  explain,
  isPassing,
  messageOf,
  withoutPassword,
} from "../../adapters/clients/postgres/index.js";
import type { LogCreator } from "../../core/kernel/index.js";
import {
  type Engine,
  type EngineConnection,
  type EngineQueue,
  loadPackages,
  type Packages,
  type PgPool,
  type PoolSettings,
} from "./packages.js";

/** Everything is in one schema, so that `DROP SCHEMA orrery CASCADE` removes it. */
const SCHEMA = "orrery";

/**
 * A campaign has a row for each seed that was judged. The primary key is why a seed counts once, even if a lost worker's
 * seeds are run twice. The type is json, not jsonb, because jsonb changes the order of keys, on which a run depends.
 */
const TABLES = `
SELECT pg_advisory_xact_lock(hashtext('orrery'));
CREATE TABLE IF NOT EXISTS ${SCHEMA}.campaign (
  id text PRIMARY KEY,
  name text NOT NULL,
  version text NOT NULL,
  build text NOT NULL,
  task json NOT NULL,
  turn integer NOT NULL DEFAULT 1,
  active_at timestamptz NOT NULL DEFAULT now()
);
CREATE TABLE IF NOT EXISTS ${SCHEMA}.verdict (
  campaign text NOT NULL REFERENCES ${SCHEMA}.campaign ON DELETE CASCADE,
  seed bigint NOT NULL,
  took_ms real NOT NULL,
  verdict json NOT NULL,
  PRIMARY KEY (campaign, seed)
);
CREATE TABLE IF NOT EXISTS ${SCHEMA}.worker (
  id text PRIMARY KEY,
  queue text NOT NULL,
  threads integer NOT NULL,
  seen_at timestamptz NOT NULL DEFAULT now()
);`;

const CONNECT_MS = 10_000;
const RETRY_MS = { first: 100, most: 3_000 };
/** Attempts to reach a server that has never replied, whose URL is probably wrong. */
const FIRST_ATTEMPTS = 3;
/** How long a server may take to reply when the command ends. */
const GRACE_MS = 3_000;

/** Options of `QueueDatabase.open`. */
export interface DatabaseOptions {
  /** `postgres://user:password@host:port/database` */
  readonly url: string;
  /** The running program. Only workers of the same version and build take its campaigns. */
  readonly program: LogCreator;
  /** Called with a message when the connection is lost, and when it is back. */
  readonly onConnection: (message: string) => void;
  /** Aborting it ends the wait for a lost connection. */
  readonly signal: AbortSignal;
}

/** The database that holds a queue. A request waits while the connection is lost. */
export class QueueDatabase {
  /** Name of the engine's queue. Each build has its own, since results depend on the build. */
  readonly queueName: string;
  readonly connection: EngineConnection;
  readonly #pool: PgPool;
  readonly #sockets = new Set<Socket>();
  #queue: Promise<EngineQueue> | undefined;
  #lost = false;
  #closed = false;

  private constructor(
    readonly options: DatabaseOptions,
    readonly packages: Packages,
  ) {
    const { url, program } = options;
    this.queueName = `orrery-${program.version}-${program.build}`;
    const settings: PoolSettings = {
      connectionString: withOptions(url),
      max: 1,
      connectionTimeoutMillis: CONNECT_MS,
      keepAlive: true,
      keepAliveInitialDelayMillis: CONNECT_MS,
      application_name: "orrery",
      stream: () => this.#socket(),
      onConnect: (client) => {
        // The request that uses the connection fails with the same error.
        client.on("error", () => {});
        return client.query(`SET search_path TO ${SCHEMA}`);
      },
    };
    this.connection = { ...settings, schema: SCHEMA, migrate: true };
    this.#pool = new packages.pg.Pool(settings);
    // An idle connection that breaks is replaced for the next request.
    this.#pool.on("error", () => {});
  }

  /** Connects, and creates the tables if they are missing. @throws DatabaseError */
  static async open(options: DatabaseOptions): Promise<QueueDatabase> {
    const server = withoutPassword(options.url);
    const packages = await loadPackages();
    const database = new QueueDatabase(options, packages);
    try {
      await database.#reach();
      // The engine creates the schema.
      await database.release(await database.#connectQueue());
      await database.persist(() => database.#pool.query(TABLES));
      return database;
    } catch (error) {
      await database.close();
      throw explain(error, server);
    }
  }

  /** The producer's side of the engine's queue. All campaigns share its connections. */
  queue(): Promise<EngineQueue> {
    this.#queue ??= this.#connectQueue();
    return this.#queue;
  }

  #connectQueue(): Promise<EngineQueue> {
    const { Queue, createPostgresBackend } = this.packages.bullmq;
    const { connection } = this;
    return this.connect(() => new Queue(this.queueName, { connection }, createPostgresBackend));
  }

  /** Connects a queue or a worker. One that has lost a connection during its start never recovers, so it is replaced. */
  connect<Made extends Engine>(make: () => Made): Promise<Made> {
    return this.persist(async () => {
      const engine = make();
      // Requests fail with the same errors.
      engine.on("error", () => {});
      try {
        await engine.waitUntilReady();
        return engine;
      } catch (error) {
        await this.release(engine);
        throw error;
      }
    });
  }

  /** Closes a queue or a worker, whatever has happened to its connections. */
  async release(engine: Engine): Promise<void> {
    await this.#briefly(engine.close()).catch(() => {});
  }

  /** Runs an idempotent statement and returns its rows, which have the columns of `Row`. */
  async query<Row>(text: string, ...values: readonly unknown[]): Promise<readonly Row[]> {
    return (await this.persist(() => this.#pool.query<Row>(text, values))).rows;
  }

  /**
   * Repeats an idempotent request for as long as it fails because the connection is lost.
   *
   * @param isReply - whether a result shows that the server is back
   * @throws DatabaseError if it fails for another reason, or if the signal aborts meanwhile
   */
  async persist<T>(request: () => Promise<T>, isReply = (_: T) => true): Promise<T> {
    const { signal, url, onConnection } = this.options;
    for (let delay = RETRY_MS.first; ; delay = Math.min(2 * delay, RETRY_MS.most)) {
      try {
        const result = await this.once(request);
        if (!isReply(result)) return result;
        if (this.#lost) onConnection("connected again");
        this.#lost = false;
        return result;
      } catch (error) {
        if (this.#closed || signal.aborted || !isPassing(error)) {
          throw explain(error, withoutPassword(url));
        }
        if (!this.#lost) {
          onConnection(`connection lost (${messageOf(error)}); retrying`);
        }
        this.#lost = true;
        await sleep(delay, undefined, { signal }).catch(() => {});
      }
    }
  }

  /** Makes one attempt at a request. It fails soon after the signal aborts, even if the server is silent. */
  async once<T>(request: () => Promise<T>): Promise<T> {
    const { signal } = this.options;
    const reply = request();
    const hurry = (): void => void this.#briefly(reply).catch(() => {});
    if (signal.aborted) hurry();
    else signal.addEventListener("abort", hurry);
    return reply.finally(() => signal.removeEventListener("abort", hurry));
  }

  /** Ends all connections. Requests that wait for one fail. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#queue?.then(
      (queue) => this.release(queue),
      () => {},
    );
    await this.#briefly(this.#pool.end());
    this.#cut();
  }

  /** Waits for the first reply of the server. */
  async #reach(): Promise<void> {
    const deadline = Date.now() + CONNECT_MS;
    for (let attempt = 1; ; attempt++) {
      try {
        await this.once(() => this.#pool.query("SELECT 1"));
        return;
      } catch (error) {
        const isOver = attempt === FIRST_ATTEMPTS || Date.now() >= deadline;
        if (isOver || this.options.signal.aborted || !isPassing(error)) throw error;
        await sleep(attempt * RETRY_MS.first);
      }
    }
  }

  /** Waits for a reply. If that takes long, cuts the connections, so that it fails. */
  #briefly<T>(reply: Promise<T>): Promise<T> {
    // A request that waited for the connection opens the next one.
    const timer = setInterval(() => this.#cut(), GRACE_MS);
    return reply.finally(() => clearInterval(timer));
  }

  #cut(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  #socket(): Socket {
    const socket = new Socket();
    this.#sockets.add(socket);
    return socket.once("close", () => this.#sockets.delete(socket));
  }
}

/**
 * The engine chooses its schema with the startup parameter `options`, which PgBouncer refuses. The parameter in a URL
 * replaces the engine's, and an empty one is not sent. A statement chooses the schema instead.
 */
function withOptions(text: string): string {
  const url = new URL(text);
  if (url.searchParams.has("options")) return text;
  url.search += url.search === "" ? "options=" : "&options=";
  return url.href;
}
