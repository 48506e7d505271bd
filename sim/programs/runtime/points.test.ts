import { assert, expect, test } from "vitest";
import { cluster, unique } from "../../../check/cluster/index.js";
import { withProgram } from "../../../check/cluster/testing.js";
import { testedLines } from "../../../check/report/tested.js";
import { drawFaultPlan, faultOption } from "../../faults/index.js";

/** One copy that runs `work` every second, in line 3, and says at its start which of the files a, b and c exist. */
function working(work: string, fault: object) {
  const text = `import fs from "node:fs";
    console.log("say found", JSON.stringify(["a", "b", "c"].filter((name) => fs.existsSync(name)).join("")));
    setInterval(async () => { ${work} }, 1000);`;
  const usual = { at: "6s", for: "8s", kind: "kill-at-call", host: "app-1", unit: "app.service" };
  return withProgram(text, { duration: "16s", faults: { plan: [{ ...usual, ...fault }] } });
}

test.each([
  ["synchronous", 'fs.renameSync("a", "b")'],
  ["asynchronous", 'await fs.promises.rename("a", "b")'],
])(
  "a kill falls before the %s call, no cleanup runs, and the story has the line",
  async (_, call) => {
    const work = `fs.writeFileSync("a", ""); fs.rmSync("b", { force: true }); try { ${call} } finally { fs.rmSync("a", { force: true }) }`;
    const check = working(work, { call: "rename *" })
      .never("only a", (now) => now.said("found").at(-1)?.value === "a")
      .check({ seed: 1, faults: "0" });
    await expect(check).rejects.toThrow(
      'app-1 was killed just before "rename a to b" at app.mjs:3',
    );
  },
);

test("a loop that retries after any error ends with its process, and the pass counts the points", async () => {
  const work = 'for (;;) try { fs.writeFileSync("log-" + Date.now(), "x"); break } catch {}';
  const tested = await working(work, { call: "write *", times: 2 }).check({
    seeds: 1,
    tested: true,
  });
  expect(tested.programs[0]?.points).toEqual([
    { name: "open log-*", struck: 0 },
    { name: "write log-*", struck: 2 },
  ]);
  expect(testedLines(tested)).toContain(
    '  faults struck at 1 of 2 I/O points; not at "open log-*"',
  );
});

test("a stall of syncs holds a program up, and a power loss takes what it has not waited for", async () => {
  const stalling = (wait: string) =>
    withProgram(
      `import fs from "node:fs/promises";
      const log = await fs.open("log", "a");
      for (let { size } = await log.stat(); ; size++) {
        await log.write("x");
        ${wait} log.sync();
        console.log("say stored", size);
        await new Promise((resume) => setTimeout(resume, 500));
      }`,
      {
        duration: "16s",
        faults: {
          plan: [{ at: "6s", for: "2s", kind: "stall-syncs", host: "app-1", crash: true }],
        },
      },
    ).always("nothing is lost", unique("stored"));
  await expect(stalling("").check({ seeds: 1 })).rejects.toThrow(
    "the disk of app-1 stalled until a power loss",
  );
  const { faults } = await stalling("await")
    .never("a write in the stall", (now) =>
      now.said("stored").some(({ seconds }) => seconds > 6.1 && seconds < 8),
    )
    .check({ seeds: 1, tested: true });
  expect(faults).toMatchObject([{ kind: "stall-syncs", struck: 1 }]);
});

test("a power loss before a sync takes the host down, and it returns", async () => {
  const fault = { kind: "crash-at-call", call: "fsync a" };
  const tested = await working('fs.appendFileSync("a", "x", { flush: true })', fault).check({
    seeds: 1,
    tested: true,
  });
  expect(tested.faults).toMatchObject([{ kind: "crash-at-call", struck: 1 }]);
  expect(tested.programs).toMatchObject([{ started: 2, endings: [{ reason: "host-down" }] }]);
});

test("a server that is killed before its reply has done the work, and sends nothing", async () => {
  const server = `import http from "node:http";
    if (process.env.NAME === "app-1") http.createServer((_, reply) => { console.log("say booked"); reply.end(); }).listen(80);
    else setTimeout(() => fetch("http://app-1/pay?id=a").then(() => console.log("say paid"), () => console.log("say failed")), 6000);
    setInterval(() => {}, 5000);`;
  const fault = {
    kind: "kill-at-call",
    host: "app-1",
    unit: "app.service",
    call: "reply to GET /pay",
  };
  await withProgram(server, { faults: { plan: [{ at: "5s", for: "6s", ...fault }] } }, 2)
    .eventually(
      "unanswered",
      (now) => now.said("booked").length === 1 && now.said("failed").length === 1,
    )
    .check({ seeds: 1 });
});

test("faults find the points of a start and of rare work beside a busy logger", async () => {
  const text = `import fs from "node:fs"; const log = fs.openSync("log", "a"); console.log("say up");
    setInterval(() => fs.writeSync(log, "x"), 20);
    setInterval(() => { fs.mkdirSync("a", { recursive: true }); fs.rmdirSync("a"); }, 2500);`;
  const kills = { count: 1, for: "14s", units: "app.service", times: 5 };
  const faults = { budget: { from: "5s", keep: "nothing", "kill-at-call": kills } };
  const { programs } = await withProgram(text, { duration: "20s", faults }).check({
    seeds: 8,
    tested: true,
  });
  expect(programs[0]?.points?.map(({ struck }) => struck > 0)).toEqual([true, true, true, true]);
});

test("the faults at calls leave a seed's other faults as they are, and a command names them", () => {
  const { scenario } = cluster().program("app.service", new URL(import.meta.url));
  assert(scenario.faults.kind === "budget");
  const { budget } = scenario.faults;
  const allowances = budget.allowances.filter(({ kind }) => !/-at-call|stall-syncs/.test(kind));
  const faults = { kind: "budget", budget: { ...budget, allowances } } as const;
  for (let seed = 1; seed <= 30; seed++) {
    const plan = drawFaultPlan(scenario, seed);
    const earlier = drawFaultPlan({ ...scenario, faults }, seed);
    expect(plan.faults.filter(({ kind }) => !/-at-call|stall-syncs/.test(kind))).toEqual(
      earlier.faults,
    );
    expect(faultOption(scenario, plan, plan).length > 0).toBe(
      plan.faults.length > earlier.faults.length,
    );
  }
});
