import { expect, test } from "vitest";
import type { Snapshot } from "../stores/index.js";
import type { Step } from "./record.js";
import {
  type Application,
  benchOf,
  type Handler,
  listOf,
  snapshotOf,
} from "./testing/application.js";
import { addNote } from "./testing/handlers.js";
import { learn } from "./usual.js";
import { Views } from "./views.js";

const LIST = listOf("notes");
const notes = (...rows: string[]): Snapshot => snapshotOf({ notes: rows });

/** The recording adds one note, and all its other requests are reads. */
async function viewsOf(reads: Application["routes"], more: Partial<Application> = {}) {
  const { bench, finish, record, counts } = benchOf({
    routes: { "POST /notes": addNote, ...reads },
    ...more,
  });
  const { steps } = await record();
  const step = steps.find(({ method }) => method === "POST") as Step;
  const usual = await finish(learn(bench, step, undefined));
  const views = new Views(
    bench,
    usual,
    steps.filter((each) => each !== step),
  );
  const isSeen = await finish(views.learn());
  const difference = (state: Snapshot, onlyErrors = false, allowed = [usual.once]) =>
    finish(views.difference(state, allowed, onlyErrors));
  return { isSeen, difference, counts, usual };
}

const byId =
  (table: string): Handler =>
  async ({ select, call }) => {
    const row = (await select(table)).find(({ id }) => call.url.endsWith(`/${id}`));
    return row ? `200 ${JSON.stringify(row)}` : "404 no";
  };
const withField =
  (name: string, value: (visit: number, rows: readonly { id: number }[]) => number): Handler =>
  async ({ select, visit }) => {
    const rows = await select("notes");
    return `200 ${JSON.stringify({ rows, [name]: value(visit, rows) })}`;
  };
const breaksWith =
  (reply: string): Handler =>
  async (each) =>
    (await each.select("notes")).some(({ text }) => text === "bad") ? reply : LIST(each);

test.each<[string, Application["routes"], boolean]>([
  ["a list of its table shows a request", { "GET /notes": LIST }, true],
  ["a list of another table does not show a request", { "GET /orders": listOf("orders") }, false],
  [
    "a field that always varies does not show a request",
    { "GET /now": async ({ visit }) => `200 {"now":${visit}}` },
    false,
  ],
  [
    "a status that varies does not show a request",
    { "GET /now": async ({ visit }) => (visit % 2 ? "500 oops" : "200 {}") },
    false,
  ],
  ["nothing shows a request if there is no read", {}, false],
])("%s", async (_, reads, isSeen) => {
  expect((await viewsOf(reads)).isSeen).toBe(isSeen);
});

test.each<[string, Handler, Snapshot, boolean, Partial<Application>?]>([
  ["a missing row shows", LIST, notes(), true],
  ["a second row shows", LIST, notes("1 a", "2 a"), true],
  ["another text shows", LIST, notes("1 b"), true],
  ["another id does not show", LIST, notes("7 a"), false],
  ["an ignored field does not show", LIST, notes("1 b"), false, { workload: { ignore: ["text"] } }],
  ["a row that admits its failure does not show", LIST, notes("1 cancelled"), false],
  [
    "a field that varies by itself does not show",
    withField("now", (visit) => visit),
    notes("1 a"),
    false,
  ],
  [
    "a field that follows the ids does not show",
    withField("last", (_, rows) => rows[0]?.id ?? 0),
    notes("7 a"),
    false,
  ],
  [
    "a change in the server's memory does not show",
    withField("cached", (visit) => Number(visit > 4)),
    notes("1 a"),
    false,
  ],
  [
    "a field that begins to vary does not show",
    withField("now", (visit) => Math.max(visit, 4)),
    notes("1 a"),
    false,
  ],
  [
    "a field that varies only in the state in doubt does not show",
    withField("now", (visit, rows) => (rows[0]?.id === 7 ? visit : 0)),
    notes("7 a"),
    false,
  ],
])("%s", async (_, read, state, shows, more = {}) => {
  const { difference } = await viewsOf({ "GET /notes": read }, more);
  expect((await difference(state)) !== null).toBe(shows);
});

