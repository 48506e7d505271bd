import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test, vi } from "vitest";
import { type Cluster, cluster, type Settings } from "../../../../check/cluster/index.js";
import { runCampaign } from "../../../../check/subjects/testing/campaign.js";
import type { LogRecord } from "../../../../core/kernel/index.js";
import { createSimulation } from "../../../runs/index.js";
import { loadScenario, type Scenario } from "../../../scenario/index.js";
import { IO_AT_LOAD, loadPlugins, UNCALLED_EXPORT } from "../../../simulation/index.js";

const folder = mkdtempSync(join(tmpdir(), "orrery-"));
afterAll(() => rmSync(folder, { recursive: true }));

let files = 0;

function file(text: string, name = `program-${++files}.mjs`): string {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const small = (...plan: Settings[]) => cluster({ hosts: 1, duration: "12s", faults: { plan } });
const one = (path: string, ...plan: Settings[]) =>
  small(...plan).program("app.service", path, { copies: 1 });

async function started({ scenario }: Pick<Cluster, "scenario">, seed = 1) {
  expect(await loadPlugins(scenario)).toMatchObject({ ok: true });
  const facts: LogRecord[] = [];
  const record = (each: LogRecord) => void facts.push(each);
  return { facts, simulation: createSimulation({ scenario, seed }, { record }) };
}

/** Runs a cluster, and returns the fields of its facts by kind, with `who` and `seconds`. */
async function run(subject: Cluster, seed = 1) {
  const { facts, simulation } = await started(subject, seed);
  simulation.advance(subject.scenario.duration);
  const of = (kind: string): Record<string, unknown>[] =>
    facts
      .filter((fact) => fact.kind === kind)
      .map(({ at, host, data }) => ({ ...(data as object), who: host, seconds: at / 1e6 }));
  return { of, printed: of("program.printed").map(({ text }) => text) };
}

const STAY = "setInterval(() => {}, 1000);";
const DICE = file(`import { randomBytes, randomInt, randomUUID } from "node:crypto";
  setInterval(() => console.log(Math.random(), randomUUID(), randomInt(1e9), randomBytes(4).toString("hex"),
    crypto.getRandomValues(new Uint32Array(1))[0]), 700);`);

test("timers and clocks follow simulated time", async () => {
  const program =
    file(`import { setInterval as every, setTimeout as sleep } from "node:timers/promises";
    const [date, clock] = [Date.now(), process.hrtime.bigint()];
    clearTimeout(+setTimeout(() => console.log("cancelled"), 5));
    setTimeout(() => console.log("timeout"));
    setImmediate(() => console.log("immediate"));
    await sleep(5000, null, { signal: AbortSignal.timeout(2000) }).catch((error) => console.log(error.name));
    for await (const _ of every(1000)) break;
    console.log(new Date() - date, performance.now(), process.hrtime.bigint() - clock, new Date().getUTCFullYear());
    ${STAY}`);
  const { printed } = await run(one(program));
  expect(printed).toEqual(["immediate", "timeout", "AbortError", "3000 3000 3000000000n 2017"]);
});

test("AsyncLocalStorage, intervals and dns.lookup behave as in Node", async () => {
  const program = fileURLToPath(new URL("testing/like-node.mjs", import.meta.url));
  const real = execFileSync(process.execPath, [program], { encoding: "utf8" }).trim().split("\n");
  expect(real.at(-1)).toBe('["exit",0]');
  expect((await run(one(program))).printed.slice(0, real.length)).toEqual(real);
});

test("dns.lookup gives the IPv4 address of a simulated host", async () => {
  const program = file(`import { lookup } from "node:dns/promises";
    const { address } = await lookup("host-1");
    console.log(address, await lookup("host-1", 6).catch((error) => error.code)); ${STAY}`);
  expect((await run(one(program))).printed).toEqual(["10.0.0.1 ENOTFOUND"]);
});

test.each([
  ["() => console.log('called')", ["called"]],
  ["function main(context, options) { console.log('called') }", ["called"]],
  ["(request, reply) => reply.end()", [UNCALLED_EXPORT]],
  ["{ main: function start(context, options) { console.log('called') } }", ["called"]],
  ["Object.assign((...all) => all[1].end(), { listen() {} })", []],
  ["class Server {}", []],
])("an export is called only if it can be a main function: %s", async (code, expected) => {
  const { of, printed } = await run(one(file(`${STAY} export default ${code}`)));
  expect([printed, of("program.ended")]).toEqual([expected, []]);
});

test("a check warns of an exported function that it did not call", async () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  const text = `console.log("say up"); ${STAY} export default (context, options) => {}`;
  await one(file(text, "two.mjs")).check({ seeds: 2 });
  const warnings = warn.mock.calls.flat();
  warn.mockRestore();
  expect(warnings).toContain(`warning: two.mjs: ${UNCALLED_EXPORT}`);
});

