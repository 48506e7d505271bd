import { expect, test } from "vitest";
import type { Reply } from "../../../client/protocols.js";
import type { Snapshot } from "../stores/index.js";
import type { Point } from "../trials/index.js";
import { Effects } from "./effects.js";
import { type Court, type Difference, judgeFault, judgeRace } from "./judge.js";
import { routeOf } from "./names.js";
import { rivalOf, routesOf, viewsOf } from "./plan.js";
import type { Step } from "./record.js";
import { Restless } from "./restless.js";
import { snapshotOf as rows } from "./testing/application.js";
import type { Usual } from "./usual.js";
import { whyNotUndone } from "./usual.js";

const reply = (status: number): Reply => ({
  outcome: status < 300 ? "ok" : "error",
  status,
  body: "{}",
});

const NONE = rows({});
const ONCE = rows({ orders: ["1 a"], lines: ["1 tea"] });
const TWICE = rows({ orders: ["1 a", "2 a"], lines: ["1 tea", "2 tea"] });
const HALF = rows({ orders: ["1 a"] });
const HALF_AND_ONCE = rows({ orders: ["1 a", "2 a"], lines: ["1 tea"] });

/** @param sees - whether a read tells a state from the allowed ones */
function court({
  sees = true as boolean | ((state: Snapshot) => boolean),
  breaks = false,
  retried = HALF_AND_ONCE,
  method = "POST",
  before = NONE,
  once = ONCE,
  twice = TWICE,
} = {}): Court {
  const effects = new Effects(before);
  effects.learn(ONCE, rows({ orders: ["1001 a"], lines: ["1001 tea"] }));
  const shows = (state: Snapshot) => (typeof sees === "function" ? sees(state) : sees);
  return {
    usual: { step: { method }, effects, reply: reply(201), once, twice } as unknown as Usual,
    views: {
      difference: async (state, _, onlyErrors) =>
        (onlyErrors ? breaks : shows(state)) ? ["a read"] : null,
    },
    retry: async () => ({ reply: reply(201), state: retried }),
  };
}

const verdictOf = (difference: Difference | null) =>
  difference && `${difference.shown === null ? "note" : "FAIL"} ${difference.kind}`;

test.each([
  ["all or nothing", 500, NONE, {}, null],
  ["a lost reply", 500, ONCE, {}, null],
  ["other ids", 201, rows({ orders: ["5 a"], lines: ["9 tea"] }), {}, null],
  ["a confirmed request without effect", 201, NONE, {}, "FAIL wrong-effect"],
  ["a confirmed request with two effects", 201, TWICE, {}, "FAIL wrong-effect"],
  ["a difference that no read shows", 201, HALF, { sees: false }, "note wrong-effect"],
  [
    "a confirmed delete that removes nothing",
    201,
    ONCE,
    { sees: false, method: "DELETE", before: ONCE, once: NONE },
    "FAIL wrong-effect",
  ],
  [
    "a confirmed update that no read misses",
    201,
    ONCE,
    { sees: false, before: ONCE, once: NONE },
    "note wrong-effect",
  ],
  [
    "a confirmed delete that only adds a mark",
    201,
    NONE,
    { sees: false, method: "DELETE" },
    "note wrong-effect",
  ],
  ["leftovers after a retry", 500, HALF, {}, "FAIL half-done"],
  ["leftovers that a retry completes", 500, HALF, { retried: ONCE }, "note half-done"],
  ["leftovers that break a read", 500, HALF, { retried: ONCE, breaks: true }, "FAIL half-done"],
  [
    "a number that is used up",
    500,
    HALF,
    { sees: (state: Snapshot) => state !== HALF },
    "note half-done",
  ],
  [
    "unseen leftovers that block the retry",
    500,
    HALF,
    { sees: (state: Snapshot) => state !== HALF, retried: rows({ orders: ["1 a"] }), twice: ONCE },
    "FAIL half-done",
  ],
])("after a fault: %s", async (_, status, state, given, expected) => {
  expect(
    verdictOf(await judgeFault(court(given), { cause: "", reply: reply(status), state })),
  ).toBe(expected);
});

test.each([
  ["both orders allow both", true, [201, 201], TWICE, {}, null],
  ["a lost update", true, [201, 201], ONCE, {}, "FAIL race"],
  ["a lost update that no read shows", true, [201, 201], ONCE, { sees: false }, "note race"],
  ["one is refused", true, [201, 409], ONCE, {}, null],
  ["a confirmed one is lost", true, [500, 201], NONE, {}, "FAIL race"],
  ["both pass a check", false, [201, 201], TWICE, { sees: false }, "FAIL race"],
  ["both pass a check, with one effect", false, [201, 201], ONCE, {}, null],
  [
    "two deletes leave two entries in a history",
    false,
    [201, 201],
    TWICE,
    { sees: false, method: "DELETE" },
    "note race",
  ],
])("in a race: %s", async (_, takesSecond, [own = 0, other = 0], state, given, expected) => {
  const each = court(given);
  const orders = [
    { state: takesSecond ? TWICE : ONCE, own: true, other: takesSecond },
    { state: ONCE, own: true, other: false },
    { state: ONCE, own: false, other: true },
    { state: NONE, own: false, other: false },
  ];
  const rival = { step: each.usual.step, reply: reply(201), orders };
  expect(
    verdictOf(
      await judgeRace(each, rival, { cause: "", reply: reply(own), other: reply(other), state }),
    ),
  ).toBe(expected);
});

