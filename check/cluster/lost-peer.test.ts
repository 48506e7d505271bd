import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { cluster } from "./index.js";

const { file } = scratch();

/** It asks a slow peer before each write, one at a time. */
function check(timeoutMs: number) {
  file(
    "db.mjs",
    `import net from "node:net";
    net.createServer((peer) => peer.on("error", () => {}).on("data", () => setTimeout(() => peer.end("ok"), 1000))).listen(5100);`,
  );
  file(
    "web.mjs",
    `import http from "node:http";
    import net from "node:net";
    let [data, turn] = [{}, Promise.resolve()];
    const ask = () => new Promise((done) => {
      const db = net.connect(5100, "127.0.0.1").on("data", done).on("error", done);
      db.setTimeout(${timeoutMs}, done).write("may I");
    });
    http.createServer(async ({ method, url }, reply) => {
      const [, key, value] = url.split("/");
      if (method === "PUT") data[key] = await (turn = turn.then(ask).then(() => value));
      reply.end(data[key]);
    }).listen(5000);`,
  );
  const plan = [{ at: "10s", for: "1s", kind: "crash", host: "db" }];
  return cluster({ etcd: false, duration: "50s", faults: { plan } })
    .procfile(file("Procfile", "web: node web.mjs\ndb: node db.mjs"))
    .workload({ ports: [5000], write: "PUT /{key}/{value}", read: "GET /{key}" })
    .check({ seed: 1, faults: "all" });
}

test("a server that waits for a peer without power is told by its call, and passes with a timeout", async () => {
  await expect(check(0)).rejects.toThrow(
    /db lost power before it replied to web.*web → db: may I/s,
  );
  await check(2000);
});
