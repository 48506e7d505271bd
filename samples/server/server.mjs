// A store of keys: PUT /KEY and GET /KEY. Its bug is that it confirms a write before the disk has it. SYNC=1 fixes that.
import fs from "node:fs";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

const log = fs.openSync("store.log", "a");
fs.fsyncSync(fs.openSync(".", "r"));
// A record that a crash has cut off lacks its semicolon, and zeros may follow a whole one.
const records = fs.readFileSync("store.log", "utf8").matchAll(/^(\S+) (\S*);/gm);
const values = new Map([...records].map(([, key, value]) => [key, decodeURIComponent(value)]));

createServer(async (request, reply) => {
  const { method, url } = request;
  if (method === "GET") return reply.writeHead(values.has(url) ? 200 : 404).end(values.get(url));
  const value = await text(request).catch(() => null);
  if (method !== "PUT" || value === null) return reply.writeHead(400).end();
  fs.appendFileSync(log, `\n${url} ${encodeURIComponent(value)};`);
  if (process.env.SYNC) fs.fsyncSync(log);
  values.set(url, value);
  reply.writeHead(204).end();
}).listen(process.env.PORT ?? 5000, "127.0.0.1");
