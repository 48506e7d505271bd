/** SQLite does its own I/O, which no simulated disk sees. So only databases in memory are allowed. */
import type { DatabaseSync } from "node:sqlite";
import { swap } from "../../runtime/index.js";
import { refuseClass, refuseIf } from "./refusals.js";
import { simulateTime } from "./sqlite-time.js";
import { builtIn } from "./survey.js";

const QUOTED_OR_COMMENT = /'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--[^\n]*|\/\*[\s\S]*?(?:\*\/|$)/g;
const WITH_FILE =
  /(?:^|;)\s*(?:attach\b(?!\s*(?:database\s*)?':memory:'\s*as\b)|vacuum\b[^;]*\binto\b)/i;
const STATEMENT = "sqlite's ATTACH or VACUUM INTO with a file";

/** @param sql - a text, or the strings of a tagged template */
function opensFile(sql: unknown): boolean {
  const bare = String(sql).replace(QUOTED_OR_COMMENT, (text) =>
    text === "':memory:'" ? text : " ",
  );
  return WITH_FILE.test(bare);
}

/** An empty name gives a private, temporary database. */
function isFile(path: unknown): boolean {
  return !["", ":memory:", "file::memory:"].includes(String(path));
}

export function guardSqlite(): void {
  const sqlite = builtIn("sqlite");
  if (sqlite === undefined) return;
  const Database = Reflect.get(sqlite, "DatabaseSync");
  const { prototype } = Database;
  for (const name of ["Database", "DatabaseSync"].filter((each) => each in sqlite))
    refuseClass(sqlite, name, `sqlite.${name} with a file`, isFile);
  for (const name of ["exec", "prepare"]) refuseIf(prototype, name, STATEMENT, opensFile);
  const { createTagStore } = prototype;
  swap(prototype, "createTagStore", function (this: object, _, ...given: unknown[]) {
    const store = createTagStore.apply(this, given);
    for (const name of ["all", "get", "iterate", "run"])
      refuseIf(store, name, STATEMENT, opensFile);
    return store;
  });
  // A connection can be opened later, and opened again, so it gets its functions at its first use.
  const simulated = new WeakSet<DatabaseSync>();
  for (const name of ["exec", "prepare", "createTagStore", "function", "close"]) {
    const real = prototype[name];
    swap(
      prototype,
      name,
      function (this: DatabaseSync, _, ...given: unknown[]) {
        if (name === "close") simulated.delete(this);
        else if (this.isOpen && !simulated.has(this)) {
          simulated.add(this);
          simulateTime(this, Database);
        }
        return real.apply(this, given);
      },
      opensFile,
    );
  }
}
