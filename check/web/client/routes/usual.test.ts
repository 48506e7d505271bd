import { describe, expect, test } from "vitest";
import { Untested, WATCH } from "./bench.js";
import type { Step } from "./record.js";
import { type Application, benchOf, type Handler } from "./testing/application.js";
import { addNote, racySignUp } from "./testing/handlers.js";
import { learn } from "./usual.js";

/** The recording is the first visit of a handler, and the probe the second. Then come two rounds of two. */
async function learned(own: Handler, next?: Handler, more: Partial<Application> = {}, fields = {}) {
  const routes = { "POST /own": own, ...(next && { "POST /next": next }) };
  const { bench, finish, record } = benchOf({ routes, ...more });
  const [step, other] = (await record()).steps;
  return finish(learn(bench, { ...(step as Step), ...fields }, other));
}

const withCall =
  (text: string, fields: object): Handler =>
  async ({ insert, touch }) => {
    await insert("notes");
    await touch(text, fields);
  };
const paying = withCall("POST /charges", { peer: "payments" });
const withFile = (text: string) => withCall(text, { kind: "file call" });
const DIFFERENT = "it has different effects on the same rows, so it needs something else too";

describe("a request is not tested", () => {
  test.each<[string, Handler, string, Partial<Application>?, object?]>([
    [
      "if the schema has changed",
      addNote,
      "the schema has changed since it was sent",
      {},
      { isOutdated: true },
    ],
    [
      "if its ticket is only in the server's memory",
      async (each) => (each.visit > 1 ? "403 used" : addNote(each)),
      'it got "403 used" after its rows were put back, so it needs something else too',
    ],
    [
      "if it changes other rows than in the recording",
      ({ visit, insert }) => insert(visit > 1 ? "orders" : "notes"),
      "it changes other rows than in the recording after its rows were put back",
    ],
    [
      "if two first executions differ",
      ({ visit, insert }) => insert(visit === 3 ? "orders" : "notes"),
      DIFFERENT,
    ],
    [
      "if two second executions differ",
      ({ visit, insert }) => insert(visit === 4 ? "orders" : "notes"),
      DIFFERENT,
    ],
    [
      "if it is refused later",
      (each) => addNote(each).then(() => each.visit > 2 && "403 used"),
      DIFFERENT,
    ],
    ["if it loses its effect later", async (each) => each.visit <= 2 && addNote(each), DIFFERENT],
    ["if it writes to another service", paying, "it writes to payments, which cannot be rewound"],
    [
      "if it writes to a database that refuses Orrery",
      paying,
      "it writes to payments, which cannot be rewound (wrong password)",
      { stores: { refusals: new Map([["payments", "wrong password"]]) } },
    ],
    [
      "if it stores an upload",
      withFile("write a.png"),
      "it changes a file, which cannot be put back (write a.png)",
      { stores: { hasFiles: true } },
    ],
    [
      "if it writes to a file of SQLite that is not rewound",
      withFile("write app.db"),
      "it changes a file, which cannot be put back (write app.db)",
    ],
  ])("%s", async (_, handler, message, more = {}, fields = {}) => {
    const error = await learned(handler, undefined, more, fields).catch((each) => each);
    expect(error).toBeInstanceOf(Untested);
    expect(error.message).toBe(message);
  });
});

test.each<[string, Handler, Partial<Application>?]>([
  ["a column that varies is no obstacle", ({ insert, visit }) => insert("notes", `token ${visit}`)],
  [
    "a file of SQLite that is rewound is no obstacle",
    withFile("write app.db"),
    { stores: { hasFiles: true } },
  ],
])("%s", async (_, handler, more = {}) => {
  expect((await learned(handler, undefined, more)).rivals).toHaveLength(1);
});

test("a request has its states after one and two executions, and their twins have other ids", async () => {
  const { once, twice, twins, delay, effects } = await learned(addNote);
  const rows = [once, twice, twins.get(once)].map((state) => state?.tables.get("notes")?.rows);
  expect(rows).toEqual([["1,'a'"], ["1,'a'", "2,'a'"], ["1001,'a'"]]);
  expect(twins.get(once)?.counters.get("orders")).toBe("0");
  expect([delay, effects.effectOf(once)]).toEqual([0, "a new row in notes (id=*, text='a')"]);
});

test("the work of a worker belongs to the effect", async () => {
  const { delay, once } = await learned(async ({ insert, later }) => {
    await insert("orders");
    later(5, () => insert("lines"));
  });
  expect([delay, once.tables.get("lines")?.rows.length]).toEqual([WATCH, 1]);
});

test("a statement that only one execution has is no point", async () => {
  const { points } = await learned(async ({ visit, select, insert }) => {
    if (visit === 5) await select("version");
    await insert("notes");
  });
  expect(points.map(({ name }) => name)).toEqual([
    "request INSERT notes 1",
    "reply INSERT notes 1",
  ]);
});

describe("the orders of two requests", () => {
  const withLine: Handler = async ({ select, insert }) =>
    (await select("lines")).length > 0 ? "409 closed" : insert("notes");
  const addLine: Handler = ({ insert }) => insert("lines");

  test.each<[string, Handler, Handler | undefined, string[]]>([
    [
      "confirm a request twice if its repetition is taken",
      addNote,
      undefined,
      ["both: notes notes", "own: notes", "other: notes", "none: "],
    ],
    [
      "never confirm a request twice if its repetition is refused",
      racySignUp,
      undefined,
      ["own: notes", "own: notes", "other: notes", "none: "],
    ],
    [
      "confirm both if neither is in the way",
      addNote,
      addLine,
      ["both: lines notes", "both: lines notes", "own: notes", "other: lines", "none: "],
    ],
    [
      "refuse the request after a rival that is in its way",
      withLine,
      addLine,
      ["both: lines notes", "other: lines", "own: notes", "other: lines", "none: "],
    ],
    [
      "refuse the rival after a request that is in its way",
      addLine,
      withLine,
      ["own: lines", "both: lines notes", "own: lines", "other: notes", "none: "],
    ],
  ])("%s", async (_, own, next, expected) => {
    const { rivals, effects } = await learned(own, next);
    const orders = rivals.at(-1)?.orders.map(({ state, own, other }) => {
      const who = own ? (other ? "both" : "own") : other ? "other" : "none";
      return `${who}: ${
        effects
          .effectOf(state)
          .match(/notes|lines/g)
          ?.join(" ") ?? ""
      }`;
    });
    expect(orders).toEqual(expected);
  });

  test.each<[string, Handler]>([
    ["is refused", (each) => addLine(each).then(() => "403 no")],
    ["stores nothing", async () => {}],
    ["writes to another service", paying],
    ["varies if it comes first", ({ visit, insert }) => insert(visit === 2 ? "orders" : "lines")],
    ["varies if it comes second", ({ visit, insert }) => insert(visit === 4 ? "orders" : "lines")],
  ])("leave out a rival that %s", async (_, next) => {
    expect((await learned(addNote, next)).rivals.map(({ step }) => step.url)).toEqual(["/own"]);
  });
});
