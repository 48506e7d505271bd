import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { claimOf } from "./copy.js";
import { Line } from "./line.js";

test.each([
  ["say issued 7", { what: "issued", value: "7" }],
  ['say cache {"a": 1} ', { what: "cache", value: '{"a": 1}' }],
  ["say\tleader  app-1", { what: "leader", value: '"app-1"' }],
  ["say lease 7587888888888888881", { what: "lease", value: '"7587888888888888881"' }],
  ["say ready", { what: "ready" }],
  ["say", null],
  ["saying hello", null],
])("the line %j is the claim %j", (line, claim) => {
  expect(claimOf(line)).toEqual(claim);
});

/** Two lines to a server that echoes, and what that server has received. */
async function twoLines() {
  const received: string[] = [];
  const server = createServer((socket) => {
    socket.on("error", () => {}).on("data", (data) => received.push(String(data)));
    socket.pipe(socket);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const open = async () => {
    const line = await Line.open([(server.address() as AddressInfo).port]);
    onTestFinished(() => line.close());
    const client = connect(Number(line.endpoints[0]?.split(":")[1]), "127.0.0.1");
    const replies: string[] = [];
    client.on("data", (data) => replies.push(String(data))).on("error", () => {});
    const ask = (text: string) => {
      client.write(text);
      return once(client, "data");
    };
    await ask("hello");
    return { line, replies, ask };
  };
  onTestFinished(() => void server.close());
  return { one: await open(), other: await open(), received };
}

test("a stalled line holds back only its own copy, and delivers later", async () => {
  const { one, other, received } = await twoLines();
  one.line.set("stalled");
  const late = one.ask("late");
  await other.ask("first");
  await other.ask("second");
  one.line.set("open");
  await late;
  expect(received.slice(2)).toEqual(["first", "second", "late"]);
});

test("a deaf line delivers the request, and a reset loses its reply", async () => {
  const { one, other, received } = await twoLines();
  one.line.set("deaf");
  const lost = expect(one.ask("write")).rejects.toThrow("ECONNRESET");
  await expect.poll(() => received).toContain("write");
  await other.ask("meanwhile");
  one.line.reset();
  await lost;
  expect(one.replies).toEqual(["hello"]);
});
