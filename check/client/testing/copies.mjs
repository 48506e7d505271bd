// A server that confirms a write once all of its peers have it. Its arguments are their ports. With LATE, it syncs after it has replied.
import fs from "node:fs";
import http from "node:http";
import { text } from "node:stream/consumers";

const peers = process.argv.slice(2).map((port) => `http://localhost:${port}`);
const file = fs.openSync("values", "a+");
const values = new Set();

function keep(words) {
  const added = [...new Set(words.match(/vq\d{6}/g))].filter((value) => !values.has(value));
  for (const value of added) values.add(value);
  fs.writeFileSync(file, ` ${added.join(" ")}`);
  if (process.env.LATE) setTimeout(() => fs.fsyncSync(file), 50);
  else fs.fsyncSync(file);
}

const ask = async (url, options) =>
  (await fetch(url, { ...options, signal: AbortSignal.timeout(1000) })).text();
const catchUp = (peer) => ask(peer).then(keep, () => setTimeout(catchUp, 500, peer));

keep(fs.readFileSync(file, "utf8"));
fs.fsyncSync(file);
fs.fsyncSync(fs.openSync("."));
peers.forEach(catchUp);
http
  .createServer(async (request, response) => {
    if (request.method === "GET") return response.end([...values].join(" "));
    const body = await text(request).catch(() => "");
    keep(body);
    const copies = request.method === "PUT" ? peers : [];
    const sent = await Promise.allSettled(copies.map((to) => ask(to, { method: "POST", body })));
    response.writeHead(sent.some(({ reason }) => reason) ? 503 : 200).end();
  })
  .listen(process.env.PORT);
