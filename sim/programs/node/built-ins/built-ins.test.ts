import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { builtinModules } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "node:worker_threads";
import { afterAll, expect, test } from "vitest";
import { runCase } from "../../net/testing/run.js";
import { GLOBALS, HARMLESS_MODULES, MODULES, REFUSED_MODULES, words } from "./catalog.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

const PRELUDE = `const fs = require("fs"), crypto = require("crypto"), { promisify } = require("util"),
  path = ${JSON.stringify(join(folder, "file"))};`;
const SQLITE = `const sqlite = require("node:sqlite"), db = new sqlite.DatabaseSync(":memory:");`;

async function evaluate(code: string) {
  const program = new URL("testing/evaluates.mjs", import.meta.url).href;
  const { said, violations } = await runCase(
    program,
    Buffer.from(PRELUDE + code).toString("hex"),
    [],
    "12s",
  );
  return { result: said("result")[0], violations };
}

test("the catalog has each module of this Node", () => {
  const known = [...HARMLESS_MODULES, ...REFUSED_MODULES, ...Object.keys(MODULES)];
  expect(builtinModules.filter((id) => !known.includes(id.replace("node:", "")))).toEqual([]);
});

test("the catalog has each global and function of this Node in exactly one class", async () => {
  const worker = new Worker(new URL("testing/members.cjs", import.meta.url), {
    workerData: { modules: Object.keys(MODULES), globals: Object.keys(GLOBALS) },
    execArgv: ["--experimental-vm-modules", "--no-warnings"],
  });
  const [found] = await once(worker, "message");
  await worker.terminate();
  expect(found.fs).toContain("readFile");
  const unclassed = Object.entries({ ...MODULES, ...GLOBALS }).flatMap(([id, members]) => {
    const classed = Object.values(members).flatMap(words);
    return (found[id] as string[])
      .filter((name) => classed.filter((each) => each === name).length !== 1)
      .map((name) => `${id}.${name}`);
  });
  expect(unclassed).toEqual([]);
});

test("each function that is classed as simulated or refused is replaced", async () => {
  const names = Object.entries(MODULES).flatMap(([id, { simulated, refused }]) =>
    [simulated, refused].flatMap(words).map((name) => [`node:${id}`, name]),
  );
  // All functions of `swap` have the same text, and a refused class is a proxy.
  const { result } = await evaluate(`return ${JSON.stringify(names)}.filter(([id, name]) => {
    const found = require("module").isBuiltin(id) && require(id)[name], text = (f) => Function.prototype.toString.call(f);
    return found && text(found) !== text(Math.random) && !require("util").types.isProxy(found);
  })`);
  expect(result).toEqual([]);
});

test.for<[what: string, code: string]>([
  ["v8.writeHeapSnapshot", `require("v8").writeHeapSnapshot(path)`],
  ["process.report.writeReport", "process.report.writeReport(path)"],
  ["wasi.WASI", `new (await import("node:wasi")).WASI({ version: "preview1" })`],
  ["fs.mkdtempDisposableSync", "fs.mkdtempDisposableSync(path)"],
  ["navigator.locks.request", `await navigator.locks.request("a", () => {})`],
  ["sqlite.DatabaseSync with a file", `${SQLITE} new sqlite.DatabaseSync(path)`],
  ["sqlite.Database with a file", `${SQLITE} new sqlite.Database(path)`],
  ["sqlite.backup", `${SQLITE} await sqlite.backup(db, path)`],
  ["sqlite's ATTACH", `${SQLITE} db.exec("select 1; /* ' */ ATTACH '" + path + "' as b")`],
  ["sqlite's ATTACH or VACUUM INTO", `${SQLITE} db.prepare("vacuum main into ?").run(path)`],
  ["sqlite's ATTACH or VACUUM", `${SQLITE} db.createTagStore().run\`vacuum into \${path}\``],
])("%s fails the run, and makes no real file", async ([what, code]) => {
  const { violations } = await evaluate(code);
  expect(violations[0]).toMatchObject({
    invariant: "program-io",
    detail: expect.stringContaining(`used ${what}`),
  });
  expect(readdirSync(folder)).toEqual([]);
});

