import type { LogHeader, Micros } from "../../../../core/kernel/index.js";
import { type FilePlace, type LogSink, LogWriter } from "../../../files/orlog/index.js";
import {
  type Archive,
  accept,
  InUse,
  notEmpty,
  type OpenFile,
  type Part,
  type Storage,
  type StoredFile,
  unfinishedCopy,
} from "../storage.js";
import { download } from "./archive.js";
import { Connection, nameOf } from "./connection.js";
import { Election } from "./election.js";
import { createTables, hasTables } from "./schema.js";
import { fenced, type Term } from "./term.js";
import { DatabaseTokens } from "./tokens.js";

/** A dump has neither the id of its cluster nor that of the transaction that wrote a row. A vacuum changes neither. */
const ABOUT = `
SELECT concat_ws(' ', 'database', system_identifier, place.xmin) AS place, is_unfinished_copy AS "isUnfinished",
  token_edits = 0 AND NOT EXISTS (SELECT FROM orrery_updates.file) AS "isEmpty"
FROM orrery_updates.service, orrery_updates.place, pg_control_system()`;

interface About {
  readonly place: string;
  readonly isUnfinished: boolean;
  readonly isEmpty: boolean;
}

/** It visits only the last piece of each file. */
const LIST = `
SELECT part, number, (start + octet_length(bytes))::float8 AS "sizeBytes"
FROM unnest(ARRAY['snapshots', 'log']) AS parts (part),
  generate_series(
    (SELECT min(number) FROM orrery_updates.file WHERE part = parts.part),
    (SELECT max(number) FROM orrery_updates.file WHERE part = parts.part)
  ) AS numbers (number),
  LATERAL (
    SELECT start, bytes FROM orrery_updates.file WHERE (part, number) = (parts.part, numbers.number) ORDER BY start DESC LIMIT 1
  ) AS last`;

const GET = "SELECT bytes FROM orrery_updates.file WHERE part = $1 AND number = $2 ORDER BY start";

const PUT = fenced(
  "put",
  `INSERT INTO orrery_updates.file SELECT $4, $5, $6, $7 FROM fence
   ON CONFLICT (part, number, start) DO UPDATE SET bytes = excluded.bytes`,
);

const REMOVE = fenced(
  "remove",
  "DELETE FROM orrery_updates.file USING fence WHERE part IN ('snapshots', 'log') AND number = $4",
);

/** A log is copied in pieces of this size, because `pg` reads each as one text. */
const PIECE_BYTES = 4 << 20;

/** A service's data in PostgreSQL. Many processes can use it, of which one has the lock. */
export class DatabaseStorage implements Storage {
  readonly name: string;
  readonly isShared = true;
  readonly tokens = new DatabaseTokens(
    () => this.#connect(),
    () => this.#term?.tokens ?? [],
  );
  readonly #url: string;
  readonly #election = new Election();
  #connection: Connection | null = null;
  #connecting: Promise<Connection> | null = null;
  #term: Term | null = null;
  #place = "";
  /** Tables that vanish later are being restored, and must not be created meanwhile. */
  #mayCreate = true;

  /** @throws DataProblem if it is no URL of PostgreSQL */
  constructor(url: string) {
    this.name = nameOf(url);
    this.#url = url;
  }

  utc(): Micros {
    return this.#held().utc();
  }

  async exists(): Promise<boolean> {
    return hasTables(await this.#connect());
  }

  async claim(): Promise<void> {
    if (this.#term?.isOver === false) return;
    const connection = await this.#connect();
    if (this.#mayCreate) {
      await connection.expectSession(this.#url);
      await createTables(connection);
    }
    this.#mayCreate = false;
    const term = await this.#election.attempt(connection);
    if (term === null) {
      const advice = "Stop all processes of that service first.";
      throw InUse.at(
        this.name,
        "E_LOG_WRITE",
        "another process has the lock",
        "a database that is not in use",
        advice,
      );
    }
    await term.commit();
    this.#term = term;
  }

  async read(): Promise<Archive> {
    const { place, isUnfinished } = await (await this.#connect()).row<About>(ABOUT);
    if (isUnfinished) throw unfinishedCopy(this.name);
    this.#place = place;
    return download(this, place);
  }

  probe(): void {}

  begin(number: number, headerAt: (place: string) => LogHeader): OpenFile {
    return this.#open(number, 0, (sink) =>
      accept(LogWriter.to(sink, this.name, headerAt(this.#place))),
    );
  }

  resume(number: number, end: FilePlace): OpenFile {
    return this.#open(number, end.offset, (sink) => LogWriter.after(sink, this.name, end));
  }

  async list(): Promise<StoredFile[]> {
    return (await this.#connect()).query(LIST);
  }

  async get(part: Part, number: number): Promise<Buffer | null> {
    // A long copy gives signs of life, and fails if it has lost the lock.
    await this.#term?.commit();
    const pieces = await (await this.#connect()).query<{ bytes: Buffer }>(GET, part, number);
    return pieces.length === 0 ? null : Buffer.concat(pieces.map(({ bytes }) => bytes));
  }

  async put(part: Part, number: number, bytes: Buffer): Promise<void> {
    const term = this.#held();
    const step = part === "log" ? PIECE_BYTES : bytes.length;
    for (let start = 0; start < bytes.length; start += step)
      await term.write(PUT, part, number, start, bytes.subarray(start, start + step));
  }

  remove(number: number): Promise<void> {
    return this.#held().write(REMOVE, number);
  }

  async beginCopy(): Promise<void> {
    await this.claim();
    const connection = await this.#connect();
    const { isEmpty, isUnfinished } = await connection.row<About>(ABOUT);
    if (!isEmpty && !isUnfinished) throw notEmpty(this.name, "a database that has a service");
    await connection.query(`
      UPDATE orrery_updates.service SET is_unfinished_copy = true, token_edits = 0;
      TRUNCATE orrery_updates.file, orrery_updates.token`);
  }

  async endCopy(hadTokens: boolean): Promise<void> {
    await this.#held().commit();
    const end =
      "UPDATE orrery_updates.service SET is_unfinished_copy = false, token_edits = token_edits + $1";
    await (await this.#connect()).query(end, Number(hadTokens));
  }

  async close(): Promise<void> {
    await this.#connection?.close();
  }

  async #connect(): Promise<Connection> {
    if (this.#connection?.isOpen) return this.#connection;
    this.#connecting ??= Connection.open(this.#url).finally(() => {
      this.#connecting = null;
    });
    this.#connection = await this.#connecting;
    return this.#connection;
  }

  /** The latest term. If it is over, its statements fail. */
  #held(): Term {
    if (this.#term === null) throw new Error("the database is not claimed");
    return this.#term;
  }

  #open(number: number, offset: number, writerTo: (sink: LogSink) => LogWriter): OpenFile {
    const term = this.#held();
    let start = offset;
    term.serve();
    const writer = writerTo({
      write(bytes) {
        // The writer uses its buffer again.
        term.append(number, start, Buffer.from(bytes));
        start += bytes.length;
        return bytes.length;
      },
      // Only `persist` can wait for a commit, and `write` never fails.
      sync() {},
      truncate() {},
      close() {},
    });
    return {
      writer,
      async persist() {
        writer.flush();
        await term.commit();
        return true;
      },
      abandon: () => term.end(),
    };
  }
}
