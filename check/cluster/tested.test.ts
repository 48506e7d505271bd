import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Tested } from "../../sim/runs/index.js";
import { testedLines } from "../report/tested.js";
import { type Cluster, linearizable, oneLeader, PropertyViolation, unique } from "./index.js";
import { saying, small, withProgram } from "./testing.js";

/** The counts of two runs that violate nothing, whether or not they have tested enough for a pass. */
function countsOf(subject: Cluster): Promise<Tested> {
  return subject.check({ seeds: 2, tested: true }).catch((error: unknown) => {
    if (error instanceof PropertyViolation && error.report.failure === null)
      return error.report.tested;
    throw error;
  });
}

test("a check returns its counts only if asked, because fast-check takes them for a failure", async () => {
  expect(await small().check({ seeds: 1, tested: true })).toMatchObject({
    runs: 1,
    properties: [],
  });
  await fc.assert(
    fc.property(fc.nat(), (seed) => small().check({ seed })),
    { numRuns: 1 },
  );
});

test.each([
  ["quorum", 0, "not tested: crash (none fit the fault budget)"],
  ["nothing", 2, "faults that struck: 2 crash"],
])("a budget that keeps %s crashes one of two members %i times", async (keep, struck, line) => {
  const budget = { from: "6s", until: "9s", keep, crash: { count: 1, for: "1s" } };
  const tested = await countsOf(small({ hosts: 2, faults: { budget } }));
  expect(tested.faults).toEqual([{ kind: "crash", wanted: 2, planned: struck, struck }]);
  expect(testedLines(tested)).toContain(line);
});

const WRITES = `const url = "http://host-1:2379/v3/kv/put";
setInterval(() => fetch(url, { method: "POST", body: '{"key":"YQ=="}' }).catch(() => {}), 300);`;

test.each([
  ["writes", 2, WRITES],
  ["idles", 0, saying()],
])("faults that wait for a write strike a program that %s %i times", async (_, struck, text) => {
  const where = { host: "app-1", for: "1s" };
  const plan = [
    { ...where, at: "7s", kind: "lose-replies" },
    { ...where, at: "9s", kind: "delay-writes" },
    {
      ...where,
      at: "11s",
      kind: "kill-after-write",
      unit: "app.service",
      restart: true,
      for: "3s",
    },
  ];
  const { faults, programs } = await countsOf(
    withProgram(text, { duration: "15s", faults: { plan } }),
  );
  expect(faults).toEqual(plan.map(({ kind }) => ({ kind, wanted: 2, planned: 2, struck })));
  expect(programs.map(({ requests }) => requests > 0)).toEqual([struck > 0]);
});

test("a kill strikes only a unit that has a process", async () => {
  const kill = { kind: "kill-process", host: "host-1", unit: "web.service", for: "1s" };
  const plan = ["3s", "18s"].map((at) => ({ ...kill, at }));
  const web = small({ duration: "20s", faults: { plan }, accept: ["recovery"] })
    .unit("web.service", "[Service]\nExecStart=/bin/web")
    .at("6s", "start web.service");
  expect((await countsOf(web)).faults).toMatchObject([{ planned: 4, struck: 2 }]);
});

test("a program that gives up is shown with its last line, as text", async () => {
  const tested = await countsOf(withProgram('console.error("no\\x07SHOP"); process.exit(3);'));
  const [program] = tested.programs;
  expect(program).toMatchObject({
    said: 0,
    requests: 0,
    endings: [{ reason: "exit", detail: "3", count: program?.started }],
  });
  expect(testedLines(tested).at(-1)).toContain('first in seed 1: exit status 3 after "no·SHOP"');
});

test("uncaught errors of one place count together, whatever their messages", async () => {
  const text = `const limit = 2500;
setTimeout(() => { throw new RangeError("late at " + Date.now()); }, limit);
${saying("up")}`;
  const tested = await countsOf(withProgram(text));
  expect(tested.programs[0]?.endings).toMatchObject([{ detail: "RangeError", place: "app.mjs:2" }]);
  expect(testedLines(tested).at(-1)).toMatch(/\d times, .*late at \d+ \(app\.mjs:2\)$/);
});

