// Notes in Redis: POST /notes and GET /notes/ID. Its bug is that it relies on one connection for ever. RECONNECT=1 replaces one that is closed or silent.
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { connect } from "node:net";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";

/** The commands that wait for a reply, in their order. */
const waiting = [];
let redis;

function open() {
  let wasOpen = false;
  redis = connect(6379, "db", () => (wasOpen = true));
  redis.on("close", () => {
    for (const { reject } of waiting.splice(0)) reject(new Error("the connection is closed"));
    if (!wasOpen || process.env.RECONNECT) setTimeout(open, 500);
  });
  const replies = createInterface(redis).on("error", ({ message }) => console.error(message));
  replies.on("line", (line) => {
    // A value follows in the line after its length.
    if (/^\$\d/.test(line)) return;
    if (line.startsWith("-")) waiting.shift()?.reject(new Error(line));
    else waiting.shift()?.resolve(line === "$-1" ? null : line);
  });
}

function send(command) {
  if (redis.destroyed) throw new Error("the connection is closed");
  const timer = process.env.RECONNECT && setTimeout(() => redis.destroy(), 2000);
  redis.write(`${command}\r\n`);
  const reply = new Promise((resolve, reject) => waiting.push({ resolve, reject }));
  return reply.finally(() => clearTimeout(timer));
}

async function answer(request) {
  if (request.method === "POST" && request.url === "/notes") {
    const { text } = await json(request).catch(() => ({}));
    if (typeof text !== "string") return [400, { error: "text is required" }];
    const id = randomUUID();
    await send(`SET ${id} ${encodeURIComponent(JSON.stringify(text))}`);
    return [201, { id }];
  }
  const [, id] = /^\/notes\/([\w-]+)$/.exec(request.url) ?? [];
  const stored = request.method === "GET" && id && (await send(`GET ${id}`));
  return stored ? [200, { id, text: JSON.parse(decodeURIComponent(stored)) }] : [404, {}];
}

open();
createServer(async (request, reply) => {
  const [status, body] = await answer(request).catch(({ message }) => [500, { error: message }]);
  reply.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
}).listen(3000);
