import { expect, test } from "vitest";
import { SECOND } from "../../core/kernel/index.js";
import { Changes } from "./changes.js";
import type { Exchange } from "./exchange.js";
import { A, replyOf, scriptedClient, writeOf } from "./testing/scripted.js";

const DRAWS = { update: 0, delete: 1, nothing: 2 };

/** Gives one write for each reply a change after a second. Only the change of the first write takes effect. */
async function changed(
  drawn: keyof typeof DRAWS,
  replies: string[],
  { isLost = false, until = 10 } = {},
) {
  const writes = replies.map((_, i) => writeOf(i));
  const stored = new Map(isLost ? [] : writes.map(({ key, value }) => [key, `200 ${value}`]));
  const { client, finish, facts } = scriptedClient({
    workload: { update: "PUT /{key}", delete: "DELETE /{key}" },
    read: (_, { key }) => stored.get(key) ?? "404 not found",
  });
  const limits: number[] = [];
  client.below = (limit) => (limits.push(limit) % 2 === 1 ? DRAWS[drawn] : SECOND);
  client.change = async (kind, write) => {
    const index = writes.indexOf(write);
    if (index === 0) stored.set(write.key, kind === "update" ? "200 new" : "404 not found");
    return {
      ...writeOf(index, A, replies[index]),
      kind,
      ...(kind === "update" && { value: "new" }),
    };
  };
  const changes = new Changes(client, () => until * SECOND);
  for (const write of writes) changes.consider(write);
  const last = await finish(changes.applyTo(writes));
  return { expected: last.map(nameOf), confirmed: facts.length, limits };
}

const nameOf = ({ kind, possibleUpdate }: Exchange) =>
  kind ?? (possibleUpdate ? "either" : "write");

test.each<[keyof typeof DRAWS, string[], string[], confirmed: number]>([
  ["nothing", ["200 done"], ["write"], 0],
  ["update", ["200 done"], ["update"], 1],
  ["update", ["silent"], ["either"], 0],
  ["update", ["200 failed"], ["either"], 0],
  ["delete", ["200 done"], ["delete"], 1],
  ["delete", ["500 oops"], [], 0],
  ["delete", ["200 done", "200 done"], ["delete", "delete"], 2],
  ["delete", ['200 {"gone":true}', '200 {"gone":false}'], ["delete"], 1],
])(
  "after %j with the replies %j, the audit expects %j",
  async (drawn, replies, expected, confirmed) => {
    expect(await changed(drawn, replies)).toMatchObject({ expected, confirmed });
  },
);

test.each([
  ["is lost", { isLost: true }],
  ["is read back only when the writing ends", { until: 1 }],
])("a write that %s gets no change", async (_, options) => {
  expect((await changed("delete", ["200 done"], options)).expected).toEqual(["write"]);
});

test.each([
  [10, [8, 8 * SECOND]],
  [3, [8, 3 * SECOND]],
  [0, [8]],
])(
  "with %i s left, two in eight writes get a change, within 8 s and before the end",
  async (until, limits) => {
    expect((await changed("update", ["200 done"], { until })).limits).toEqual(limits);
  },
);

test.each([
  ["404 not found", true],
  ["200 []", true],
  ["200 vq000001", false],
  ['200 {"error":"no leader"}', false],
  ["200 too many requests", false],
  ["500 oops", false],
])("a read that gets %j shows a delete: %s", (text, shows) => {
  const write = writeOf(1);
  expect(
    scriptedClient().client.reflects({ ...write, ...replyOf(text) }, { ...write, kind: "delete" }),
  ).toBe(shows);
});
