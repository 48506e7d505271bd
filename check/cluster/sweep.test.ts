import { execSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { scratch } from "../../bin/testing/program.js";
import { THIS_THREAD } from "../../sim/runs/index.js";
import { faultPlanFromJson } from "../../sim/scenario/index.js";
import { kindsFor } from "../programs/sweep/points.js";
import { runCheck } from "../subjects/table.js";
import { type ClusterOptions, cluster, unique } from "./index.js";

const { at, file } = scratch();

const LIBRARY = `import fs from "node:fs";
export function save(name, text, flag) {
  const fd = fs.openSync(name, flag);
  if (process.env.BUG === "short") fs.writeSync(fd, text);
  else fs.writeFileSync(fd, text);
  fs.fsyncSync(fd);
  fs.closeSync(fd);
}`;

/** Appends records of 500 bytes, and rewrites its log once. */
const STORE = `import fs from "node:fs";
import { save } from "saver/index.mjs";
const { BUG } = process.env;
const read = () => (fs.existsSync("log") ? fs.readFileSync("log", "utf8") : "");
let count = read().split(";").length - 1;
if (!process.env.NAME) { console.log("records:", count); process.exit(); }
setInterval(() => {
  if (count === 25 && BUG === "in-place") save("log", read(), "w");
  else if (count === 25) {
    try { save("new", read(), "w"); } catch (error) { if (BUG !== "ignored") throw error; }
    fs.renameSync("new", "log");
  }
  save("log", ";".padStart(500), "a");
  console.log("say stored", ++count);
}, 1000);`;

function store(BUG: string, options: ClusterOptions = {}) {
  mkdirSync(at("node_modules/saver"), { recursive: true });
  file("node_modules/saver/index.mjs", LIBRARY);
  file("app.mjs", STORE);
  return cluster({ etcd: false, ...options })
    .program("app.service", at("app.mjs"), { copies: 1, environment: { BUG } })
    .always("kept", unique("stored"));
}

/** Runs only the first seed, so that the sweep decides. */
async function rowOf(subject: ReturnType<typeof store>, seeds = 40, size = 1) {
  const first = await THIS_THREAD.run({
    ...subject.subject(),
    seed: 1,
    plan: null,
    ends: "failure",
  });
  const runners = {
    seeds: { size: 1, run: async ({ seed }: { seed: number }) => ({ ...first, seed }) },
    again: { ...THIS_THREAD, size },
  };
  return (await runCheck(runners, [subject.subject()], { seeds, sweeps: true })).rows[0];
}

const sweepOf = async (...given: Parameters<typeof rowOf>) => (await rowOf(...given))?.sweep;

test("a correct store survives all faults at each point", async () => {
  const { points = [] } = (await sweepOf(store(""))) ?? {};
  expect(points.map(({ point }) => point)).toContain("rename new to log");
  expect(points.filter((each) => each.passed.length !== kindsFor(each).length)).toEqual([]);
});

test.each([
  ["in-place", "crash-at-call", "write log", "app.mjs:8"],
  ["ignored", "fail-at-call", "write new", "app.mjs:10"],
  ["short", "fail-at-call", "write log", "app.mjs:13"],
])("the mistake %s fails with %s at %s, called from %s", async (bug, kind, point, caller) => {
  const failed = (await sweepOf(store(bug)))?.points.filter((each) => each.failed.length > 0);
  expect(failed).toMatchObject([
    { point, failed: [{ kind }], frames: [expect.stringMatching(/^saver/), caller] },
  ]);
});

test("a sweep takes no more runs than seeds with any number of threads, and none with the user's own budget", async () => {
  const sweep = await sweepOf(store(""), 4);
  expect(sweep?.runs).toBe(4);
  expect(await sweepOf(store(""), 1)).toBeUndefined();
  expect(await sweepOf(store(""), 4, 3)).toEqual(sweep);
  expect(
    await sweepOf(store("", { faults: { budget: { pause: { count: 1, for: "1s" } } } })),
  ).toBeUndefined();
});

test("a report has the library's line and the last calls, and the real program sees the loss in the kept files", async () => {
  const faults =
    '[{at: 10s, for: 30s, kind: kill-at-call, host: app-1, unit: app.service, call: "write log", visit: 18}]';
  const { message } = await store("in-place")
    .check({ seed: 1, faults, out: at("kept") })
    .catch((error) => error);
  expect(message).toContain('"write log" at saver/index.mjs:5 < app.mjs:8');
  expect(message).toContain('called "open log" at saver/index.mjs:3 < app.mjs:8');
  expect(readFileSync(at("kept/disks/app-1/log"), "utf8")).toBe("");
  const env = { PATH: process.env.PATH };
  expect(String(execSync(/\(cd .*/.exec(message)?.[0] ?? "", { env }))).toBe("records: 0\n");
});

test("a power loss after a stalled sync names the lost file, its write, and the rename that did not wait for it", async () => {
  file(
    "hasty.mjs",
    `import fs from "node:fs/promises";
if ((await fs.readFile("body", "utf8").catch(() => null)) === "") console.log("say empty");
await new Promise((resume) => setTimeout(resume, 5000));
await fs.writeFile("body", "text");
await fs.writeFile("new", "body"); await fs.rename("new", "index");
await (await fs.open("body")).sync();`,
  );
  const faults = {
    plan: [{ at: "5s", for: "10s", kind: "stall-syncs", host: "app-1", crash: true }],
  };
  const hasty = cluster({ etcd: false, faults })
    .program("app.service", at("hasty.mjs"), { copies: 1 })
    .never("empty", (now) => now.said("empty").length > 0);
  await expect(hasty.check({ seeds: 20 })).rejects.toThrow(
    /syncs stalled.*not synced body.*write at hasty.mjs:4.*"rename \w+" at hasty.mjs:5/s,
  );
});

test("a fault of the sweep is read from a header as it was written, so that its log verifies", async () => {
  const subject = store("in-place");
  const plan = (await rowOf(subject))?.findings[0]?.failure?.shrunk.plan;
  const read = faultPlanFromJson(plan, subject.scenario, "header");
  expect(JSON.stringify(read.ok && read.value)).toBe(JSON.stringify(plan));
});
