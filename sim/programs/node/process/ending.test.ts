import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { cluster } from "../../../../check/cluster/index.js";
import type { LogRecord } from "../../../../core/kernel/index.js";
import { createSimulation } from "../../../runs/index.js";
import { loadPlugins } from "../../../simulation/index.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;

function file(text: string): string {
  const path = join(folder, `program-${++files}.mjs`);
  writeFileSync(path, text);
  return path;
}

const CLIENT = file(`import net from "node:net";
  setInterval(() => {}, 1000);
  setTimeout(() => net.connect(7000, "server-1")
    .on("data", (bytes) => console.log("got " + bytes))
    .on("error", (error) => console.log(error.code)), 2000);`);

/** Runs `code` in a server that has just sent "a" to its only client. Returns the printed lines of both, and any violation. */
async function outcomeOf(code: string): Promise<unknown[]> {
  const server = file(`import net from "node:net";
    const fail = () => { throw new Error("reset"); };
    net.createServer((socket) => {
      const late = () => { console.log("late"); socket.write("b"); };
      socket.write("a");
      setTimeout(() => { ${code} }, 100);
    }).listen(7000);`);
  const subject = cluster({ hosts: 1, duration: "12s", faults: { plan: [] } })
    .program("server.service", server, { copies: 1 })
    .program("client.service", CLIENT, { copies: 1 });
  const { scenario } = subject;
  expect(await loadPlugins(scenario)).toMatchObject({ ok: true });
  const records: LogRecord[] = [];
  const record = (each: LogRecord): void => void records.push(each);
  createSimulation({ scenario, seed: 1 }, { record }).advance(scenario.duration);
  return records.flatMap(({ kind, data }) => {
    if (kind === "program.printed") return [(data as { text: string }).text];
    return /violat/.test(kind) ? [data] : [];
  });
}

test.each([
  "process.nextTick(fail); process.nextTick(late);",
  "process.nextTick(fail); queueMicrotask(late);",
  "for (let i = 0; i < 9; i++) process.nextTick(fail); process.nextTick(late);",
  "queueMicrotask(fail); Promise.resolve().then(late);",
  "Promise.resolve().then(late); fail();",
  "process.nextTick(() => process.exit()); process.nextTick(late);",
  "try { process.exit(); } catch { late(); }",
  "process.on('exit', () => process.nextTick(late)); fail();",
  "process.on('uncaughtException', fail); process.nextTick(fail); process.nextTick(late);",
  "process.nextTick(() => socket.resetAndDestroy()); fail();",
  "(function again() { process.nextTick(again); process.exit(); })();",
  "(function again() { queueMicrotask(again); process.exit(); })();",
])("what a process has left in Node's queues at its end has no effect: %s", async (code) => {
  expect(await outcomeOf(code)).toEqual(["got a"]);
});

test("a process that handles its exceptions runs the remaining ticks in its own turn", async () => {
  const code = `process.on("uncaughtException", () => console.log("caught"));
      for (const each of [fail, fail, fail, late]) process.nextTick(each);`;
  expect(await outcomeOf(code)).toEqual([
    "got a",
    ...["caught", "caught", "caught", "late"],
    "got b",
  ]);
});
