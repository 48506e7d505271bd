import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { type ClusterOptions, cluster } from "./index.js";

const folder = mkdtempDisposableSync(join(tmpdir(), "orrery-"));
afterAll(() => folder.remove());

function saved(name: string, text: string): string {
  mkdirSync(join(folder.path, name, ".."), { recursive: true });
  writeFileSync(join(folder.path, name), text);
  return join(folder.path, name);
}

/** It speaks enough of Redis' protocol for GET and INCR. */
const STORE = `import { createServer } from "node:net";
let count = 0;
createServer((socket) => socket.on("error", () => {}).on("data", (bytes) =>
  socket.write(":" + (String(bytes).includes("INCR") ? ++count : count) + "\\r\\n"))).listen(6379);`;

/** The mistake: it retries an INCR. Its reads are ten times as frequent. */
const APP = `import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
const send = (name) => new Promise((done) => {
  const socket = connect(6379, "store-1").on("error", () => done(null));
  socket.on("data", (bytes) => { socket.end(); done(Number(String(bytes).slice(1))); });
  socket.write("*2\\r\\n$" + name.length + "\\r\\n" + name + "\\r\\n$6\\r\\nvisits\\r\\n");
});
await sleep(3000);
for (let calls = 1; ; calls++) {
  let count = null;
  while (count === null) count = await send("INCR");
  console.log("say surplus " + (count - calls));
  for (let i = 0; i < 10; i++) await sleep(100).then(() => send("GET"));
}`;

const counter = (options: ClusterOptions) =>
  cluster({ etcd: false, duration: "12s", ...options })
    .program("store.service", saved("store.mjs", STORE), { copies: 1 })
    .program("app.service", saved("app.mjs", APP), { copies: 1 })
    .always("no surplus", (now) => now.said("surplus").every(({ value }) => value === 0));

test("a lost reply strikes a command that writes, and the story shows it and its retry", async () => {
  const plan = [{ at: "6s", for: "2s", kind: "lose-replies", host: "app-1", reset: true }] as const;
  await expect(counter({ faults: { plan } }).check({ seeds: 1 })).rejects.toThrow(
    /app-1 → store-1: INCR visits.*before the reply to INCR visits.*app-1 → store-1: INCR visits.*app-1 said surplus 1/s,
  );
});

test("each command is a point of its own for a kill", async () => {
  const tested = await counter({ faults: "none" }).check({ seeds: 1, tested: true });
  const points = tested.programs.flatMap(({ points = [] }) => points.map(({ name }) => name));
  expect(points).toEqual(
    expect.arrayContaining(["send INCR visits", "send GET visits", "reply to INCR visits"]),
  );
});

test("a story tells what the test did, however long ago", async () => {
  const failure = counter({ faults: "none", duration: "60s" })
    .at("4s", "stop store.service on store-1")
    .at("5s", "stop app.service on app-1")
    .eventually("it counts on", (now) => now.said("surplus").length > 9, { within: "0s" })
    .check({ seeds: 1 });
  await expect(failure).rejects.toThrow(/0:00:04\.000 .*stop.*store/);
});

test("under Vitest, a program may have enums, imports of types and imports without an extension", async () => {
  saved(
    "typed/words/index.ts",
    "export interface Named { name: string }\nexport enum Word { Ready = 7 }",
  );
  const main = saved(
    "typed/main.ts",
    `import { Named, Word } from "./words";
    class Greeter implements Named { constructor(readonly name: string) {} }
    const later = await import("./words/index.js");
    setInterval(() => console.log("say " + new Greeter("hello").name, Word.Ready + later.Word.Ready), 1000);`,
  );
  await cluster({ etcd: false, duration: "5s", faults: "none" })
    .program("app.service", main, { copies: 1 })
    .eventually("it greets", (now) => now.said("hello").at(-1)?.value === 14, { within: "0s" })
    .check({ seeds: 1 });
});
