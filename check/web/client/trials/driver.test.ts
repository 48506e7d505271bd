import { expect, test } from "vitest";
import type { Reply } from "../../../client/protocols.js";
import { A, B, replyOf, scriptedClient } from "../../../client/testing/scripted.js";
import { Driver, NoVerdict } from "./driver.js";
import type { Wire } from "./wire.js";

/** The body of a redirect is its target. */
const replyWith = (text: string): Reply => ({
  ...replyOf(text),
  headers: { location: text.slice(4) },
});

function scriptedDriver(answer: (request: string) => string, views = ["GET /{id}"]) {
  const { client } = scriptedClient({ servers: [A, B] });
  const asked: string[] = [];
  Object.assign(client.requests, {
    async ask({ host }: typeof A, request: string) {
      asked.push(`${host}: ${request}`);
      return replyWith(answer(request));
    },
  });
  const driver = new Driver(client, {} as Wire, {
    steps: ["POST /{key} {value}"],
    views,
    ignore: [],
    uncompared: [],
    areChosen: true,
  });
  return { driver, asked, execution: driver.newExecution() };
}

test.each([
  [undefined, "200 <p>no errors", true],
  [undefined, '200 {"error":"full"}', false],
  [undefined, "500 oops", false],
  [undefined, "302 /notes/1", true],
  [undefined, "302 /login", false],
  ["200 saved", "200 stored", true],
  ["200 saved", "200 failed", false],
  ["200 saved", "409 taken", false],
  ["200 no errors", "200 no errors", true],
  ["200 no errors", "200 saved", true],
  ["302 /notes/1", "302 /notes/2?new", true],
  ["302 /notes/1", "302 /notes/new", false],
  ["302 /notes/1", "200 the form", false],
])("if the usual reply is %j, %j confirms a step: %s", async (usual, reply, isConfirmed) => {
  const { driver, execution } = scriptedDriver(() => reply);
  if (usual !== undefined) driver.usualReplies.push(replyWith(usual));
  expect(await driver.send(execution, 0)).toMatchObject({ isConfirmed });
  expect(execution.replies).toHaveLength(Number(isConfirmed));
});

test("a rate limit ends the trials without a verdict", async () => {
  const { driver, execution } = scriptedDriver(() => "429 slow");
  await expect(driver.send(execution, 0)).rejects.toThrow(NoVerdict);
});

test("the twin has the same key, another value and another server", async () => {
  const { driver, execution, asked } = scriptedDriver(() => "200 ok");
  await driver.send(execution, 0, "A");
  await driver.send(execution, 0, "B");
  expect(asked).toEqual(["a: POST /kq000100 vq000101", "b: POST /kq000100 vq000102"]);
});

test.each<[Record<string, string>, string | undefined]>([
  [{ "GET /10": "200 vq000201" }, "GET /10"],
  [{ "GET /11": "200 vq000201" }, undefined],
  [{ "GET /8": "200 vq000101" }, undefined],
  [{ "GET /8": "500 oops" }, "GET /8"],
  [{ "GET /8": "500 oops", "GET /10": "500 oops" }, undefined],
  [{ "GET /all": '200 [{"id":7,"text":"vq000101"},{"id":50,"text":"vq000201"}]' }, "GET /50"],
])("after the id 7, a server with %j shows a failed request at %s", async (pages, found) => {
  const answer = (request: string) =>
    request.startsWith("POST") ? '200 {"id":7}' : (pages[request] ?? "404 none");
  const { driver, execution } = scriptedDriver(answer, ["GET /{id}", "GET /all"]);
  await driver.send(execution, 0);
  await driver.look(execution);
  const { after } = await driver.lookWithoutReply(driver.newExecution());
  expect(after[0]?.request).toBe(found);
});
