// Prints the same lines under Node and in a simulation. It talks only to itself, on loopback.
import { AsyncLocalStorage } from "node:async_hooks";
import { randomBytes } from "node:crypto";
import dns from "node:dns";
import { once } from "node:events";
import http from "node:http";
import net from "node:net";
import { setInterval as every } from "node:timers/promises";
import { promisify } from "node:util";

const print = (...values) => console.log(JSON.stringify(values));
const storage = new AsyncLocalStorage();
const HOST = "127.0.0.1";

/** Prints the store in the callback that `start` is given. */
async function context(name, start) {
  const store = await new Promise((resolve) =>
    storage.run(name, start, () => resolve(storage.getStore())),
  );
  print(name, store);
}

await context("timeout", (done) => setTimeout(done, 1));
await context("immediate", (done) => setImmediate(done));
await context("random", (done) => randomBytes(1, () => randomBytes(1, done)));
await context("lookup", (done) => dns.lookup("localhost", 4, done));
await context("uncaught", (done) => {
  process.once("uncaughtException", done);
  setTimeout(() => JSON.parse(""));
});

const tcp = net.createServer((socket) => socket.end(String(storage.getStore())));
const web = http.createServer((_, reply) => reply.end(String(storage.getStore())));
for (const server of [tcp, web]) await context("listen", (done) => server.listen(0, HOST, done));
const connect = () => net.connect(tcp.address().port, HOST);
for (const event of ["connect", "data", "end", "close"]) {
  await context(event, (done) => connect().on(event, done).resume());
}
print("accepted", String(await once(connect(), "data")));
const url = `http://${HOST}:${web.address().port}`;
for (const name of ["new connection", "reused connection"]) {
  await context(name, (done) => http.get(url, (reply) => reply.on("end", done).resume()));
}
print("served", await (await fetch(url)).text());
for (const server of [tcp, web]) server.close();
web.closeAllConnections();

for (const lookup of [dns.promises.lookup, promisify(dns.lookup)]) {
  print(await lookup("localhost", 4), await lookup("::1"), await lookup("127.0.0.2"));
  print((await lookup("localhost", { family: 4, all: true }))[0]);
  try {
    await lookup("localhost", 5);
  } catch (error) {
    print(error.code);
  }
}

for await (const value of every(1, "held")) {
  await once(AbortSignal.timeout(20), "abort");
  print(value);
  break;
}
const aborted = every(60_000, null, { signal: AbortSignal.timeout(1) });
await aborted.next().catch((error) => print(error.name));
// Neither of these keeps the process alive.
void every(60_000, null, { ref: false }).next();
const controller = new AbortController();
await every(1, null, { signal: controller.signal }).next();
controller.abort();
process.on("exit", (code) => print("exit", code));
