import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SECOND } from "../../../../core/kernel/index.js";
import type { Client } from "../../../client/client.js";
import { replyText } from "../../../client/protocols.js";
import { callOf, listening } from "../../../client/testing/http.js";
import { pointOf } from "../../../client/testing/points.js";
import { replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import type { Snapshot, Stores } from "../stores/index.js";
import { NoVerdict, Story, type Wire } from "../trials/index.js";
import { Bench, isUnserved, Untested } from "./bench.js";

const server = { limit: 0, sent: 0 };
const listener = createServer((_, reply) =>
  reply.writeHead(++server.sent > server.limit ? 429 : 200).end("text"),
);
beforeAll(() => new Promise<void>((done) => listener.listen(0, "127.0.0.1", done)));
afterAll(() => void listener.close());

/** Makes 20 executions at a server that takes `limit` requests in a minute. Gives the number of rests. */
async function restsAt(limit: number) {
  let rests = 0;
  const sleep = async (time: number) => {
    if (time < 60 * SECOND) return;
    rests++;
    server.sent = 0;
  };
  Object.assign(server, { limit, sent: 0 });
  const client = { sleep, quote: replyText } as unknown as Client;
  const bench = new Bench(client, {} as Wire, { rewind: async () => true } as unknown as Stores);
  const { port } = listener.address() as AddressInfo;
  const call = {
    server: { host: "127.0.0.1", port },
    method: "GET",
    url: "/",
    headers: {},
    body: Buffer.alloc(0),
  };
  await bench.paced(async () => {
    for (let i = 0; i < 20; i++) {
      await bench.rewind({} as Snapshot);
      await bench.send(call);
    }
  });
  return rests;
}

test("without a rate limit, the client never rests", async () => {
  expect(await restsAt(Infinity)).toBe(0);
});

test("after a rate limit, the work is repeated with rests between its executions", async () => {
  // One after the refusal, and then one after each five requests.
  expect(await restsAt(9)).toBe(4);
});

test("a route that no pace helps is untested, and the message names the limit", async () => {
  const error = await restsAt(0).catch((each) => each);
  expect(error).toBeInstanceOf(Untested);
  expect(error.message).toMatch(/429 text; raise the rate limit/);
});

/** Its time passes at once. @param onSleep - is called after each sleep */
function hastyBench(onSleep = (_wire: Wire): unknown => undefined) {
  const { client, run } = scriptedClient();
  const wire: Wire = Object({ statementCount: 0, restartCount() {} });
  client.sleep = async (time) => {
    run.at += time;
    onSleep(wire);
  };
  const stores = { hosts: new Set(["db"]), rewind: async () => true };
  return { bench: new Bench(client, wire, Object(stores)), run };
}

test.each([
  ["a server that replies has recovered, whatever its status", ["500 oops"], 1],
  ["a server that drops connections is asked each second", ["reset", "reset", "404 no"], 3],
  ["a proxy's reply is no recovery", ["502 no", "503 no", "504 no", "200 ok"], 4],
])("%s", async (_, replies, seconds) => {
  const asked: string[] = [];
  const server = await listening(
    (line, { host, cookie }) => replies[asked.push(`${line} ${host} ${cookie}`) - 1] ?? "reset",
  );
  const { bench, run } = hastyBench();
  await bench.recover(callOf("POST /orders {}", server, { host: "shop", cookie: "a" }));
  expect(asked).toEqual(replies.map(() => "GET / shop undefined"));
  expect(Math.floor(run.at / SECOND)).toBe(seconds);
});

test("a server that has not recovered after two minutes leaves no verdict", async () => {
  const { bench, run } = hastyBench();
  const error = await bench
    .recover(callOf("POST /", await listening(() => "502 down")))
    .catch((each) => each);
  expect(error).toBeInstanceOf(NoVerdict);
  expect(error.message).toBe('127.0.0.1 has not come back after a fault: "GET /" got "502 down"');
  expect(run.at).toBe(121 * SECOND);
});

test.each([
  ["a quiet server gets one moment to settle", 0, 1],
  ["a busy server gets moments until its statements end", 4, 4],
  ["a server that is never quiet gets twenty moments", Infinity, 20],
])("%s", async (_, statements, moments) => {
  const { bench, run } = hastyBench(
    (wire) => wire.statementCount < statements && wire.statementCount++,
  );
  await bench.settle(SECOND);
  expect(run.at).toBe(SECOND + (moments * SECOND) / 20);
});

test("the points of some work leave out the database's own, and end with the work", async () => {
  const { bench } = hastyBench();
  const [own, ofDatabase] = [
    pointOf("request", "INSERT"),
    pointOf("request", "COPY", { caller: { host: "db" } }),
  ];
  expect(
    await bench.pointsDuring(async () =>
      [own, ofDatabase].map((each) => bench.wire.onPoint?.(each)),
    ),
  ).toEqual([own]);
  expect(bench.wire.onPoint).toBeNull();
});

test("a story has each request, its statements and its reply", async () => {
  const { bench, run } = hastyBench();
  const { statement } = pointOf("reply", "INSERT");
  const server = await listening(() => {
    bench.wire.onExecuted?.(
      Object({ caller: { host: "web", run }, peer: "db", statement, answer: "" }),
    );
    return "200 too many requests is only a title";
  });
  bench.story = new Story(bench.client, "routes");
  await bench.send(callOf("POST /notes {}", server));
  expect(bench.story.rows.map(({ text }) => text)).toEqual([
    "client sent POST /notes {}",
    "  web → db #1: INSERT",
    'client got "200 too many requests is only a title"',
  ]);
});

test("the rate limit of one route is tried four times, and does not slow the next route", async () => {
  const { bench, run } = hastyBench();
  const server = await listening((line) => (line === "POST /login" ? "429 no" : "200 ok"));
  await expect(
    bench.paced(async () => void (await bench.send(callOf("POST /login", server)))),
  ).rejects.toThrow(Untested);
  expect(run.at).toBe(4 * 61 * SECOND);
  await bench.send(callOf("POST /notes", server));
  await bench.rewind({} as Snapshot);
  expect(run.at).toBe(4 * 61 * SECOND);
});

test("work that is untested for another reason is not repeated", async () => {
  const { bench, run } = hastyBench();
  await expect(bench.paced(() => Promise.reject(new Untested("why")))).rejects.toThrow("why");
  expect(run.at).toBe(0);
});

test("only 5xx and a missing reply count as unserved", () => {
  const replies = ["200 ok", "499 no", "500 oops", "closed"].map((text) => replyOf(text));
  expect(replies.map(isUnserved)).toEqual([false, false, true, true]);
});