test.each([
  ["dns.lookup of db.invalid", "dns.lookup('db.invalid', () => {})"],
  ["dns.lookup of db.invalid", "await dns.promises.lookup('db.invalid')"],
  ["tls.TLSSocket", "new tls.TLSSocket(new PassThrough(), { isServer: true })"],
  ["tls.TLSSocket.write", "new tls.TLSSocket(new PassThrough()).write('x')"],
])("%s fails a check, even if the error is caught: %s", async (what, code) => {
  const text = `import dns from "node:dns"; import tls from "node:tls"; import { PassThrough } from "node:stream";
    try { ${code} } catch {} ${STAY}`;
  await expect(one(file(text, "refused.mjs")).check({ seeds: 1 })).rejects.toThrow(
    `used ${what} at refused.mjs:2`,
  );
});

/** Each copy, restart and seed of a program must print the line that it prints under Node. */
async function expectLikeNode(program: string): Promise<void> {
  const real = execFileSync(process.execPath, [program], { encoding: "utf8", env: {} }).trim();
  for (const seed of [1, 2]) {
    const { printed } = await run(small().program("app.service", program), seed);
    expect(new Set(printed)).toEqual(new Set([real]));
    expect(printed.length).toBeGreaterThan(6);
  }
}

/** CommonJS packages that keep state, and use what Node's loader offers. */
const PACKAGES = {
  "counts/index.js": "module.exports = require('./count.js');",
  "counts/state.json": '{ "n": 0 }',
  "counts/count.js": `#!/usr/bin/env node
    process.env.LOADS = (process.env.LOADS ?? "") + "x";
    exports.next = () => ++require("./state.json").n;
    exports.cycle = Object.keys(require("./cycle.js").seen);
    Object.defineProperty(exports, "hidden", { value: this === exports });
    exports["com" + "puted"] = require.main === undefined;
    exports.reset = () => delete require.cache[require.resolve("./state.json")];
    exports.later = () => import("counts");`,
  "counts/cycle.js": "exports.seen = { ...require('./count.js') };",
  "uses/index.js": `exports.other = require("counts").next;
    exports.errors = ["./throws.js", "./throws.js", "./typo.js", "./missing.js"].map((name) => {
      try { require(name) } catch (error) { return error.code ?? error.name }
    });
    exports.family = [module.loaded, module.children.length, module.id === __filename, module.path === __dirname];`,
  "uses/throws.js": "throw new RangeError();",
  "uses/typo.js": "let = = 1",
};

test("each copy, restart and seed sees CommonJS packages as a new Node process does", async () => {
  for (const [name, text] of Object.entries(PACKAGES)) file(text, `node_modules/${name}`);
  const program =
    file(`import * as counts from "counts"; import { other, errors, family } from "uses";
    import { createRequire } from "node:module";
    const seen = [Object.keys(counts), counts.default, counts.hidden, counts.next(), other(), errors, family];
    await new Promise((done) => setTimeout(done, 50));
    seen.push(createRequire(import.meta.url)("counts").next(), (await counts.later()).next());
    console.log(JSON.stringify([...seen, counts.reset(), other(), process.env.LOADS]));`);
  await expectLikeNode(program);
});

