import { Socket } from "node:net";
import { DatabaseError, explain, withoutPassword } from "../../../clients/postgres/index.js";
import { DataProblem } from "../storage.js";

/** The part of `pg` that is used here. It is an optional dependency, so the code must compile without its types. */
interface PgClient {
  /** The id that the peer has given for cancellations. A pooler makes one up. */
  readonly processID: number;
  connect(): Promise<void>;
  query<Row>(
    query: Statement & { readonly values: readonly unknown[] },
  ): Promise<{ readonly rows?: Row[] }>;
  end(): Promise<void>;
  on(event: "error", listener: (error: Error) => void): unknown;
}

/** With a name, the server plans it only once. */
export interface Statement {
  readonly text: string;
  readonly name?: string;
}

/** A server that is silent for so long during a statement counts as lost. */
const SILENCE_MS_MAX = 8_000;

/** Other clients of a pooler may hide its mode for a moment. */
const SESSION_ROUNDS = 5;

/** An answer must not precede the commit's way to the disk. At a stricter level of isolation, a new token would fail a write. */
const SETTINGS = `
SET default_transaction_isolation = 'read committed';
SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') = 'off'`;

/** Returns a database's URL as messages show it. @throws DataProblem */
export function nameOf(url: string): string {
  try {
    return withoutPassword(url);
  } catch (error) {
    throw problemOf(error, "--data");
  }
}

function problemOf(error: unknown, name: string): DataProblem {
  const { code, found, expected, advice } = explain(error, name, "orrery_updates");
  return DataProblem.at(name, code, found, expected, advice);
}

async function newClient(settings: object): Promise<PgClient> {
  const pg = await import("pg" as string);
  return new pg.Client(settings);
}

/**
 * One session with PostgreSQL. It never reconnects, because its locks end with it. After a failure all calls throw the same
 * `DataProblem`, and whether the last statement was committed is unknown.
 */
export class Connection {
  readonly #client: PgClient;
  readonly #socket: Socket;
  #last: Promise<unknown> = Promise.resolve();
  #failure: DataProblem | null = null;

  private constructor(
    readonly name: string,
    client: PgClient,
    socket: Socket,
  ) {
    this.#client = client;
    this.#socket = socket;
    client.on("error", (error) => this.fail(error));
    socket.on("timeout", () => this.fail(new Error("timeout expired")));
  }

  /** @throws DataProblem */
  static async open(url: string): Promise<Connection> {
    const name = nameOf(url);
    const socket = new Socket();
    try {
      const client = await newClient({
        connectionString: url,
        connectionTimeoutMillis: SILENCE_MS_MAX,
        fallback_application_name: "orrery update-service",
        stream: () => socket,
      });
      const connection = new Connection(name, client, socket);
      await client.connect();
      await connection.query(SETTINGS);
      return connection;
    } catch (error) {
      socket.destroy();
      throw error instanceof DataProblem ? error : problemOf(error, name);
    }
  }

  /**
   * A pooler in transaction mode would hand the lock to whoever comes next. It shows when this connection changes its server
   * process, or shares it with a second connection. @throws DataProblem
   */
  async expectSession(url: string): Promise<void> {
    const own = await this.#backend();
    if (own === this.#client.processID) return;
    // A pooler that has no room for a second client keeps sessions.
    const other = await Connection.open(url).catch(() => null);
    try {
      for (let round = 0; other !== null && round < SESSION_ROUNDS; round++) {
        const next = [await this.#backend(), await this.#backend()];
        if (next.every((pid) => pid === own) && (await other.#backend()) !== own) continue;
        const advice = "Set pool_mode = session, or connect to PostgreSQL itself.";
        throw this.fail(
          new DatabaseError("a pooler in transaction mode", "one that keeps sessions", advice),
        );
      }
    } finally {
      await other?.close();
    }
  }

  async #backend(): Promise<number> {
    return (await this.row<{ pid: number }>("SELECT pg_backend_pid() AS pid")).pid;
  }

  get isOpen(): boolean {
    return this.#failure === null;
  }

  /** Runs a statement as its own transaction, after those before it. `Row` has the columns that it selects. */
  query<Row>(statement: string | Statement, ...values: readonly unknown[]): Promise<Row[]> {
    const query =
      typeof statement === "string" ? { text: statement, values } : { ...statement, values };
    const run = async (): Promise<Row[]> => {
      if (this.#failure !== null) throw this.#failure;
      this.#socket.setTimeout(SILENCE_MS_MAX);
      try {
        return (await this.#client.query<Row>(query)).rows ?? [];
      } catch (error) {
        throw this.fail(error);
      } finally {
        this.#socket.setTimeout(0);
      }
    };
    const rows = this.#last.then(run, run);
    this.#last = rows;
    return rows;
  }

  /** The same for a statement that selects one row. */
  async row<Row>(statement: string): Promise<Row> {
    const [row] = await this.query<Row>(statement);
    if (row === undefined) throw this.fail(new Error("a table has lost its row"));
    return row;
  }

  /** Ends the session at once. Returns its first failure. */
  fail(error: unknown): DataProblem {
    this.#failure ??= problemOf(error, this.name);
    this.#socket.destroy();
    return this.#failure;
  }

  /** Resolves once the server has ended the session, so that its locks are free. */
  async close(): Promise<void> {
    if (!this.isOpen) return;
    this.#socket.setTimeout(SILENCE_MS_MAX);
    await this.#client.end();
    this.fail(new Error("the connection is closed"));
  }
}
