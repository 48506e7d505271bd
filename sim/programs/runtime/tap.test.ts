import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../../bin/testing/program.js";
import { cluster } from "../../../check/cluster/index.js";
import { patternOf } from "./value-pattern.js";

const { at } = scratch();

test.each(["", "a", "ab"])(
  "a value after %j is found in each encoding, and its neighbour is not",
  (before) => {
    for (const encoding of ["latin1", "base64", "hex"] as const) {
      const textOf = (value: string) => Buffer.from(`${before}${value}"}`).toString(encoding);
      expect(textOf("vq000001")).toMatch(patternOf("vq000001"));
      expect(textOf("vq000002")).not.toMatch(patternOf("vq000001"));
    }
  },
);

/** The start is line 3, and a write is line 7. */
const server = (start: string, write: string) => `const fs = require("fs"), data = {};
const fd = fs.openSync("log", "a"); fs.fsyncSync(fs.openSync("."));
${start}
require("http").createServer(async (request, reply) => {
  if (request.method === "GET") return reply.writeHead(data[request.url] ? 200 : 404).end(data[request.url]);
  const value = data[request.url] = await require("stream/consumers").text(request);
  ${write}
  reply.end(process.env.TOKEN);
}).listen(5000);`;
const SYNCED = "fs.writeSync(fd, value); fs.fsyncSync(fd);";

test.each([
  [
    "fs.ftruncateSync(fd);",
    SYNCED,
    /^db removed it by "\w*truncate log" at \S+:3, at its next start$/,
  ],
  ["", SYNCED, /^it is still in log on db, but db\S* does not return it$/],
  [
    "",
    "fs.writeSync(fd, Buffer.from(value).reverse());",
    /unless "write log" at \S+:7 has compressed/,
  ],
  ["", "", /^it reached db, and was never seen on a disk; db lost power$/],
])("a start with %j and a write with %j give %s", async (start, write, why) => {
  const name = `db-${start.length + write.length}.cjs`;
  writeFileSync(at(name), server(start, write));
  writeFileSync(at("Procfile"), `db: node ${name}`);
  writeFileSync(at(".env"), "TOKEN=s3cr3t-0f-the-db");
  const plan = [{ at: "10s", for: "1s", kind: "crash", host: "db" } as const];
  const { message } = await cluster({ etcd: false, duration: "50s", faults: { plan } })
    .procfile(at("Procfile"))
    .workload({ ports: [5000], write: "PUT /{key} {value}", read: "GET /{key}" })
    .check({ seed: 1, faults: "0", out: at("out") })
    .catch((error) => error);
  expect(message.split("\n")[1]).toMatch(why);
  expect(message).toMatch(/db confirmed it at \S+:8\n/);
  expect(message).not.toMatch(/server\.service on|1000\.0\.0/);
  const trace = readFileSync(at("out/trace.jsonl"), "utf8");
  expect(trace).toContain('"value":"answers"');
  expect(trace).not.toContain("s3cr3t");
});

test("a value that is lost behind a database shows its statement and the answer, and no login", async () => {
  const frame = `const frame = (type, text) => { const bytes = Buffer.from(type + "    " + text); bytes.writeInt32BE(text.length + 4, type.length); return bytes; };`;
  // It speaks the protocol of PostgreSQL, and stores nothing.
  writeFileSync(
    at("forgetful.cjs"),
    `${frame} require("net").createServer((socket) => socket.on("error", () => {}).on("data", (bytes) => {
      if (bytes.includes("INSERT")) socket.end(Buffer.concat([frame("Z", "I"), frame("C", "INSERT 0 1\\0"), frame("Z", "I")]));
    })).listen(5432);`,
  );
  const insert = `await new Promise((done) => {
    const socket = require("net").connect(5432, "db").on("error", done).on("close", done).resume();
    socket.write(Buffer.concat([frame("", "\\0\\x03\\0\\0\\0"), frame("p", "hunter2\\0"), frame("Q", "INSERT INTO notes VALUES ('" + value + "')\\0")]));
  });`;
  writeFileSync(at("web.cjs"), server(frame, insert));
  writeFileSync(at("Procfile"), "web: node web.cjs\ndb: node forgetful.cjs");
  const plan = [{ at: "10s", for: "1s", kind: "crash", host: "web" } as const];
  const { message } = await cluster({ etcd: false, duration: "50s", faults: { plan } })
    .procfile(at("Procfile"))
    .workload({ ports: [5000], write: "PUT /{key} {value}", read: "GET /{key}" })
    .check({ seed: 1, faults: "0", out: at("behind") })
    .catch((error) => error);
  expect(message).toMatch(/web sent it to db: INSERT INTO notes VALUES \('\w+'\) → INSERT 1\n/);
  const trace = readFileSync(at("behind/trace.jsonl"), "utf8");
  expect(trace).toContain('"text":"INSERT 1"');
  expect(trace).not.toContain("hunter2");
});