test("each process has its own ES packages, which use its CommonJS packages", async () => {
  file("exports.n = 0;", "node_modules/state.cjs");
  file(
    `#!/usr/bin/env node
    import state from "./state.cjs"; import { createRequire } from "node:module";
    let n = await 0;
    export const next = () => [++n, ++state.n, ++createRequire(import.meta.url)("./state.cjs").n];
    export const again = () => import("./es.mjs"); // no line break`,
    "node_modules/es.mjs",
  );
  const text = `import("./node_modules/es.mjs").then(async ({ next, again }) =>
    console.log(...next(), ...(await again()).next(), require("state.cjs").n));`;
  await expectLikeNode(file(text, "imports.cjs"));
});

test("each process has its own globals and patches, and those of shared packages", async () => {
  file("globalThis.forAll = 'shared';", "node_modules/cockatiel/index.js");
  const text = `const fs = require("fs"), key = Symbol.for("key"), { log } = console;
    const seen = [typeof late, typeof escape, key in globalThis, key in Reflect, key in fs, "last" in []];
    const own = {};
    console.log = (...all) => log("patched", ...all);
    require("cockatiel");
    for (const owner of [globalThis, Reflect, fs]) Object.defineProperty(owner, key, { value: own });
    Object.defineProperties(Array.prototype, { last: { value: own } });
    setTimeout(() => { globalThis.late = globalThis.fetch = own; delete globalThis.escape; }, 20);
    setTimeout(() => console.log(...seen, forAll, typeof escape,
      [late, fetch, globalThis[key], Reflect[key], fs[key], [].last].every((each) => each === own)), 50);`;
  await expectLikeNode(file(text, "globals.cjs"));
});

test.each([
  ["assigns a global", "globalThis.atob = own", "atob === own"],
  ["adds a global", "globalThis.added = own", "globalThis.added === own"],
  ["adds a symbol", "globalThis[Symbol.for('a')] = own", "Symbol.for('a') in globalThis"],
  ["deletes a global", "delete globalThis.escape", "!('escape' in globalThis)"],
  ["assigns a method", "Array.prototype.copyWithin = own", "[].copyWithin === own"],
  ["adds a method", "Math.added = own", "Math.added === own"],
  ["deletes a method", "delete String.prototype.blink", "!''.blink"],
  ["hides a property", "Object.defineProperty(Math, 'hidden', { value: 1 })", "'hidden' in Math"],
  [
    "defines a getter of the same value",
    "const { cbrt } = Math; Object.defineProperty(Math, 'cbrt', { get: () => cbrt })",
    "!!Math.__lookupGetter__('cbrt')",
  ],
  [
    "defines a getter that throws",
    "Math.__defineGetter__('cbrt', () => { throw own; })",
    "!!Math.__lookupGetter__('cbrt')",
  ],
])("no other process sees it if only one of many starts %s", async (_, patch, isSeen) => {
  const program = file(`const own = Object.freeze;
    if (process.env.NAME === "app-10") { ${patch}; }
    setTimeout(() => ${isSeen} && console.log(process.env.NAME), 3000); ${STAY}`);
  const subject = small().program("app.service", program, { copies: 10 });
  for (const seed of [1, 2]) expect((await run(subject, seed)).printed).toEqual(["app-10"]);
});

test("a store that one turn enters does not reach the next turn", async () => {
  const program = file(`import { AsyncLocalStorage } from "node:async_hooks";
    const storage = new AsyncLocalStorage();
    process.on("beforeExit", () => {
      console.log(storage.getStore());
      storage.enterWith("leaked");
      process.removeAllListeners("beforeExit").on("beforeExit", () => console.log(storage.getStore()));
      storage.exit(() => setTimeout(() => {}));
    });`);
  expect((await run(one(program))).printed.slice(0, 2)).toEqual(["undefined", "undefined"]);
});

test("an ended process is collected, even with cyclic imports and an open request", async () => {
  file('import "./cycle.mjs";', "cycle.mjs");
  file("exports.all = [];", "node_modules/protobufjs/index.js");
  const program =
    file(`import { all } from "protobufjs"; import v8 from "node:v8"; import vm from "node:vm";
    import http from "node:http"; import "./cycle.mjs";
    export const own = {};
    http.createServer(() => own).listen(80, () => http.get("http://localhost"));
    if (all.push(new WeakRef(globalThis.own = own)) === 4) {
      v8.setFlagsFromString("--expose-gc");
      vm.runInNewContext("gc")();
      console.log(all[0].deref(), all[1].deref());
    } ${STAY}`);
  for (const seed of [1, 2, 3]) await run(one(program), seed);
  expect((await run(one(program))).printed).toEqual(["undefined undefined"]);
});

