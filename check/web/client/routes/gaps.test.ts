import { expect, test } from "vitest";
import { callOf } from "../../../client/testing/http.js";
import { flattened } from "../../../client/testing/results.js";
import { A } from "../../../client/testing/scripted.js";
import type { Snapshot } from "../stores/index.js";
import { VIEW_LENGTH_MAX } from "../trials/index.js";
import { changesBetween } from "./changes.js";
import { routesOfCalls } from "./names.js";
import { Restless } from "./restless.js";
import { tryRoutes } from "./run.js";
import { type Application, benchOf, type Handler, listOf } from "./testing/application.js";
import { addNote, atomicOrder, racyCount } from "./testing/handlers.js";

const NOTES = { "POST /notes": addNote, "GET /notes": listOf("notes") };

async function tried(application: Application) {
  const { bench, finish } = benchOf(application);
  return flattened(await finish(tryRoutes(bench, [A])));
}

const both: Handler = ({ insert }) => insert(["notes", "beats"]);
const beats = { timer: [5, ({ insert }) => insert("beats")] } satisfies Partial<Application>;
const stock = { rows: { stock: ["5"] } };

test.each<[string, Application, object]>([
  [
    "a lost update that no read can judge",
    { ...stock, routes: { "POST /stock": racyCount } },
    { gaps: [expect.stringContaining("no read shows its effect")] },
  ],
  [
    "a note, if some reads of its tables were not sent",
    {
      ...stock,
      routes: {
        "POST /stock": async (each) => {
          await racyCount(each);
          await addNote(each);
        },
        ...Object.fromEntries([..."abcdefghijk"].map((name) => [`GET /${name}`, listOf("notes")])),
      },
    },
    { gaps: [expect.stringContaining("not all reads were sent")] },
  ],
  [
    "a note, if a read is too large to be compared",
    {
      ...stock,
      routes: {
        "POST /stock": async (each) => {
          await racyCount(each);
          await addNote(each);
        },
        "GET /notes": listOf("notes"),
        "GET /stock": async (each) => {
          await listOf("stock")(each);
          return `200 ${"x".repeat(VIEW_LENGTH_MAX)}`;
        },
      },
    },
    { gaps: [expect.stringContaining("too large")] },
  ],
  [
    "a write to a table that a timer fills",
    { ...beats, routes: { ...NOTES, "POST /notes": both } },
    { gaps: [expect.stringContaining("its change of beats is not compared")] },
  ],
  [
    "a route that writes only to such a table",
    { ...beats, routes: { "POST /beats": ({ insert }) => insert("beats"), ...NOTES } },
    { untested: expect.stringContaining("its change of beats is not compared") },
  ],
  [
    "a write that changes no row",
    { routes: { "POST /x": ({ touch }) => touch("UPDATE history"), ...NOTES } },
    { untested: expect.stringContaining('although it sent "UPDATE history"') },
  ],
  [
    "a write to another service alone",
    { routes: { "POST /x": ({ touch }) => touch("insert", { peer: "mongo" }), ...NOTES } },
    { untested: "it writes to mongo, which cannot be rewound" },
  ],
  [
    "the acknowledgement of a stream",
    { routes: { "POST /x": ({ touch }) => touch("XACK jobs g 1"), ...NOTES } },
    { untested: expect.stringContaining("stream") },
  ],
  [
    "a second kind of request that cannot be repeated",
    {
      routes: {
        ...NOTES,
        "POST /notes": async (each) =>
          `${each.call.body}` === "a"
            ? atomicOrder(each)
            : each.visit > 2
              ? "403 used"
              : addNote(each),
      },
      recording: ["POST /notes a", "POST /notes b", "GET /notes"],
    },
    { gaps: [expect.stringMatching(/^only 1 of its 2 kinds .* "403 used"/)] },
  ],
])("%s is named", async (_, application, row) => {
  expect((await tried(application)).routes?.[0]).toMatchObject(row);
});

test("a GET that stores is named", async () => {
  const { routes } = await tried({ routes: { ...NOTES, "GET /close": atomicOrder } });
  expect(routes?.[1]).toMatchObject({
    name: "GET /close",
    untested: expect.stringContaining("orders"),
  });
});

test("a search, a login that moves a time, and a timer's own table leave no gap", async () => {
  const login: Handler = ({ update, visit }) => update("stock", `2027-01-05 00:00:0${visit}`);
  const { routes, rowless } = await tried({
    ...beats,
    rows: { stock: ["2027-01-04 00:00:00"], sessions: ["a"] },
    routes: {
      "POST /search": listOf("notes"),
      "POST /login": login,
      "GET /": ({ update, visit }) => update("sessions", `${visit}`),
      ...NOTES,
    },
  });
  expect(routes).toEqual([{ name: "POST /notes", position: 0, trials: 4, notes: [] }]);
  expect(rowless).toEqual(["POST /search", "POST /login"]);
});

