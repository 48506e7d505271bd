/** Follows the SQL of both versions, to name the statement that an upgrade breaks, and the tables that no request has reached. */
import { shortened } from "../../../../core/view/index.js";
import type { Executed } from "../trials/index.js";

const TABLE = String.raw`(?: IF (?:NOT )?EXISTS| ONLY)* (?:\w+\.)?(\w+)`;
const DEFINITION = new RegExp(
  `^(?:ALTER TABLE|DROP TABLE|RENAME TABLE|CREATE UNIQUE INDEX .*?\\bON)${TABLE}`,
  "i",
);
const REWRITE = new RegExp(`^(?:UPDATE|DELETE FROM|TRUNCATE(?: TABLE)?)${TABLE}`, "i");
const CREATION = new RegExp(`^CREATE TABLE${TABLE}`, "i");
const INSERTION = new RegExp(`\\bINSERT (?:IGNORE )?INTO${TABLE}`, "i");
/** The tools of migrations keep their history in these. */
const HISTORY = /migrat|alembic|flyway|changelog|goose|sequelizemeta|django_content_type/;
const STATEMENT_LENGTH_MAX = 110;

const tableIn = (pattern: RegExp, text: string): string | undefined =>
  pattern.exec(text)?.[1]?.toLowerCase();
const short = (text: string): string => shortened(text, STATEMENT_LENGTH_MAX);

/** A statement that the database has refused, although the first version had no such error. */
export interface Refused {
  readonly statement: string;
  readonly error: string;
  /** The latest change of the definition of one of its tables. */
  readonly after: string | undefined;
}

export class Migrations {
  /** `setup`: the first version starts, and is filled. `writes`: it takes the client's writes. `starts`: a deploy has begun. */
  phase: "setup" | "writes" | "starts" = "setup";
  /** The first one since this was last cleared. */
  refused: Refused | undefined;
  hasSeenSql = false;
  /** The shapes of the first version's statements, and of those that fail even there. */
  readonly #usual = new Set<string>();
  readonly #failing = new Set<string>();
  /** The tables that have rows, and those into which the repeated write inserts. */
  readonly #filled = new Set<string>();
  readonly #exercised = new Set<string>();
  readonly #existing = new Set<string>();
  readonly #created = new Set<string>();
  /** By table, the latest statement that has changed its definition, or else its rows. */
  readonly #changes = new Map<string, { readonly text: string; readonly isDefinition: boolean }>();

  isUsual(shape: string): boolean {
    return this.#usual.has(shape);
  }

  /** Returns whether the statement belongs into a story. @param isOfRequest - whether it has a value of the client */
  note({ statement: { text, shape }, answer }: Executed, isOfRequest = false): boolean {
    const hasFailed = answer.startsWith("ERROR");
    this.hasSeenSql ||= /^(?:SELECT|INSERT) .*\b(?:FROM|INTO)\b|^INSERT /i.test(text);
    if (this.phase !== "starts") {
      (hasFailed ? this.#failing : this.#usual).add(shape);
      const filled = hasFailed || answer === "INSERT 0" ? undefined : tableIn(INSERTION, text);
      if (filled !== undefined) this.#filled.add(filled);
      if (filled !== undefined && this.phase === "writes") this.#exercised.add(filled);
      this.#existing.add(tableIn(CREATION, text) ?? "");
      return false;
    }
    if (hasFailed) return !this.#failing.has(shape) && this.#noteRefusal(text, answer);
    const created = tableIn(CREATION, text);
    // With IF NOT EXISTS, a start may name the tables of the first version too.
    if (created !== undefined && !this.#existing.has(created) && !this.#usual.has(shape))
      this.#created.add(created);
    const defined = tableIn(DEFINITION, text);
    const table =
      defined ?? (isOfRequest || this.#usual.has(shape) ? undefined : tableIn(REWRITE, text));
    if (table === undefined || HISTORY.test(table)) return false;
    if (defined !== undefined || !this.#changes.get(table)?.isDefinition)
      this.#changes.set(table, { text, isDefinition: defined !== undefined });
    return true;
  }

  #noteRefusal(text: string, answer: string): true {
    const change = [...this.#changes].findLast(
      ([table, { isDefinition }]) => isDefinition && new RegExp(`\\b${table}\\b`, "i").test(text),
    );
    const after = change && short(change[1].text);
    // A tool may probe for its history in vain, and that must not hide the real error.
    if (this.refused === undefined || (after !== undefined && this.refused.after === undefined))
      this.refused = { statement: short(text), error: answer.replace(/^ERROR: /, ""), after };
    return true;
  }

  /** By table, why its change is not tested. @param rollsBack - whether the first version has met the new tables */
  untested(rollsBack: boolean): [table: string, reason: string][] {
    return [...this.#changes].flatMap(([table, { text, isDefinition }]): [string, string][] => {
      if (this.#created.has(table) && !this.#filled.has(table)) return [];
      if (!this.#filled.has(table))
        return [[table, `no request wrote a row before: ${short(text)}`]];
      const isMissed = rollsBack && isDefinition && !this.#exercised.has(table);
      return isMissed ? [[table, `the old version wrote no row after: ${short(text)}`]] : [];
    });
  }
}
