import { describe, expect, test } from "vitest";
import { replyOf } from "../../../client/testing/scripted.js";
import { Migrations } from "./migrations.js";
import { changedField, fieldsOf } from "./recorded-reads.js";
import { judgeTraffic } from "./traffic.js";

/** Each statement may end with ` ⇒ ` and an error. */
function seen(phases: Partial<Record<Migrations["phase"], string[]>>): Migrations {
  const migrations = new Migrations();
  for (const [phase, lines] of Object.entries(phases))
    for (const line of lines) {
      const [text, error] = line.split(" ⇒ ");
      migrations.phase = phase as Migrations["phase"];
      migrations.note(
        Object({ statement: { text, shape: text }, answer: error ? `ERROR: ${error}` : "OK" }),
      );
    }
  return migrations;
}

describe("the tables of a migration", () => {
  const INSERT = "INSERT INTO notes VALUES (1)";
  const ALTER = "ALTER TABLE ONLY public.notes ADD tag text";

  test.each([
    ["the repeated write inserts into it", { writes: [INSERT], starts: [ALTER] }, undefined],
    ["it is new", { starts: ["CREATE TABLE notes (id int)", ALTER] }, undefined],
    ["it is the tool's history", { starts: ["UPDATE alembic_version SET n = 2"] }, undefined],
    [
      "the old version updates it too",
      { setup: ["UPDATE notes SET a = 1"], starts: ["UPDATE notes SET a = 1"] },
      undefined,
    ],
    ["it has no row", { starts: [ALTER] }, "no request wrote a row before"],
    ["its rows are rewritten", { starts: ["DELETE FROM notes"] }, "no request wrote a row before"],
    [
      "only the setup has filled it",
      { setup: [INSERT], starts: [ALTER] },
      "the old version wrote no row after",
    ],
  ])("if %s", (_, phases, reason) => {
    const reasons = seen(phases)
      .untested(true)
      .map(([table, why]) => [table, why.split(":")[0]]);
    expect(reasons).toEqual(reason ? [["notes", reason]] : []);
  });

  const CREATE = "CREATE TABLE IF NOT EXISTS notes";

  test.each([
    ["a refused insert fills no table", { writes: [`${INSERT} ⇒ duplicate`], starts: [ALTER] }],
    [
      "a table of the old version is not new if a start names it again",
      { setup: [`${CREATE} (id int)`], starts: [`${CREATE} (id bigint)`, ALTER] },
    ],
  ])("%s", (_, phases) => {
    expect(seen(phases).untested(false)).toEqual([
      ["notes", `no request wrote a row before: ${ALTER}`],
    ]);
  });

  test.each([
    ["the first refusal stays", [`${INSERT} ⇒ first`, "SELECT 1 ⇒ second"], undefined],
    [
      "the first refusal after a definition stays",
      [ALTER, `${INSERT} ⇒ first`, `${INSERT} ⇒ second`],
      ALTER,
    ],
    [
      "a refusal does not blame another table",
      ["ALTER TABLE tags ADD a text", `${INSERT} ⇒ first`],
      undefined,
    ],
    [
      "a refusal does not blame an update of rows",
      ["UPDATE notes SET a = 1", `${INSERT} ⇒ first`],
      undefined,
    ],
  ])("%s", (_, starts, after) => {
    expect(seen({ starts }).refused).toEqual({ statement: INSERT, error: "first", after });
  });

  test("rows of the setup are enough without a rollback", () => {
    expect(seen({ setup: [INSERT], starts: [ALTER] }).untested(false)).toEqual([]);
  });

  test("a refusal names the last definition, past a later update, a probe and a usual error", () => {
    const usual = "INSERT INTO notes VALUES (0) ⇒ duplicate";
    const starts = [
      "SELECT * FROM history ⇒ no table",
      ALTER,
      "UPDATE notes SET tag = ''",
      usual,
      `${INSERT} ⇒ no tag`,
    ];
    expect(seen({ setup: [usual], starts }).refused).toEqual({
      statement: INSERT,
      error: "no tag",
      after: ALTER,
    });
  });
});

test.each([
  [{ a: { b: 2 }, time: 3, list: [9] }, [], "the field a.b of an old item was 1, and is now 2"],
  [{ a: { b: 2 } }, ["a"], undefined],
  [{ a: { b: 1 }, time: 3, list: [9], added: 1 }, [], undefined],
  [{}, [], undefined],
])("only a stable field counts as changed: %j", (now, ignored, warning) => {
  const replies = [1, 2].map((time): object => ({ a: { b: 1 }, time, list: [1] }));
  const fields = [...replies, now].map((body) =>
    fieldsOf(Object({ status: 200, body: JSON.stringify(body) })),
  );
  expect(changedField(fields, ignored)).toBe(warning);
});

test.each([
  ["500 oops", true, {}, /^while old and new pods overlap/],
  ["500 oops", false, {}, /^$/],
  ["connection refused", true, {}, /^$/],
  [
    "connection refused",
    true,
    { failuresMax: 0 },
    /^1 of 9 requests failed.*more than --require allows/,
  ],
  ["connection refused", true, { outageMax: 100_000 }, /more than --require allows/],
])(
  "a request gets %s during an update, with overlap %s and the limits %j",
  (text, overlaps, limits, problem) => {
    const client = Object({ describe: () => text, workload: { limits } });
    const traffic = { sent: 9, failed: [Object(replyOf(text))], outage: 200_000 };
    expect(judgeTraffic(client, traffic, overlaps) ?? "").toMatch(problem);
  },
);
