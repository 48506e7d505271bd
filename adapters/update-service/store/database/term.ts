import { MILLISECOND, type Micros } from "../../../../core/kernel/index.js";
import type { StoredToken } from "../../../protocols/web/index.js";
import type { Connection, Statement } from "./connection.js";
import { tokensIn } from "./tokens.js";

/** A standby waits so long for a sign of life from a process that serves. Its service writes every second. */
const PATIENCE_MS = 4_000;

/** The same for one that replays the log or copies it, which leaves no time for such signs. */
export const LONG_PATIENCE_MS = 60_000;

/** A commit with nothing to write is a sign of life if the last write is older than this. */
const BEAT_MS = 500;

/** A reply that took longer says little about the server's clock. */
const ROUND_TRIP_MS_MAX = 1_000;

/** The beat also fails a process whose database was replaced by an earlier state of the same term. */
const FENCE = "term = $1 AND beat = $2";

const NEWS = `token_edits AS "tokenEdits", extract(epoch FROM clock_timestamp())::float8 * 1000 AS "utcMs"`;

/** What each reply says besides. */
interface News {
  readonly tokenEdits: number;
  readonly utcMs: number;
}

const CONFIRM = {
  name: "confirm",
  text: `SELECT ${NEWS} FROM orrery_updates.service WHERE ${FENCE}`,
};

/** Makes a write part of the transaction that checks the term. It must take effect only if `fence` has a row. Its values begin at $4. */
export function fenced(name: string, write: string): Statement {
  const fence = `UPDATE orrery_updates.service SET beat = beat + 1, patience_ms = $3 WHERE ${FENCE} RETURNING ${NEWS}`;
  return { name, text: `WITH fence AS (${fence}), written AS (${write}) SELECT * FROM fence` };
}

const BEAT = fenced("beat", "SELECT");
const APPEND = fenced(
  "append",
  "INSERT INTO orrery_updates.file SELECT 'log', $4, $5, $6 FROM fence",
);

interface Piece {
  readonly number: number;
  readonly start: number;
  readonly chunks: Buffer[];
}

/**
 * The time in which one process has the lock. Each of its statements checks that no later term has begun, and each answer waits
 * for a statement that was sent after its question came. So no clock has a say in who may answer.
 */
export class Term {
  /** As of the last statement. */
  tokens: readonly StoredToken[] = [];
  readonly #connection: Connection;
  readonly #number: number;
  #beat: number;
  #beatAtMs = -Infinity;
  #patienceMs = LONG_PATIENCE_MS;
  #tokenEdits = 0;
  /** The server's clock less `performance.now()`. */
  #clockMs: number | null = null;
  #pieces: Piece[] = [];
  #last: Promise<void> = Promise.resolve();
  /** The commit that has not begun yet. */
  #next: Promise<void> | null = null;

  constructor(connection: Connection, number: number, beat: number) {
    this.#connection = connection;
    this.#number = number;
    this.#beat = beat;
  }

  get isOver(): boolean {
    return !this.#connection.isOpen;
  }

  /** Of the last write that is known to be committed. */
  get beat(): number {
    return this.#beat;
  }

  /** The server's clock. Known after the first commit. */
  utc(): Micros {
    return Math.floor((this.#clockMs ?? 0) + performance.now()) * MILLISECOND;
  }

  /** From now on, `commit` is called every second. */
  serve(): void {
    if (this.#patienceMs !== PATIENCE_MS) this.#beatAtMs = -Infinity;
    this.#patienceMs = PATIENCE_MS;
  }

  /** Adds bytes at the end of a file of the log, with the next commit. */
  append(number: number, start: number, bytes: Buffer): void {
    const last = this.#pieces.at(-1);
    if (last?.number === number) last.chunks.push(bytes);
    else this.#pieces.push({ number, start, chunks: [bytes] });
  }

  /** Resolves once all that was appended is committed, and the term has lasted until now. Calls share commits. @throws DataProblem */
  commit(): Promise<void> {
    this.#next ??= this.#inTurn(async () => {
      this.#next = null;
      const pieces = this.#pieces.splice(0);
      for (const { number, start, chunks } of pieces)
        await this.#write(APPEND, [number, start, Buffer.concat(chunks)]);
      if (pieces.length > 0) return;
      await (performance.now() - this.#beatAtMs > BEAT_MS
        ? this.#write(BEAT, [])
        : this.#run(CONFIRM, []));
    });
    return this.#next;
  }

  /** Runs a statement of `fenced`, after all that was appended. @throws DataProblem */
  async write(statement: Statement, ...values: readonly unknown[]): Promise<void> {
    await this.commit();
    await this.#inTurn(() => this.#write(statement, values));
  }

  /** Gives up the lock, and all that is not committed. */
  end(): void {
    this.#connection.fail(new Error("the term is given up"));
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#last = this.#last.then(work, work);
    return this.#last;
  }

  async #write(statement: Statement, values: readonly unknown[]): Promise<void> {
    this.#beatAtMs = performance.now();
    await this.#run(statement, [this.#patienceMs, ...values]);
    this.#beat++;
  }

  async #run(statement: Statement, values: readonly unknown[]): Promise<void> {
    const sentMs = performance.now();
    const [news] = await this.#connection.query<News>(
      statement,
      this.#number,
      this.#beat,
      ...values,
    );
    if (news === undefined) throw this.#connection.fail(new Error("its term is over"));
    const nowMs = performance.now();
    if (this.#clockMs === null || nowMs - sentMs < ROUND_TRIP_MS_MAX)
      this.#clockMs = news.utcMs - nowMs;
    if (news.tokenEdits === this.#tokenEdits) return;
    this.tokens = await tokensIn(this.#connection);
    this.#tokenEdits = news.tokenEdits;
  }
}