test("a table that cannot be put back takes the verdict only from the routes that change it", async () => {
  const { bench, finish } = benchOf({ routes: { ...NOTES, "POST /orders": atomicOrder } });
  const { rewind, read } = bench.stores;
  bench.stores.rewind = async (to) => {
    const lines = (await read()).tables.get("lines");
    await rewind({
      ...to,
      tables: new Map([...to.tables, ...(lines ? [["lines", lines] as const] : [])]),
    });
    return false;
  };
  expect(flattened(await finish(tryRoutes(bench, [A]))).routes).toMatchObject([
    { name: "POST /notes", trials: 4 },
    {
      name: "POST /orders",
      untested: expect.stringContaining("the rows of lines cannot be put back"),
    },
  ]);
});

const table = (columns: string[], rows: string[], isOfKeys?: true): Snapshot => ({
  counters: new Map(),
  tables: new Map([["t", { name: "products", columns, rows, ...(isOfKeys && { isOfKeys }) }]]),
});

function afterTimer(from: Snapshot, to: Snapshot): Restless {
  const restless = new Restless();
  for (const change of changesBetween(from, to)) restless.learn(change);
  return restless;
}

test("a timer that stamps rows hides only that column", () => {
  const at = (row: string) => table(["id", "stock", "checked"], [row]);
  const restless = afterTimer(at("1,5,1"), at("1,5,2"));
  expect(restless.changesBetween(at("1,5,2"), at("1,5,3"))).toEqual([]);
  expect(restless.changesBetween(at("1,5,2"), at("1,4,3"))).toMatchObject([
    { added: [["1", "4", "*"]] },
  ]);
  const hidden = (text: string) => restless.hiddenBetween(at("1,5,2"), at("1,4,3"), [text]);
  expect(hidden("UPDATE products SET stock = 4")).toEqual([]);
  expect(hidden("UPDATE users SET checked = 3")).toEqual([]);
  expect(hidden("UPDATE products SET stock = 4, checked = 3")).toEqual(["products.checked"]);
});

test("a timer that sets one key hides only that key", () => {
  const at = (beat: number, votes: number) =>
    table(["key", "value"], [`'beat',${beat}`, `'votes',${votes}`], true);
  const restless = afterTimer(at(1, 1), at(2, 1));
  expect(restless.changesBetween(at(2, 1), at(3, 2))).toMatchObject([
    { added: [["'votes'", "2"]] },
  ]);
  expect(restless.hiddenBetween(at(2, 1), at(3, 2), ["INCR votes"])).toEqual([]);
  expect(restless.hiddenBetween(at(2, 1), at(3, 2), ["INCR beat"])).toEqual(["beat"]);
});

test.each([
  [
    ["POST /?action=book&id=7 a", "POST /?action=film a"],
    ["POST /?action=book", "POST /?action=film"],
  ],
  [
    ["POST /rpc action=add&text=a", "POST /rpc action=drop"],
    ["POST /rpc?action=add", "POST /rpc?action=drop"],
  ],
  [
    ['POST /rpc {"method":"add"}', 'POST /rpc {"method":"drop"}'],
    ["POST /rpc?method=add", "POST /rpc?method=drop"],
  ],
  [
    ["POST /notes?lang=en a", "POST /notes?lang=en b"],
    ["POST /notes", "POST /notes"],
  ],
  [
    ["POST /users?name=ann", "POST /users?name=bob"],
    ["POST /users", "POST /users"],
  ],
  [
    ["POST /in?token=abc", "POST /in?token=def"],
    ["POST /in", "POST /in"],
  ],
  [
    ["GET /find?q=tea", "GET /find?q=milk"],
    ["GET /find", "GET /find"],
  ],
])("the requests %j have the routes %j", (lines, names) => {
  expect(
    routesOfCalls(
      lines.map((line) => callOf(line)),
      [],
      new Set(["ann", "bob"]),
    ),
  ).toEqual(names);
});

test.each([
  ["a login", "POST /login password=a", "stock", undefined],
  ["a sign-up", "POST /login password=a", "orders", [expect.stringContaining("no read shows")]],
  [
    "a request without a password",
    "POST /login a=b",
    "stock",
    [expect.stringContaining("no read shows")],
  ],
])(
  "what %s leaves half done is a gap only if it does more than log in",
  async (_, line, table, gaps) => {
    const login: Handler = async ({ insert, update }) => {
      await (table === "stock" ? update(table, "seen") : insert(table));
      await insert("sessions");
    };
    const { routes } = await tried({
      ...stock,
      routes: { "POST /login": login },
      recording: [line],
    });
    expect([routes?.[0]?.notes.length, routes?.[0]?.gaps]).toEqual([1, gaps]);
  },
);
