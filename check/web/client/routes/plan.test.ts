import { expect, test } from "vitest";
import { callOf } from "../../../client/testing/http.js";
import { pointOf } from "../../../client/testing/points.js";
import { replyOf } from "../../../client/testing/scripted.js";
import { rivalOf, routesOf, viewsOf } from "./plan.js";
import type { Step } from "./record.js";

/** `+notes` adds a row to that table, `-notes` removes one, and `?notes` only reads it. A reply of `open` has not come. */
type Line = readonly [request: string, tables?: string, reply?: string, fields?: object];

function stepsOf(lines: readonly Line[]): Step[] {
  return lines.map(([request, tables = "", reply = "200 ok", fields], index) => {
    const uses = tables.match(/\S+/g)?.map((use) => ({ sign: use[0], name: use.slice(1) })) ?? [];
    const call = callOf(request);
    return Object({
      ...call,
      index,
      route: `${call.method} ${call.url.replace(/\d+/, "{id}")}`,
      reply: reply === "open" ? null : { ...replyOf(reply), headers: { location: "/login" } },
      points: uses.map(({ sign, name }) =>
        pointOf("request", `${sign === "?" ? "SELECT" : "WRITE"} ${name}`),
      ),
      changes: uses
        .filter(({ sign }) => sign !== "?")
        .map(({ sign, name }) => ({
          key: name,
          table: { name },
          added: sign === "+" ? [[]] : [],
          removed: sign === "-" ? [[]] : [],
        })),
      isOutdated: false,
      ...fields,
    });
  });
}

const post = (tables: string, reply?: string, fields?: object): Line => [
  "POST /a",
  tables,
  reply ?? "200 ok",
  fields ?? {},
];

test.each<[string, Line[], number[], number?]>([
  ["the first of its requests that change the same tables", [post("+a"), post("+a")], [0]],
  [
    "an update beside a request that only adds and one that only removes",
    [
      post("+a"),
      post("-a"),
      post("+a", undefined, { changes: [{ key: "a", added: [[]], removed: [[]] }] }),
    ],
    [0, 1, 2],
  ],
  ["both a request that adds rows and one that removes them", [post("+a"), post("-a")], [0, 1]],
  [
    "at most six requests, those with the most tables first",
    ["+a", "+b", "+c", "+a +b", "+d", "+e", "+f"].map((tables) => post(tables)),
    [3, 0, 1, 2, 4, 5],
  ],
  [
    "a request under the present schema before an outdated one",
    [post("+a", undefined, { isOutdated: true }), post("+a")],
    [1],
  ],
  [
    "no refused request, even if that has changed a row",
    [post("+a", "403 no"), post("+a", "409 no")],
    [],
    1,
  ],
  ["a confirmed request beside a refused one", [post("+a"), post("", "409 no")], [0]],
  ["a request that stores and then leads to the login page", [post("+a", "302 see")], [0], 0],
])("a route gets %s", (_, lines, indexes, refused = undefined) => {
  const [route] = routesOf(stepsOf(lines));
  expect([route?.steps.map(({ index }) => index), route?.refused?.index]).toEqual([
    indexes,
    refused,
  ]);
});

test("GET, HEAD and OPTIONS are no routes, even if they change rows", () => {
  expect(routesOf(stepsOf([["GET /a", "+a"], ["HEAD /a"], ["OPTIONS /a"]]))).toEqual([]);
});

test.each<[string, Line[], number?]>([
  [
    "the next write of its table is a rival",
    [
      ["GET /a", "?a"],
      ["POST /b", "+a"],
    ],
    2,
  ],
  [
    "a write that changes its table unseen is a rival",
    [["POST /b", "+b +a", "200 ok", { points: [] }]],
    1,
  ],
  ["a refused write that reads its table is a rival", [["POST /b", "?A", "409 no"]], 1],
  ["the same route with another body is a rival", [["POST /a {}", "+a"]], 1],
  ["the same URL with another method is a rival", [["PUT /a", "+a"]], 1],
  ["the same request is no further rival", [post("+a")]],
  [
    "a write of other tables is no rival, and neither is a later write",
    [
      ["POST /b", "+b"],
      ["POST /c", "+a"],
    ],
  ],
  ["a request that stays open is no rival", [["POST /b", "+a", "open"]]],
])("after a write, %s", (_, later, index = undefined) => {
  const steps = stepsOf([post("+a +z"), ...later]);
  expect(rivalOf(steps[0] as Step, steps)?.index).toBe(index);
});

const WRITE: Line = ["PUT /a", "+a"];
const get = (url: string, tables = "?a", reply = "200 ok"): Line => [`GET ${url}`, tables, reply];

test.each<[string, Line[], string, boolean?]>([
  [
    "include a read that found nothing, but none that failed",
    [WRITE, get("/b", "?a", "404 no"), get("/c", "?a", "500 oops"), get("/d", "?a", "open")],
    "/b",
  ],
  [
    "include a POST that only reads",
    [
      WRITE,
      ["POST /search", "?a"],
      ["POST /b", "?a +b", "200 ok", { changes: [] }],
      ["POST /c", "+a", "200 ok", { points: [pointOf("request", "SELECT a")] }],
      ["HEAD /d", "?a"],
    ],
    "/search",
  ],
  ["leave out a read without statements", [WRITE, get("/b", "")], ""],
  ["include a read without statements if none can be seen", [WRITE, get("/b", "")], "/b", false],
  ["begin with those of its tables", [WRITE, get("/b", "?b"), get("/c")], "/c /b"],
  [
    "prefer later reads to earlier ones",
    [get("/x"), get("/y"), WRITE, get("/b"), get("/c"), post(""), get("/d")],
    "/b /c /y /d /x",
  ],
  [
    "have each URL once, and each route before a second read of any",
    [WRITE, get("/b/1"), get("/b/1"), get("/b/2"), get("/x", "?b"), get("/c")],
    "/b/1 /c /b/2 /x",
  ],
  [
    "are at most ten",
    [WRITE, ...[..."bcdefghijkl"].map((name) => get(`/${name}`))],
    "/b /c /d /e /f /g /h /i /j /k",
  ],
])("the views of a write %s", (_, lines, urls, seesStatements = true) => {
  const steps = stepsOf(lines);
  const views = viewsOf(steps[lines.indexOf(WRITE)] as Step, steps, seesStatements);
  expect(views.map(({ url }) => url).join(" ")).toBe(urls);
});
