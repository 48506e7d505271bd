// The server at port 5000 takes the writes, and the others poll it. After a failed poll, each waits the seconds of its argument.
import fs from "node:fs";
import http from "node:http";
import { text } from "node:stream/consumers";

const port = Number(process.env.PORT);
const [backoff, trait] = process.argv.slice(2);
const log = fs.openSync("data", "a+");
fs.fsyncSync(fs.openSync(".", "r"));
let values = fs.readFileSync(log, "utf8");
let isBehind = false;

async function poll() {
  try {
    values = await (await fetch("http://localhost:5000/")).text();
    isBehind = false;
  } catch {
    isBehind = values !== "";
  }
  setTimeout(poll, isBehind ? backoff * 1000 : 500);
}
if (port !== 5000 && trait !== "spare") void poll();

http
  .createServer(async (request, reply) => {
    const body = await text(request).catch(() => "");
    if (isBehind && trait === "refuses") return reply.writeHead(503).end();
    if (request.method === "GET") return reply.end(values);
    if (port !== 5000) return reply.writeHead(405).end();
    fs.appendFileSync(log, body);
    fs.fsyncSync(log);
    values += body;
    reply.end();
  })
  .listen(port);