test("a state shows only if it differs from each allowed one", async () => {
  const { difference, usual } = await viewsOf({ "GET /notes": LIST });
  const allowed = [usual.once, usual.twice];
  expect(await difference(notes("3 a", "4 a"), false, allowed)).toBeNull();
  expect((await difference(notes(), false, allowed))?.[0]).toContain("GET /notes got");
});

test.each([
  ["500 oops", true],
  ["silent", true],
  ["403 no", false],
  ["200 []", false],
])("whether a read that gets %j counts as broken is %s", async (reply, isBroken) => {
  const { difference, counts } = await viewsOf({ "GET /notes": breaksWith(reply) });
  expect((await difference(notes("1 bad"), true)) !== null).toBe(isBroken);
  expect(counts.recoveries > 0).toBe(reply === "silent");
});

test("rows that repair a read do not break it", async () => {
  const { difference } = await viewsOf({ "GET /notes": breaksWith("500 oops") });
  expect(await difference(notes("1 a"), true, [notes("1 bad")])).toBeNull();
});

test("a read of the new row follows its id", async () => {
  const recording = ["POST /notes", "GET /notes/1"];
  const { difference, isSeen } = await viewsOf({ "GET /notes/{id}": byId("notes") }, { recording });
  expect([isSeen, await difference(notes("7 a"))]).toEqual([true, null]);
  expect((await difference(notes("7 b")))?.join()).toContain("GET /notes/7 got");
});

test.each([
  ["a read of another row with the same number keeps its id", ["POST /notes", "GET /orders/1"]],
  ["a read from before the request keeps its id", ["GET /orders/1", "POST /notes"]],
])("%s", async (_, recording) => {
  const { difference } = await viewsOf(
    { "GET /orders/{id}": byId("orders") },
    { recording, rows: { orders: ["x"] } },
  );
  expect(await difference(snapshotOf({ notes: ["7 a"], orders: ["1 x"] }))).toBeNull();
  expect((await difference(snapshotOf({ notes: ["7 a"], orders: ["1 y"] })))?.join()).toContain(
    "GET /orders/1 got",
  );
});

test("a read has the login of the write, and its own other headers", async () => {
  const headers = {
    "POST /notes": { cookie: "ann", accept: "form" },
    "GET /notes": { cookie: "bob", accept: "json" },
  };
  const own: Handler = async (each) => {
    const { cookie, accept } = each.call.headers;
    return cookie === "ann" && accept === "json" ? LIST(each) : "200 []";
  };
  expect((await viewsOf({ "GET /notes": own }, { headers })).isSeen).toBe(true);
});

test("a state that looks like an allowed one is read only once", async () => {
  let reads = 0;
  const counting: Handler = (each) => {
    reads++;
    return LIST(each);
  };
  const { difference, usual } = await viewsOf({ "GET /notes": counting });
  reads = 0;
  await difference(notes("7 a"));
  expect(reads).toBe(1);
  await difference(notes("7 a", "8 a"), false, [usual.twice]);
  await difference(notes("7 a", "8 a"), false, [usual.twice]);
  expect(reads).toBe(4);
});

test("a read whose status varies does not keep the others from being learned", async () => {
  const flaky: Handler = async ({ visit }) => (visit % 2 ? "500 oops" : "200 {}");
  const { isSeen } = await viewsOf({
    "GET /flaky": flaky,
    "GET /now": async ({ visit }) => `200 {"now":${visit}}`,
  });
  expect(isSeen).toBe(false);
});

test("a field that varies only after two requests does not show", async () => {
  const read = withField("second", (_, rows) => rows[1]?.id ?? 0);
  const { difference, usual } = await viewsOf({ "GET /notes": read });
  expect(await difference(notes("7 a", "8 a"), false, [usual.twice])).toBeNull();
});