test("each property is counted by what it reads itself", async () => {
  const claims = [
    "leads false",
    'set {"op":"write","value":1}',
    "done",
    'get {"op":"read"}',
    'got {"value":null}',
  ];
  const tested = await countsOf(
    withProgram(saying(...claims))
      .always("word", (now) => now.said("leads").every(({ value }) => !value))
      .always("misspelt word", unique("laeds"))
      .never("field", (now) => now.programs.some(({ leads }) => leads))
      .never("misspelt field", (now) => now.programs.some(({ laeds }) => laeds))
      .always("nobody leads", oneLeader())
      .always("writes", linearizable("set", "done"))
      .always("reads", linearizable("get", "got"))
      .eventually("keys", (now) => now.stored("jobs/").length < 2)
      .eventually("quorum", (now) => now.quorum()),
  );
  expect(testedLines(tested).slice(2)).toEqual([
    "word: judged in 2 runs",
    'misspelt word: had nothing to judge; always empty: said("laeds")',
    "field: judged in 2 runs",
    "misspelt field: had nothing to judge; always empty: programs[].laeds",
    'nobody leads: had nothing to judge; always empty: true claims of "leads"',
    "writes: had nothing to judge; always empty: results of read or cas",
    "reads: judged in 2 runs",
    'keys: had nothing to judge; always empty: stored("jobs/")',
    "quorum: judged in 2 runs",
  ]);
  expect(JSON.parse(JSON.stringify(tested))).toEqual(tested);
});

test("a property may clone the programs", async () => {
  const clones = withProgram(saying("up")).always(
    "one",
    (now) => structuredClone(now.programs).length <= 1,
  );
  expect((await countsOf(clones)).properties).toMatchObject([{ judged: 2 }]);
});

test("a unit that runs is told from one that cannot start, and from one that exits at once", async () => {
  let units = small({
    duration: "20s",
    processes: { "exits.service": { exits: { after: "1ms", code: 1 } } },
    accept: ["recovery"],
  });
  for (const [name, needs] of [
    ["runs", ""],
    ["lacks", "Requires=missing.service"],
    ["exits", ""],
  ]) {
    units = units
      .unit(`${name}.service`, `[Unit]\n${needs}\n[Service]\nExecStart=/bin/web`)
      .at("6s", `start ${name}.service`)
      .always("one copy", (now) => now.running(`${name}.service`).length <= 1);
  }
  const [runs, lacks, exits] = (await countsOf(units)).properties;
  expect(runs?.inputs[0]?.foundFor).toBeGreaterThan(2_000_000);
  expect(lacks).toMatchObject({ judged: 0, inputs: [{ found: 0, foundFor: 0 }] });
  expect(exits).toMatchObject({ judged: 2, inputs: [{ found: 2, most: 1, foundFor: 2000 }] });
});

test("an exception for which no run waits is counted as pending", async () => {
  const tested = await countsOf(
    small()
      .always("two hosts", (now) => now.hosts.length === 2, { within: "1h" })
      .always("quorum", (now) => now.quorum(), { within: "2m" }),
  );
  expect(testedLines(tested).slice(1)).toEqual([
    "two hosts: judged in 2 runs; never true; 2 runs ended during an exception",
    "quorum: judged in 2 runs",
  ]);
});

test.each([
  ["read and write", { from: "8s", until: "9s", mix: { put: 1, get: 1 } }, [1, 1]],
  ["only write", { from: "8s", until: "9s", mix: { put: 1 } }, [1, 0]],
  ["stop before etcd is up", { from: "0s", until: "200ms", timeout: "100ms" }, [0, 0]],
])("the counts tell of clients that %s", async (_, client, signs) => {
  const { histories } = await countsOf(small({ clients: [{ group: "app", ...client }] }));
  expect(histories).toMatchObject({ decided: 2, undecided: 0 });
  expect([histories?.succeeded, histories?.reads].map(Number).map(Math.sign)).toEqual(signs);
});
