import { chmodSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { Pool, type Runner } from "../../sim/runs/index.js";
import { dependenciesOf, isBatch } from "../../sim/scenario/index.js";
import { faultsFor } from "../programs/sweep/points.js";
import type { CheckLimits } from "../subjects/row.js";
import { runCheck } from "../subjects/table.js";
import { cluster } from "./index.js";

const { at, file } = scratch();

/** Appends to a log, and rewrites it a moment after every 10th write of a process. */
const SERVER = `import fs from "node:fs";
import http from "node:http";
const { BUG } = process.env;
function save(name, text, flag) {
  const fd = fs.openSync(name, flag);
  fs.writeFileSync(fd, text);
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}
const syncFolder = () => fs.fsyncSync(fs.openSync(".", "r"));
const old = fs.existsSync("log") ? fs.readFileSync("log", "utf8") : "";
const store = new Map([...old.matchAll(/<(\\w+) (\\w+)>/g)].map(([, key, value]) => [key, value]));
const record = ([key, value]) => \`<\${key} \${value}>\`;
function rewrite() {
  const text = [...store].map(record).join("");
  if (BUG === "in-place") return save("log", text, "w");
  save("new", text, BUG === "leftover" ? "wx" : "w");
  fs.renameSync("new", "log");
  syncFolder();
}
if (BUG === "second-leftover" && fs.existsSync("new")) {
  if (fs.existsSync("spare")) throw new Error("no room for another leftover");
  fs.renameSync("new", "spare");
}
save("log", "", "a");
if (old === "") syncFolder();
let [writes, isStuck] = [0, false];
function tryToRewrite() {
  try {
    rewrite();
  } catch (error) {
    if (BUG !== "stuck" && error.code !== "EEXIST") throw error;
    isStuck = true;
  }
}
const server = http.createServer((request, reply) => {
  let value = "";
  request.on("data", (part) => (value += part)).on("end", () => {
    const key = request.url.slice(1);
    if (request.method === "GET") return reply.writeHead(store.has(key) ? 200 : 404).end(store.get(key));
    if (isStuck) return reply.writeHead(500).end();
    save("log", record([key, value]), "a");
    store.set(key, value);
    reply.end("ok");
    if (++writes % 10 === 0) setTimeout(tryToRewrite, 30);
  });
});
setTimeout(() => server.listen(8000), BUG === "slow" ? 4000 : 0);`;

function server(BUG: string) {
  file("app.mjs", SERVER);
  return cluster({ etcd: false })
    .procfile(file("Procfile", `db: BUG=${BUG} node app.mjs\n`))
    .workload({ ports: [8000], write: "PUT /{key} {value}", read: "GET /{key}" });
}

const pool = new Pool(1);
afterAll(() => pool.close());

/** The seeds run the correct server, so that the sweep decides. */
async function rowOf(bug: string, limits: CheckLimits = {}, size = 1) {
  const first = await pool.run({
    scenario: server("").scenario,
    seed: 1,
    plan: null,
    ends: "failure",
  });
  const runners = {
    seeds: { size: 1, run: async ({ seed }: { seed: number }) => ({ ...first, seed }) },
    again: { size, run: pool.run.bind(pool) },
  };
  const options = { seeds: 100, sweeps: true, ...limits };
  const [row] = (await runCheck(runners, [{ scenario: server(bug).scenario }], options)).rows;
  if (row?.sweep === undefined) throw new Error("nothing was swept");
  return { ...row, sweep: row.sweep };
}

const failingIn = ({ sweep }: Awaited<ReturnType<typeof rowOf>>) =>
  sweep.points.flatMap(({ point, failed }) => failed.map(({ kind }) => `${kind} ${point}`));

test("a correct server survives the whole sweep in few runs, even in a short check that asks for it", async () => {
  const { sweep, findings } = await rowOf("", { seeds: 2, wholeSweep: true });
  expect(findings).toEqual([]);
  expect(sweep.points.flatMap(({ passed }) => passed)).toHaveLength(faultsFor(sweep));
  expect(sweep.faults).toBe(faultsFor(sweep));
  expect(sweep.runs).toBeLessThan(sweep.faults / 3);
});

// A restart would heal `stuck`, and `leftover` does harm only at the next rewrite.
test.each([
  ["in-place", "crash-at-call fsync log"],
  ["stuck", "fail-at-call open new"],
  ["leftover", "crash-at-call write new"],
])("a batch leads to the one fault that shows the mistake %s: %s", async (bug, fault) => {
  const row = await rowOf(bug);
  expect(failingIn(row)).toEqual([fault]);
  expect(row.findings[0]?.failure?.flags).toMatch(/point: \d+/);
});

test("faults that do harm only together are reported with the two points that it takes, and repeat", async () => {
  const { sweep, findings } = await rowOf("second-leftover");
  expect(sweep.points.flatMap(({ failed }) => failed)).toEqual([]);
  const [, faults = "", auditAt] =
    /--fault-plan '(.*)' --audit-at (\S+)/.exec(findings[0]?.failure?.flags ?? "") ?? [];
  expect(faults).toMatch(/points: \[\w+@\ds, \w+@\ds\]/);
  await expect(
    server("second-leftover").check({ seed: 1, faults, auditAt, fileSystem: "xfs" }),
  ).rejects.toThrow(/no room for another leftover/);
});

test("a short check has as many runs of the sweep as seeds, with any number of threads", async () => {
  const { sweep } = await rowOf("", { seeds: 2 });
  expect(sweep.runs).toBe(2);
  expect(sweep.faults).toBeLessThan(faultsFor(sweep));
  expect((await rowOf("", { seeds: 2 }, 3)).sweep).toEqual(sweep);
});

test("the seeds of a search end once their writes are read back, but each tenth goes on", async () => {
  const { scenario } = server("");
  const ends: number[] = [];
  await runCheck({ seeds: pool, again: null }, [{ scenario }], {
    from: 10,
    seeds: 3,
    sweeps: true,
    onVerdict: (_, { at: end, tested }) => ends.push(tested?.workload?.audited ? end : Number.NaN),
  });
  expect(ends.map((end) => Math.sign(end - scenario.duration))).toEqual([-1, 0, -1]);
});

test("a batch that has failed is followed up, even after the last run of a short check", async () => {
  const row = await rowOf("leftover", { seeds: 2, batchSize: 7 });
  expect(row.sweep.runs).toBeGreaterThan(2);
  expect(failingIn(row)).toHaveLength(1);
});

test("a check that begins again after a spin goes on with its sweep", async () => {
  const { scenario } = server("");
  const batches: string[] = [];
  const run: Runner["run"] = async (task) => {
    batches.push(
      ...(task.plan?.faults.filter(isBatch).map(({ kind, points }) => `${kind} ${points}`) ?? []),
    );
    const verdict = await pool.run(task);
    if (task.seed !== 2 || task.scenario.spins !== undefined || !verdict.tested) return verdict;
    const programs = verdict.tested.programs.map((each) => ({ ...each, spins: ["app@0x10"] }));
    return { ...verdict, tested: { ...verdict.tested, programs } };
  };
  const runners = { seeds: { size: 1, run }, again: { size: 1, run } };
  const [row] = (await runCheck(runners, [{ scenario }], { seeds: 2, sweeps: true, batchSize: 2 }))
    .rows;
  expect(row?.tally.subject.scenario.spins).toEqual(["app@0x10"]);
  expect(new Set(batches).size).toBe(4);
  expect(row?.sweep).toMatchObject({ runs: 4, faults: 8 });
});

test("the scenario of a cluster names its dependency", () => {
  file("app.mjs", SERVER);
  file("redis-server", "#!/bin/sh\n");
  chmodSync(at("redis-server"), 0o755);
  const { scenario } = cluster({ etcd: false })
    .procfile(file("Procfile.two", "web: node app.mjs\ndb: ./redis-server\n"))
    .workload({ ports: [8000], write: "PUT /{key} {value}", read: "GET /{key}" });
  expect(dependenciesOf(scenario)).toEqual(["db"]);
});

test("a server that takes seconds to recover still gets many strikes in a batch", async () => {
  const { sweep } = await rowOf("slow", { seeds: 2, batchSize: 3 });
  expect(sweep.faults).toBeGreaterThan(4);
});