test("only whether a time is set counts, and a restless table does not", () => {
  const at = (second: number, beat = "x") =>
    rows({ users: [`1 2027-01-05 00:00:0${second}.5+00`], beats: [`1 ${beat}`] });
  const restless = new Restless();
  restless.leaveOut("beats");
  expect(new Effects(at(1), restless).effectOf(at(2, "y"))).toBe("");
  expect(new Effects(rows({ users: ["1 "], beats: ["1 x"] })).effectOf(at(2))).toContain("(time)");
});

test("a read gets the id that the new row has in each state", () => {
  const { effects } = court().usual;
  expect([...effects.idsIn(rows({ orders: ["7 a"] }), ONCE)]).toEqual([["1", "7"]]);
});

test.each([
  ["/orders/17/lines?x=1", "", "POST /orders/{id}/lines"],
  ["/teams/red%20ones", "", "POST /teams/{id}"],
  ["/red ones/v2/", "", "POST /red ones/v2/"],
  ["/users/me", "", "POST /users/me"],
  ["/users/ann", "", "POST /users/{name}"],
  [
    "/graphql",
    '{"query":"mutation M($a: ID) {\\n made: addNote(a: $a) { id } }"}',
    "POST /graphql addNote",
  ],
])("the route of %s", (url, body, name) => {
  const call = { method: "POST", url, body: Buffer.from(body) };
  expect(routeOf(call, ["/users/{name}", "/users/me"], new Set(["red ones"]))).toBe(name);
});

const point = (text: string, peer = "db", host = "web", kind = "request") =>
  ({
    kind,
    peer,
    caller: { host },
    statement: { text, shape: text, mayWrite: !text.startsWith("SELECT") },
  }) as Point;

test.each([
  [[point("INSERT")], undefined],
  [
    [point("INSERT"), point("POST /charges", "payments")],
    "it writes to payments, which cannot be rewound",
  ],
  [[point("POST /orders", "web", "nginx"), point("INSERT")], undefined],
  [[point("SELECT", "search")], undefined],
  [
    [point("write media/a.png", "web", "web", "file call")],
    "it changes a file, which cannot be put back (write media/a.png)",
  ],
  [[point("utimes wgunicorn-a1", "web", "web", "file call")], undefined],
  [[point("write /tmp/upload", "web", "web", "file call")], undefined],
])("what a rewind does not undo: case %#", (points, reason) => {
  expect(
    whyNotUndone(points, { hosts: new Set(["db"]), refusals: new Map(), hasFiles: false }),
  ).toBe(reason);
});

test("each route gets its request with the most tables first, the next write as a rival, and the reads of its tables", () => {
  const steps = (
    [
      ["POST /orders", 201, "INSERT orders", ["orders"]],
      ["POST /orders", 201, "INSERT orders", ["orders", "lines"]],
      ["GET /users", 200, "SELECT users", []],
      ["GET /health", 200, "", []],
      ["DELETE /orders", 409, "SELECT orders", []],
      ["POST /login", 200, "UPDATE users", []],
      ["GET /orders", 200, "SELECT orders", []],
    ] as const
  ).map(([route, status, statement, tables], index) => ({
    index,
    route,
    method: route.split(" ")[0],
    url: route.split(" ")[1],
    body: Buffer.from(""),
    reply: reply(status),
    points: statement ? [point(statement)] : [],
    changes: tables.map((name) => ({ key: name, table: { name }, added: [[]], removed: [] })),
    isOutdated: false,
  })) as unknown as Step[];
  expect(
    routesOf(steps).map((each) => [
      each.name,
      each.steps.map(({ index }) => index),
      each.refused?.index,
    ]),
  ).toEqual([
    ["POST /orders", [1, 0], undefined],
    ["DELETE /orders", [], 4],
    ["POST /login", [], undefined],
  ]);
  expect([0, 1].map((index) => rivalOf(steps[index] as Step, steps)?.index)).toEqual([
    undefined,
    4,
  ]);
  expect(viewsOf(steps[1] as Step, steps, true).map(({ route }) => route)).toEqual([
    "GET /orders",
    "GET /users",
  ]);
});
