import type { Identity } from "../../../../core/dashboard/index.js";
import {
  ownerOf,
  type StoredToken,
  type TokenList,
  type TokenStore,
} from "../../../protocols/web/index.js";
import type { Connection } from "./connection.js";

export function tokensIn(connection: Connection): Promise<StoredToken[]> {
  return connection.query(
    'SELECT name, role, sha256, created FROM orrery_updates.token ORDER BY name COLLATE "C"',
  );
}

/** Tokens in a database. Commands need no lock for them. The process that serves learns of an edit before its next answer. */
export class DatabaseTokens implements TokenStore {
  readonly #connect: () => Promise<Connection>;
  readonly #known: () => readonly StoredToken[];

  constructor(connect: () => Promise<Connection>, known: () => readonly StoredToken[]) {
    this.#connect = connect;
    this.#known = known;
  }

  identify(token: string): Identity | null {
    return ownerOf(token, this.#known());
  }

  exists(): Promise<boolean> {
    return this.#hasRow("SELECT FROM orrery_updates.service WHERE token_edits > 0");
  }

  async list(): Promise<TokenList> {
    return { tokens: await tokensIn(await this.#connect()), damaged: [] };
  }

  put({ name, role, sha256, created }: StoredToken): Promise<boolean> {
    const insert =
      "INSERT INTO orrery_updates.token VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING";
    return this.#edit(insert, name, role, sha256, created);
  }

  revoke(name: string): Promise<boolean> {
    return this.#edit("DELETE FROM orrery_updates.token WHERE name = $1", name);
  }

  #edit(statement: string, ...values: readonly string[]): Promise<boolean> {
    const count =
      "UPDATE orrery_updates.service SET token_edits = token_edits + 1 FROM edited RETURNING 1";
    return this.#hasRow(`WITH edited AS (${statement} RETURNING 1) ${count}`, ...values);
  }

  async #hasRow(statement: string, ...values: readonly string[]): Promise<boolean> {
    return (await (await this.#connect()).query(statement, ...values)).length > 0;
  }
}
