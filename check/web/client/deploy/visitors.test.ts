import { expect, test } from "vitest";
import { scratch } from "../../../../bin/testing/program.js";
import { callOf, listening, scriptedCommand } from "../../../client/testing/http.js";
import { replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import { NoVerdict } from "../trials/index.js";
import { fieldsOf } from "./recorded-reads.js";
import { fillByRecording, visitsOf } from "./visitors.js";

const { file } = scratch();
const WRITES = [callOf('POST /a {"title":"rent"}'), callOf("POST /form title=first+note")];
const idle = async () => {};

/** What becomes of a read with these replies, of which the last is from after the deploy. */
async function sightsOf(replies: string[], url = "/a/1") {
  if (replies.length === 2) replies.unshift(replies[0] ?? "");
  const server = await listening(() => replies.shift() ?? "reset");
  const { client } = scriptedClient({ servers: [server], workload: { ignore: ["seen"] } });
  const visits = await visitsOf(
    client,
    { reads: [callOf(`GET ${url}`, server)], writes: WRITES },
    idle,
  );
  const sights = await Promise.all(visits.map((visit) => visit(server)));
  return sights.map((sight) => Object.values(sight).join(": ")).join();
}

test.each<[string, string[], RegExp, string?]>([
  [
    "a read that has worked fails with 5xx",
    ["200 a", "500 oops"],
    /^broken: "GET \/a\/1" gets "500 oops", but worked before$/,
  ],
  ["a redirect has worked too", ["302 b", "503 oops"], /^broken/],
  ["a read that gets no reply fails", ["200 a", "reset"], /^silent/],
  ["a read that still works passes", ["200 a", "200 b"], /^served$/],
  ["a read that asks for a new login shows nothing", ["200 a", "401 log in"], /^unseen/],
  ["a read that was broken before is not repeated", ["500 oops", "500 oops"], /^$/],
  ["a read that works only once is not repeated", ["200 a", "404 no", "404 no"], /^$/],
  ["an item that is not found has changed", ["200 a", "404 no"], /^changed: .* gets "404 no"/],
  ["an item that is gone has changed", ["200 a", "410 no"], /^changed/],
  ["an item that is null has changed", ['200 {"a":1}', "200 null"], /the reply is empty now$/],
  [
    "a list that is empty has changed",
    ["200 [1]", "200 []"],
    /the list had 1 item, and now has none$/,
  ],
  [
    "an inner list may not shrink",
    ['200 {"b":[1,2]}', '200 {"b":[1]}'],
    /list b had 2 items, and now has 1$/,
  ],
  ["a list may grow", ["200 [1]", "200 [2,1]"], /^served$/],
  ["a list that has drained by itself may be empty", ["200 [1]", "200 []", "200 []"], /^served$/],
  ["an ignored list may shrink", ['200 {"seen":[1]}', '200 {"seen":[]}'], /^served$/],
  [
    "a field of an item has changed",
    ['200 {"sum":1}', '200 {"sum":100}'],
    /field sum .* was 1, and is now 100$/,
  ],
  ["a field may vary by itself", ['200 {"n":1}', '200 {"n":2}', '200 {"n":3}'], /^served$/],
  [
    "the server's own state may change",
    ['200 {"version":1}', '200 {"version":2}'],
    /^served$/,
    "/health",
  ],
  [
    "a read of a stored text is of an item",
    ['200 {"t":"rent"}', '200 {"t":null}'],
    /^changed/,
    "/latest",
  ],
  [
    "a page must keep a stored text",
    ["200 <p>first note", "200 <p>nothing"],
    /no longer shows/,
    "/",
  ],
  ["a page may get another frame", ["200 <p>first note", "200 <b>first note"], /^served$/, "/"],
  [
    "a page that other writes change may lose it",
    ["200 first note", "200 b first note", "200 c b"],
    /^served$/,
    "/",
  ],
])("%s", async (_, replies, sight, url) => {
  expect(await sightsOf(replies, url)).toMatch(sight);
});

test("a read goes to its own server, and to another only if that one is gone", async () => {
  const [own, other] = [await listening(() => "200 a"), await listening(() => "500 oops")];
  const servers = [own, other];
  const recorded = { reads: [callOf("GET /a", own)], writes: [] };
  const [visit] = await visitsOf(scriptedClient({ servers }).client, recorded, idle);
  expect(await visit?.(other)).toEqual({ kind: "served" });
  servers.shift();
  expect(await visit?.(other)).toMatchObject({ kind: "broken" });
});

/** In the recording, `/refused` gets 400 and `/open` no reply. */
async function filledBy(lines: readonly string[], code = 0) {
  const repeated: string[] = [];
  const server = await listening((line) => `200 {"id":${1 + repeated.push(line)}}`);
  const shell = scriptedCommand(
    lines.map((line) => callOf(line, server)),
    async ({ url }) =>
      url === "/open" ? null : replyOf(url === "/refused" ? "400 no" : '200 {"id":1}'),
    code,
  );
  const { client } = scriptedClient({ workload: { tests: "./smoke" }, run: { shell } });
  const { reads, gaps } = await fillByRecording(client, server);
  return { reads: reads.map(({ url }) => url), gaps, repeated };
}

test.each([
  [
    "each served GET of a recording is kept once",
    ["POST /a", "GET /b", "GET /b", "GET /refused", "GET /open"],
    { reads: ["/b"], gaps: [], repeated: [] },
  ],
  [
    "after a DELETE, the served POST and PUT requests are sent again",
    ["POST /a", "POST /refused", "PUT /b", "PATCH /b", "GET /b", "DELETE /a"],
    { repeated: ["POST /a", "PUT /b"] },
  ],
  [
    "a command that gets nothing served is a problem",
    ["GET /refused"],
    { gaps: ["the command of --tests got no request served"] },
  ],
  [
    "the reads of a deleted item ask for the one that replaces it",
    ["POST /a", "POST /a/1/b", "GET /a/1?full", "GET /a/1/b/1", "GET /a/10", "DELETE /a/1"],
    { repeated: ["POST /a", "POST /a/2/b"], reads: ["/a/2?full", "/a/2/b/3", "/a/10"] },
  ],
])("%s", async (_, lines, expected) => {
  expect(await filledBy(lines)).toMatchObject(expected);
});

test("a command that fails still gives its reads, up to 200", async () => {
  const { reads, gaps } = await filledBy(
    Array.from({ length: 201 }, (_, i) => `GET /${i}`),
    1,
  );
  expect([reads.length, ...gaps]).toEqual([
    200,
    "the command of --tests has ended with status 1",
    expect.stringMatching(/^only the first 200 of 201/),
  ]);
});

test("what a walk through OpenAPI leaves out is a gap of the drills too", async () => {
  scriptedCommand([], async () => null);
  const openapi = file("api.yaml", "paths: { /shutdown: { post: {} } }");
  const { client } = scriptedClient({
    workload: { openapi, write: "PUT /", headers: [], setup: [] },
  });
  const { gaps } = await fillByRecording(client, Object(client.servers[0]));
  expect(gaps).toContainEqual(expect.stringMatching(/^not sent.*POST \/shutdown$/));
});

test("a document of OpenAPI that cannot be read leaves no verdict", async () => {
  scriptedCommand([], async () => null);
  const { client } = scriptedClient({
    workload: { openapi: "missing.yaml", write: "PUT /", headers: [], setup: [] },
  });
  await expect(fillByRecording(client, Object(client.servers[0]))).rejects.toThrow(NoVerdict);
});

test.each([
  ['200 {"a":null,"b":{"c":"d"}}', { a: "null", "b.c": '"d"' }],
  ['500 {"a":1}', {}],
  ["200 {broken", {}],
  ["200 7", {}],
])("the reply %s has the fields %j", (text, fields) => {
  expect(Object.fromEntries(fieldsOf(replyOf(text)))).toEqual(fields);
});
