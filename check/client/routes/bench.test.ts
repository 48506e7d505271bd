import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test } from "vitest";
import { SECOND } from "../../../core/kernel/index.js";
import type { Client } from "../client.js";
import { replyText } from "../protocols.js";
import type { Snapshot, Stores } from "../stores/index.js";
import type { Wire } from "../trials/index.js";
import { Bench, Untested } from "./bench.js";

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
  const bench = new Bench(client, {} as Wire, { rewind: async () => {} } as unknown as Stores);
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
