import { expect, test } from "vitest";
import { NoVerdict } from "../trials/index.js";
import { benchOf, listOf, snapshotOf } from "./testing/application.js";
import { addNote } from "./testing/handlers.js";

test("each step has its route, its reply, its statements and the rows that it has changed", async () => {
  const { steps, gaps } = await benchOf({
    routes: { "POST /notes": addNote, "GET /notes/a": listOf("notes") },
  }).record();
  const points = (...names: string[]) => names.map((name) => ({ name }));
  expect(gaps).toEqual([]);
  expect(steps).toMatchObject([
    {
      index: 0,
      route: "POST /notes",
      reply: { outcome: "ok" },
      isOutdated: false,
      points: points("request INSERT notes 1", "reply INSERT notes 1"),
      changes: [{ key: "notes", added: [["1", "'a'"]], removed: [] }],
    },
    { index: 1, route: "GET /notes/{id}", changes: [] },
  ]);
});

test("the statements that closely follow a reply belong to its step", async () => {
  const { record } = benchOf({
    routes: { "POST /notes": async ({ insert, later }) => later(0.01, () => insert("notes")) },
  });
  expect((await record()).steps[0]?.changes).toHaveLength(1);
});

test("a step is outdated if a later request changes the schema", async () => {
  let schema = "first";
  const migrate = async (): Promise<void> => {
    schema = "second";
  };
  const { record } = benchOf({
    routes: { "POST /notes": addNote, "POST /migrate": migrate },
    recording: ["POST /notes", "POST /migrate", "POST /notes"],
    stores: { survey: async () => schema },
  });
  expect((await record()).steps.map(({ isOutdated }) => isOutdated)).toEqual([true, true, false]);
});

test.each([
  ["a table that gets rows without any request is restless", Infinity, 0],
  ["a table that only the end of the start fills is not restless", 1, 1],
])("%s", async (_, runs, compared) => {
  const { bench, record } = benchOf({
    routes: { "POST /notes": addNote },
    timer: [5, async ({ insert, visit }) => visit <= runs && insert("beats")],
  });
  await record();
  expect(
    bench.restless.changesBetween(snapshotOf({}), snapshotOf({ beats: ["9 a"] })),
  ).toHaveLength(compared);
});

test("the wire is idle only in the second wait, and forgets the expiries of the start", async () => {
  const isIdle: boolean[] = [];
  const { bench, record } = benchOf({
    routes: { "POST /notes": addNote },
    timer: [10, async () => isIdle.push(bench.wire.isIdle === true)],
  });
  bench.wire.mayExpire = true;
  await record();
  expect([isIdle, bench.wire.isIdle, bench.wire.mayExpire]).toEqual([[false, true], false, false]);
});

test("a document of OpenAPI that cannot be read leaves no verdict", async () => {
  const workload = {
    tests: undefined,
    openapi: "missing.yaml",
    write: "PUT /",
    headers: [],
    setup: [],
  };
  const error = await benchOf({ routes: {}, workload })
    .record()
    .catch((each) => each);
  expect(error).toBeInstanceOf(NoVerdict);
  expect(error.message).toBe("--openapi missing.yaml is no file of the project");
});

test("the command of --tests takes the place of a document", async () => {
  const { record } = benchOf({
    routes: { "POST /notes": addNote },
    workload: { openapi: "missing.yaml" },
  });
  expect((await record()).steps).toHaveLength(1);
});