test.each([
  ["child_process.spawnSync", "cjs", "require('child_process').spawnSync('mkdir', [path])"],
  ["fs.cp", "cjs", "fs.statfs(path, () => fs.cp(__filename, path, () => {}))"],
  ["fs.promises.cp", "cjs", "fs.promises.cp(__filename, path)"],
  [
    "child_process.execSync",
    "cjs",
    "try { require('child_process').execSync('mkdir ' + path) } catch {}",
  ],
  ["fs.watch", "mjs", "await (async () => { await 0; fs.watch(path) })().catch(() => {})"],
])(
  "%s gets a warning while a package loads (%s), and changes nothing",
  async (what, kind, code) => {
    const [path, name] = [join(folder, "at-load"), `loads-${++files}.${kind}`];
    const head = kind === "cjs" ? "const fs = require('fs')" : "import fs from 'fs'";
    file(
      `// A package.\n${head}; const path = ${JSON.stringify(path)}; ${code}`,
      `node_modules/${name}`,
    );
    const text = `import "./node_modules/${name}"; setInterval(() => console.log("say up"), 1000);`;
    const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
    await one(file(text)).check({ seeds: 1 });
    const warnings = warn.mock.calls.join();
    warn.mockRestore();
    expect(warnings).toContain(`${IO_AT_LOAD}${what} at ${name}:2`);
    expect(existsSync(path)).toBe(false);
  },
);

test("I/O that the program asks of a package fails the run, also in its first turn", async () => {
  const text =
    "async function save(path) { await 0; require('fs').watch(path) } exports.save = save;";
  file(text, "node_modules/saves.js");
  const program = `console.log("say up"); require("saves").save(__filename + ".d").catch(() => {}); ${STAY}`;
  await expect(one(file(program, "asks.cjs")).check({ seeds: 1 })).rejects.toThrow(
    "used fs.watch at saves.js:1",
  );
});

test("a shared package never gets the instance that a process has of another one", async () => {
  file("exports.owner = process.env.ORRERY_NAME;", "node_modules/owned/index.js");
  file("exports.late = () => require('owned').owner;", "node_modules/etcd3/index.js");
  const text = `console.log(require("owned").owner, require("etcd3").late()); ${STAY}`;
  const { printed } = await run(
    small().program("app.service", file(text, "both.cjs"), { copies: 2 }),
  );
  expect(printed.sort()).toEqual(["app-1 undefined", "app-2 undefined"]);
});

test("a loop over an interval gets one tick for a whole pause", async () => {
  const program = file(`import { setInterval as every } from "node:timers/promises";
    for await (const _ of every(2500)) console.log("say tick");`);
  const { of } = await run(one(program, { at: "3s", for: "6s", kind: "pause", host: "app-1" }));
  expect(of("program.said").map(({ seconds }) => seconds)).toEqual([9, 11.5]);
});

test("random numbers repeat with the seed, and differ between seeds and copies", async () => {
  const dice = small().program("app.service", DICE);
  const { printed } = await run(dice);
  const other = (await run(dice, 2)).printed;
  const words = [...printed, ...other].flatMap((line) => String(line).split(" "));
  expect((await run(dice)).printed).toEqual(printed);
  expect(words.length).toBeGreaterThan(300);
  expect(new Set(words).size).toBe(words.length);
});

test("copies and restarts have their own variables, in both kinds of modules", async () => {
  file("let n = 0; export const next = () => ++n;", "counter.mjs");
  file("let n = 0; exports.other = () => ++n;", "counter.cjs");
  file("exports.late = () => require('./counter.cjs').other();", "late.cjs");
  const program = file(`import { other } from "./counter.cjs";
    import { late } from "./late.cjs";
    const { next } = await import("./counter.mjs");
    const first = [next(), other()];
    setTimeout(() => console.log(...first, next(), late()), 2000);`);
  const { printed } = await run(small().program("app.service", program));
  expect(printed.length).toBeGreaterThan(6);
  expect(new Set(printed)).toEqual(new Set(["1 1 2 2"]));
});

