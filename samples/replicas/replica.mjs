// One of three replicas of a store in memory, whose keys are written once: PUT /KEY, GET /KEY and GET /health.
// A write is confirmed when two replicas have it. After a start, a replica needs 20 s to fetch the keys of the others.
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

const peers = process.argv.slice(2);
const values = new Map();
let isReady = false;

async function ask(port, path, options) {
  const reply = await fetch(`http://localhost:${port}${path}`, {
    ...options,
    signal: AbortSignal.timeout(1000),
  });
  if (!reply.ok) throw new Error(`status ${reply.status}`);
  return reply.text();
}

async function answer({ method, url, headers }, body) {
  if (url === "/all") return [200, JSON.stringify([...values])];
  if (!isReady && !headers.copy) return [503];
  if (url === "/health") return [200];
  if (method === "GET") return values.has(url) ? [200, values.get(url)] : [404];
  values.set(url, body);
  if (!headers.copy)
    await Promise.any(
      peers.map((port) => ask(port, url, { method, body, headers: { copy: "1" } })),
    );
  return [204];
}

createServer(async (request, reply) => {
  const [status, body] = await text(request)
    .then((given) => answer(request, given))
    .catch(() => [503]);
  reply.writeHead(status).end(body);
}).listen(process.env.PORT);

await sleep(20_000);
for (const port of peers) {
  const entries = JSON.parse(await ask(port, "/all").catch(() => "[]"));
  for (const [key, value] of entries) values.set(key, value);
}
isReady = true;
console.log(`ready with ${values.size} keys`);
