import { expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import { Changes } from "./changes.js";
import { whyReadIsPaged } from "./paged-read.js";
import { A, scriptedClient, writeOf } from "./testing/scripted.js";

const [UPDATE, DELETE, NOTHING] = [0, 1, 2];

/** Makes two writes, of which only the first may get a change. Then a list shows these values. */
async function isPaged(drawn: number, firstReply: string, listed: string[]) {
  const { client, finish } = scriptedClient({
    workload: { read: "GET /", update: "PUT /{key}", delete: "DELETE /{key}" },
    read: () => `200 ${listed.join(" ")}`,
  });
  const draws = drawn === NOTHING ? [NOTHING, NOTHING] : [drawn, SECOND, NOTHING];
  client.below = () => draws.shift() ?? 0;
  client.change = async (kind, write) => ({ ...write, kind });
  const changes = new Changes(client, () => 20 * SECOND);
  for (const write of [writeOf(1, A, firstReply), writeOf(2)]) changes.consider(write);
  return (await finish(whyReadIsPaged(client, 9 * SECOND))) !== null;
}

test.each([
  ["shows the first write has no pages", NOTHING, "200 ok", ["vq000001", "vq000002"], false],
  ["lacks the first write has pages", NOTHING, "200 ok", ["vq000002"], true],
  ["is empty has no pages", NOTHING, "200 ok", [], false],
  ["lacks an updated value has no pages", UPDATE, "200 ok", ["vq000009", "vq000002"], false],
  ["lacks a deleted value has no pages", DELETE, "200 ok", ["vq000002"], false],
  ["lacks a refused value has no pages", NOTHING, "200 failed", ["vq000002"], false],
  ["lacks the oldest unchanged value has pages", UPDATE, "200 ok", ["vq000009"], true],
])("a list that %s", async (_, drawn, firstReply, listed, expected) => {
  expect(await isPaged(drawn, firstReply, listed)).toBe(expected);
});