test.each([
  ["throw new Error('x')", { reason: "error", error: "Error: x (ends.cjs:2)" }],
  ["Promise.reject(new RangeError('y'))", { reason: "error", error: "RangeError: y (ends.cjs:2)" }],
  ["try { process.exit(3) } catch { console.log('on') }", { reason: "exit", code: 3 }],
  ["process.exitCode = 4; setTimeout(console.log, 9, 'on').unref()", { reason: "exit", code: 4 }],
])("%s ends the process, and systemd restarts it", async (code, ending) => {
  const { of, printed } = await run(one(file(`setTimeout(() => {\n${code} }, 5000);`, "ends.cjs")));
  expect(of("program.ended")).toMatchObject([ending]);
  expect(of("program.started")).toHaveLength(2);
  expect(printed).toEqual([]);
});

test("a pause holds a process, and a crash drops it", async () => {
  const program = file("export default ({ say }) => setInterval(() => say('tick'), 400)");
  const pause = { at: "3s", for: "3s", kind: "pause", host: "app-1" };
  const { of } = await run(one(program, pause, { ...pause, at: "8s", for: "1m", kind: "crash" }));
  const times = of("program.said").map(({ seconds }) => Number(seconds));
  expect(times.filter((at) => at > 3)).toEqual([6, 6.4, 6.8, 7.2, 7.6]);
  expect(of("program.ended")).toMatchObject([{ reason: "host-down", seconds: 8 }]);
});

test("a program gets arguments, environment and SIGTERM", async () => {
  const program = file(`${STAY}
    console.log(JSON.stringify([...process.argv.slice(2), process.env.MODE, process.env.HOME]));
    if (process.env.NAME === "app-1") process.on("SIGTERM", () => setTimeout(() => process.exit(0), 500));`);
  const options = { copies: 2, args: ["a b", '$X%i"'], environment: { MODE: "50% $on" } };
  const stop = (host: string) => ({
    do: "systemctl",
    verb: "stop",
    unit: "app.service",
    hosts: [host],
  });
  const subject = small().program("app.service", program, options);
  const { of, printed } = await run(subject.at("5s", stop("app-1")).at("5s", stop("app-2")));
  expect(printed[0]).toBe(JSON.stringify([...options.args, "50% $on", null]));
  expect(of("program.ended")).toMatchObject([
    { who: "app-2", reason: "signal", signal: "SIGTERM", seconds: 5 },
    { who: "app-1", reason: "exit", code: 0, seconds: 5.5 },
  ]);
});

test("runs that take turns, or change their seed, are the same as alone", async () => {
  const [alone, left, right] = [
    await started(one(DICE)),
    await started(one(DICE)),
    await started(one(DICE), 2),
  ];
  for (const { simulation } of [alone, left]) simulation.advance(3e6);
  alone.simulation.reseed(7);
  alone.simulation.advance(12e6);
  left.simulation.reseed(7);
  while (left.simulation.advance(left.simulation.at + 1e6))
    right.simulation.advance(left.simulation.at);
  expect(left.facts).toEqual(alone.facts);
});

test("a check names the first difference of a program that is not deterministic", async () => {
  file("exports.starts = 0;", "node_modules/long/index.js");
  const program = file(
    `import shared from "long"; console.log("say start", ++shared.starts); ${STAY}`,
  );
  await expect(one(program).check()).rejects.toThrow(
    /not deterministic.*said start 1.*said start 2/s,
  );
});

test("a check refuses a program that cannot be loaded or only crashes", async () => {
  await expect(one(file("\nlet = = 1", "typo.mjs")).check()).rejects.toThrow("(typo.mjs:2)");
  await expect(one(file("nothing()")).check()).rejects.toThrow(/without faults: ReferenceError/);
});

