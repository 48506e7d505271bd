import { expect, test } from "vitest";
import { callOf, listening, scriptedCommand } from "../testing/http.js";
import { replyOf, scriptedClient } from "../testing/scripted.js";
import { NoVerdict } from "../trials/index.js";
import { fieldsOf, fillByRecording, visitsOf } from "./visitors.js";

test.each([
  [
    "a read that has worked fails with 5xx",
    "200 a",
    "500 oops",
    ['"GET /a" gets "500 oops", but worked before'],
  ],
  [
    "a redirect has worked too",
    "302 b",
    "503 oops",
    ['"GET /a" gets "503 oops", but worked before'],
  ],
  ["a read that still works passes", "200 a", "200 b", [null]],
  ["a read may ask for a new login", "200 a", "401 log in", [null]],
  ["a read that was broken before is not repeated", "500 oops", "500 oops", []],
  ["a read that found nothing before is not repeated", "404 no", "500 oops", []],
])("%s", async (_, before, after, problems) => {
  const replies = [before, after];
  const server = await listening(() => replies.shift() ?? "reset");
  const visits = await visitsOf(scriptedClient({ servers: [server] }).client, [
    callOf("GET /a", server),
  ]);
  expect(await Promise.all(visits.map((visit) => visit(server)))).toEqual(problems);
});

test("a read goes to its own server, and to another only if that one is gone", async () => {
  const [own, other] = [await listening(() => "200 a"), await listening(() => "500 oops")];
  const servers = [own, other];
  const [visit] = await visitsOf(scriptedClient({ servers }).client, [callOf("GET /a", own)]);
  expect(await visit?.(other)).toBeNull();
  servers.shift();
  expect(await visit?.(other)).toMatch(/500 oops/);
});

/** In the recording, `/refused` gets 400 and `/open` no reply. */
async function filledBy(lines: readonly string[], code = 0) {
  const repeated: string[] = [];
  const server = await listening((line) => `200 ${repeated.push(line)}`);
  const shell = scriptedCommand(
    lines.map((line) => callOf(line, server)),
    async ({ url }) => (url === "/open" ? null : replyOf(url === "/refused" ? "400 no" : "200 ok")),
    code,
  );
  const { client } = scriptedClient({ workload: { tests: "./smoke" }, run: { shell } });
  const [reads, problem] = await fillByRecording(client, server);
  return { reads: reads.map(({ url }) => url), problem, repeated };
}

test.each([
  [
    "each served GET of a recording is kept once",
    ["POST /a", "GET /b", "GET /b", "GET /refused", "GET /open"],
    { reads: ["/b"], problem: null, repeated: [] },
  ],
  [
    "after a DELETE, the served POST and PUT requests are sent again",
    ["POST /a", "POST /refused", "PUT /b", "PATCH /b", "GET /b", "DELETE /a"],
    { repeated: ["POST /a", "PUT /b"] },
  ],
  [
    "a command that gets nothing served is a problem",
    ["GET /refused"],
    { problem: "got no request served" },
  ],
])("%s", async (_, lines, expected) => {
  expect(await filledBy(lines)).toMatchObject(expected);
});

test("a command that fails still gives its reads, up to 200", async () => {
  const { reads, problem } = await filledBy(
    Array.from({ length: 201 }, (_, i) => `GET /${i}`),
    1,
  );
  expect([reads.length, problem]).toEqual([200, "has ended with status 1"]);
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
