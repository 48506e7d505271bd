import { expect, test } from "vitest";
import { sqliteStatement } from "./sqlite.js";

const named = (sql: string) => sqliteStatement(sql, true, (text) => text.replace("s3cret", "***"));

test("a statement of SQLite has one shape for all values, and no secret in its text", () => {
  const [one, other] = ["'s3cret', 1", "'it''s \\', 22"].map((values) =>
    named(`INSERT INTO [seats] VALUES (${values}, ?1) -- why`),
  );
  expect(one?.text).toBe("INSERT INTO seats VALUES ('***', 1, ?)");
  expect(other?.shape).toBe(one?.shape);
});

test.each([
  'SELECT*FROM"main".sqlite_master ORDER BY rowid',
  "REPLACE INTO 'main'.'notes_data'(id, block) VALUES(?,?)",
])("what SQLite executes for itself is no statement: %s", (sql) => {
  expect(named(sql)).toBeUndefined();
});