test.for<[title: string, code: string, result: unknown]>([
  [
    "Intl has the host's date",
    `const years = Intl.DateTimeFormat("en", { year: "numeric", timeZone: "UTC" });
    return [years.format(), years.formatToParts()[0].value, years.format(0)]`,
    ["2031", "2031", "1970"],
  ],
  [
    "opendir lists the host's files",
    `fs.mkdirSync(path + "/a", { recursive: true });
    const names = [fs.opendirSync(path).readSync().name, (await (await promisify(fs.opendir)(path)).read()).name];
    const dir = await fs.promises.opendir(path);
    for await (const { name } of dir) names.push(name);
    return [...names, await dir.close().catch(({ code }) => code)]`,
    ["a", "a", "a", "ERR_DIR_CLOSED"],
  ],
  [
    "loadEnvFile reads the host's file, and keeps variables that are set",
    `process.env.A = "0"; fs.writeFileSync(path, "A=1\\nB=2"); process.loadEnvFile(path); return process.env.A + process.env.B`,
    "02",
  ],
  [
    "globSync and Utf8Stream use the host's files",
    `const log = new fs.Utf8Stream({ dest: path + "/a", mkdir: true });
    log.write("x"); log.end(); await require("events").once(log, "close");
    return [fs.globSync("*", { cwd: path }), fs.readFileSync(path + "/a", "utf8")]`,
    [["a"], "x"],
  ],
  [
    "a UUID of version 7 has the host's time",
    `const id = crypto.randomUUIDv7(); return [parseInt(id.slice(0, 13).replace("-", ""), 16) - Date.now(), id[14], id.length]`,
    [0, "7", 36],
  ],
  [
    "Zstandard and Argon2 end within the simulation",
    `const zlib = require("zlib");
    const message = await promisify(zlib.zstdDecompress)(await promisify(zlib.zstdCompress)("x"));
    const options = { message, nonce: "12345678", parallelism: 2, tagLength: 8, memory: 32, passes: 2 };
    return [String(message), (await promisify(crypto.argon2)("argon2id", options)).length]`,
    ["x", 8],
  ],
  [
    "SQLite works in memory",
    `${SQLITE} db.exec("attach ':memory:' as b; create table t(attach); vacuum; insert into t values ('; attach')");
    return db.prepare("select * from t").all()`,
    [{ attach: "; attach" }],
  ],
  [
    "SQLite has the simulated clock and chance",
    `${SQLITE} db.exec("create table t(at default current_timestamp, day); create index i on t(date(day))");
    const started = Date.now();
    await new Promise((done) => setTimeout(done, 3000));
    db.exec("insert into t(day) values ('2020-01-02')");
    const row = db.prepare(\`select unixepoch(at) = unixepoch() as same, typeof(unixepoch('now')) as type,
      unixepoch('subsec') * 1000 as ms, strftime('%Y', day, '+1 year') as year, length(randomblob(3)) as size from t\`).get();
    return { ...row, ms: Math.round((row.ms - started) / 100) }`,
    { same: 1, type: "integer", ms: 30, year: "2021", size: 3 },
  ],
  [
    "the statistics of the heap and of the process do not change",
    `const read = () => JSON.stringify([require("v8").getHeapStatistics(), process.resourceUsage(), process.availableMemory()]);
    const before = read();
    globalThis.kept = Array.from({ length: 300000 }, (_, i) => ({ i }));
    return read() === before`,
    true,
  ],
  [
    "marks, events and files have the simulated time",
    `performance.mark("a");
    await new Promise((done) => setTimeout(done, 3000));
    const { duration } = performance.measure("wait", "a");
    return [Math.round(duration / 100), performance.getEntries().length,
      new Event("x").timeStamp === performance.now(), new File([], "f").lastModified === Date.now()]`,
    [30, 2, true, true],
  ],
  [
    "Node's WebSocket reaches a simulated server",
    `const server = require("http").createServer().listen(18977, "127.0.0.1");
    new WebSocket("ws://127.0.0.1:18977/chat");
    return (await require("events").once(server, "upgrade"))[0].url`,
    "/chat",
  ],
])("%s", async ([, code, result]) => {
  expect(await evaluate(code)).toEqual({ result, violations: [] });
  expect(readdirSync(folder)).toEqual([]);
});