test("a scenario file names programs, which run in worker threads too", async () => {
  file("require('node:assert').ok(process.env.NAME !== 'app-1', 'thrown by app-1')", "io.cjs");
  const text = String(one(join(folder, "io.cjs"))).replace(
    /"programs": .*/,
    '"programs": ["io.cjs"],',
  );
  const { value: scenario } = loadScenario(file(text, "io.yaml")) as { value: Scenario };
  expect(() => createSimulation({ scenario, seed: 1 })).toThrow("is not loaded");
  const result = await runCampaign({ scenario, from: 1, seeds: 1, workers: 1, shrinkRunsMax: 0 });
  expect(result.failure?.first.detail).toContain("thrown by app-1");
});

test("a program goes on in its own process after it has awaited WebAssembly", async () => {
  const program = file(`const bytes = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
    const { instance } = await WebAssembly.instantiate(bytes);
    const second = await WebAssembly.instantiate(await WebAssembly.compile(bytes));
    const bad = await WebAssembly.compile(bytes.slice(1)).catch((error) => error.name);
    console.log(process.env.NAME, instance.exports !== second.exports, bad); ${STAY}`);
  expect((await run(one(program))).printed).toEqual(["app-1 true CompileError"]);
});

test.each([
  ["writeFileSync", "fs.writeFileSync(path, 'x')"],
  ["writeFile", "fs.promises.writeFile(path, 'x')"],
  ["mkdirSync", "try { fs.mkdirSync(path) } catch {}"],
  ["writeFileSync", "later(path)"],
  ["listen", "net.createServer().listen(path)"],
  ["log", "console.log('say wrong')"],
])("%s is refused if Node resumes a program between two turns: %s", async (name, code) => {
  const path = join(folder, "escaped");
  file(
    "module.exports = (path) => queueMicrotask(() => require('fs').writeFileSync(path, 'x'));",
    "node_modules/later.cjs",
  );
  const program =
    file(`import fs from "node:fs"; import net from "node:net"; import later from "./node_modules/later.cjs";
    const path = ${JSON.stringify(path)}, { port1, port2 } = new MessageChannel();
    port1.onmessage = () => { port1.close(); ${code} };
    port2.postMessage(1); ${STAY}`);
  const subject = small().program("app.service", program, { copies: 2 });
  await expect(subject.check({ seeds: 1 })).rejects.toThrow(new RegExp(`used ${name} at \\S+:\\d`));
  expect(existsSync(path)).toBe(false);
});

test("stray code fails the run even if the last turns of the run have caused it", async () => {
  const program = file(`setTimeout(() => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = () => { port1.close(); setTimeout(() => {}); };
    port2.postMessage(1);
  }, 9000); ${STAY}`);
  await expect(one(program).check({ seeds: 1 })).rejects.toThrow(/used setTimeout at \S+:3/);
});

test("asynchronous zlib and crypto give the results of their twins, and take no time", async () => {
  const program = file(`import crypto from "node:crypto"; import zlib from "node:zlib";
    import { promisify } from "node:util"; import { buffer } from "node:stream/consumers";
    const [start, data] = [performance.now(), crypto.randomBytes(100_000)];
    const packed = await promisify(zlib.gzip)(data);
    const brotli = await buffer(zlib.createBrotliCompress().end("abc").pipe(zlib.createBrotliDecompress()));
    const damaged = await promisify(zlib.gunzip)(data.subarray(0, 99)).catch(({ code }) => code);
    const key = await promisify(crypto.pbkdf2)("a", "b", 9, 8, "sha256");
    const { publicKey } = await promisify(crypto.generateKeyPair)("ed25519");
    const digests = await Promise.all([data, "x"].map((each) => crypto.subtle.digest("SHA-1", Buffer.from(each))));
    console.log(zlib.gunzipSync(packed).equals(data), String(brotli), damaged, key.equals(crypto.pbkdf2Sync("a", "b", 9, 8, "sha256")),
      publicKey.type, Buffer.from(digests[1]).toString("hex", 0, 2), performance.now() - start);
    ${STAY}`);
  expect((await run(one(program))).printed).toEqual(["true abc Z_DATA_ERROR true public 11f6 0"]);
});
