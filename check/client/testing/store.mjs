// A durable store for HTTP at PORT and for Redis at the next port. Each argument is a trait that a test needs.
import dgram from "node:dgram";
import fs from "node:fs";
import http from "node:http";
import net from "node:net";
import { text } from "node:stream/consumers";

const has = (trait) => process.argv.includes(trait);
const port = Number(process.env.PORT);
const path = new URL("data", import.meta.url);
const isRestart = fs.existsSync(path);
const log = fs.openSync(path, has("forgets") ? "w" : "a");
fs.fsyncSync(log);
const values = new Map(
  [...fs.readFileSync(path, "utf8").matchAll(/(\w+)=(\w*);/g)].map((match) => match.slice(1)),
);
function put(key, value) {
  if (!(has("logs-once") && values.has(key))) fs.appendFileSync(log, ` ${key}=${value};`);
  fs.fsyncSync(log);
  values.set(key, value);
}

const gossip = dgram.createSocket("udp4").bind(port, "127.0.0.1");
setInterval(() => has("lags") && gossip.send("hello", 5000), 1000);
setInterval(() => has("strays") && fetch("http://localhost:5555").catch(() => {}), 1000);

// The first server takes joins once it has run for 2 s. A follower then sends heartbeats.
let takesJoins = false;
setTimeout(() => {
  takesJoins = !has("full");
}, 2000);
async function join() {
  const response = await fetch("http://localhost:5000/join").catch(() => null);
  if (response?.ok) setInterval(() => gossip.send("hello", 5000), 1000);
  else if (response === null || has("insists")) setTimeout(join, 300);
}
if (has("joins") && !(has("leaves") && isRestart)) void join();

let requests = 0;
const server = http.createServer(async (request, reply) => {
  const { method, url } = request;
  const body = await text(request).catch(() => "");
  if (has("hangs") && isRestart) return;
  if (url === "/join") return reply.writeHead(takesJoins ? 200 : 500).end();
  requests++;
  if (has("limits") && requests > 20) return reply.writeHead(429).end();
  if (has("refuses") && method === "PUT" && Math.random() < 0.4)
    return reply.end('{"errors":["no leader"]}');
  if (has("defers") && method === "PUT" && requests % 9 === 0) return reply.writeHead(202).end();
  if (has("lags") || has("joins")) return reply.writeHead(method === "GET" ? 404 : 500).end();
  if (has("redirects"))
    return reply.writeHead(307, { location: `http://localhost:5000${url}` }).end();
  if (has("forwards")) {
    const response = await fetch(`http://localhost:5000${url}`, {
      method,
      body: body || null,
    }).catch(() => null);
    return reply.writeHead(response?.status ?? 503).end(await response?.text());
  }
  if (url === "/page") return reply.end([...values.values()].slice(0, 50).join());
  const isChange = method !== "GET" && values.has(url.slice(1));
  const drops = () => has("drops") && isChange && process.uptime() > 6 && Math.random() < 0.4;
  if (drops()) return reply.destroy();
  if (method === "PUT" || method === "DELETE") put(url.slice(1), body);
  if (drops()) return reply.destroy();
  reply.writeHead(values.has(url.slice(1)) ? 200 : 404).end(values.get(url.slice(1)));
});
if (!(has("deaf") && isRestart)) server.listen(port, "127.0.0.1");

net
  .createServer((socket) => {
    let isLocked = has("locks");
    socket
      .on("error", () => {})
      .on("data", (bytes) => {
        const [command, key, value] = String(bytes).match(/^\w+/gm);
        if (command === "AUTH") {
          isLocked = key !== "secret";
          return socket.write(isLocked ? "-WRONGPASS \r\n" : "+OK\r\n");
        }
        if (isLocked) return socket.write("-NOAUTH \r\n");
        if (command === "SET") put(key, value);
        socket.write(values.has(key) ? `*1\r\n$8\r\n${values.get(key)}\r\n` : "$-1\r\n");
      });
  })
  .listen(port + 1);
