import { expect, test, vi } from "vitest";
import { SECOND } from "../../../../core/kernel/index.js";
import type { Client } from "../client.js";
import type { Call } from "../recording/index.js";
import type { Snapshot, Stores } from "../stores/index.js";
import { replyOf } from "../testing/scripted.js";
import type { Wire } from "../trials/index.js";
import { Bench, Untested } from "./bench.js";

const server = vi.hoisted(() => ({ limit: 0, sent: 0 }));
vi.mock("../recording/index.js", () => ({
  sendCall: async () => replyOf(++server.sent > server.limit ? "429 slow down" : "200 ok"),
}));

/** Makes 20 executions at a server that takes `limit` requests in a minute. Gives the number of rests. */
async function restsAt(limit: number) {
  let rests = 0;
  const sleep = async (time: number) => {
    if (time < 60 * SECOND) return;
    rests++;
    server.sent = 0;
  };
  Object.assign(server, { limit, sent: 0 });
  const client = { sleep, quote: ({ text }: { text: string }) => text } as unknown as Client;
  const bench = new Bench(client, {} as Wire, { rewind: async () => {} } as unknown as Stores);
  await bench.paced(async () => {
    for (let i = 0; i < 20; i++) {
      await bench.rewind({} as Snapshot);
      await bench.send({} as Call);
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
  expect(error.message).toMatch(/429 slow down; raise the rate limit/);
});
