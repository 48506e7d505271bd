// Three servers at the ports 5000 to 5200. Each takes writes, confirms one when a second server has synced it too, and fetches what it lacks.
// At a record with a wrong checksum, `aborts` ends, `repairs` fetches it again, and `refuses` answers its reads with an error. Without
// such a trait, no checksum is verified. `hasty` leaves the latest value out of a snapshot.
import { createHash } from "node:crypto";
import fs from "node:fs";
import http from "node:http";
import { text } from "node:stream/consumers";

const port = Number(process.env.PORT);
const [trait] = process.argv.slice(2);
const peers = [5000, 5100, 5200].filter((each) => each !== port);
const sumOf = (record) => createHash("sha1").update(record).digest("hex").slice(0, 8);
const verifies = ["aborts", "repairs", "refuses"].includes(trait);
const lineOf = ([key, value]) => `${key} ${value}${verifies ? ` ${sumOf(key + value)}` : ""}\n`;
const syncFolder = () => fs.fsyncSync(fs.openSync(".", "r"));

const ask = (peer, method, path, body) =>
  new Promise((done, fail) => {
    const request = http.request({ port: peer, method, path, timeout: 1000 }, (reply) =>
      text(reply).then(reply.statusCode === 200 ? done : fail, fail),
    );
    request
      .on("timeout", () => request.destroy())
      .on("error", fail)
      .end(body);
  });

if (fs.existsSync("removed")) process.abort();
let log = fs.openSync("log", "a+");
syncFolder();
const values = new Map();
const content = fs.readFileSync(log, "latin1");
// What follows the last line is a write that was cut off.
const whole = content.slice(0, content.lastIndexOf("\n") + 1);
if (whole !== content) fs.ftruncateSync(log, whole.length);
fs.fsyncSync(log);
for (const line of whole.split("\n").slice(0, -1)) {
  const [key, value = "", sum] = line.split(" ");
  if (!verifies || sum === sumOf(key + value)) values.set(key, value);
  else if (trait === "aborts") process.abort();
  else if (trait === "refuses") values.set(key, null);
}

function store(entries) {
  const fresh = entries.filter(([key, value]) => value !== null && !values.has(key));
  if (fresh.length === 0) return;
  fs.appendFileSync(log, fresh.map(lineOf).join(""));
  fs.fsyncSync(log);
  for (const [key, value] of fresh) values.set(key, value);
}

function snapshot() {
  const entries = [...values];
  if (trait === "hasty" && entries.length > 0) entries.at(-1)[1] = "";
  const next = fs.openSync("next", "w");
  fs.writeSync(next, entries.map(lineOf).join(""));
  fs.fsyncSync(next);
  fs.renameSync("next", "log");
  syncFolder();
  log = next;
}

async function answer({ method, url }, body) {
  if (url === "/all") return [200, JSON.stringify([...values])];
  if (url === "/snapshot") return [200, snapshot()];
  if (url === "/leave") {
    fs.writeFileSync("removed", "");
    setTimeout(() => process.abort(), 10);
    return [200];
  }
  if (method === "GET") {
    const value = values.get(url);
    return typeof value === "string" ? [200, value] : [value === null ? 500 : 404];
  }
  store([[url, body]]);
  if (method === "PUT") await Promise.any(peers.map((peer) => ask(peer, "POST", url, body)));
  return [200];
}

setInterval(() => {
  for (const peer of peers)
    ask(peer, "GET", "/all").then(
      (all) => store(JSON.parse(all)),
      () => {},
    );
}, 4000);

http
  .createServer(async (request, reply) => {
    const [status, body] = await text(request)
      .then((sent) => answer(request, sent))
      .catch(() => [503]);
    reply.writeHead(status).end(body);
  })
  .listen(port);
