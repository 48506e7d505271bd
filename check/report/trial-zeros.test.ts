import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { type TrialsResult, WORKS_WITHOUT_FAULTS } from "../../sim/runs/index.js";
import { verdictOf } from "../../sim/runs/judges/judge.js";
import { type Scenario, withTrial } from "../../sim/scenario/index.js";
import { cluster } from "../cluster/index.js";
import { unlessLimited } from "../search/limited.js";
import { Tally } from "../search/tally.js";
import { violating } from "../search/testing/runner.js";
import type { Trials } from "../web/phases/trials.js";
import type { CheckReport } from "./check-report.js";
import { reportLines } from "./report.js";
import { trialsSentence } from "./trials.js";
import { gapsIn, untestedIn } from "./untested.js";

const PROCFILE = fileURLToPath(new URL("../../samples/shop/Procfile", import.meta.url));
const STEPS = { steps: ["PUT /items/{key} 1"], views: ["GET /items/{key}"] };
const WRITE = { write: "PUT /items/{key} {value}", read: "GET /items/{key}" };
const ALL_RUN: TrialsResult = {
  trials: 7,
  missed: 0,
  unrepeated: 0,
  left: 0,
  statements: 2,
  fileCalls: 0,
  varying: [],
  gaps: [],
  failures: [],
  warnings: [],
};

const shop = (requests: object, options = {}): Scenario =>
  cluster(options)
    .procfile(PROCFILE)
    .workload({ ports: [5000], ...requests }).scenario;

async function untested(scenario: Scenario, result: Partial<TrialsResult> = {}): Promise<string> {
  const subject = { scenario };
  const trials = { subject, verdict: verdictOf(1, null), result: { ...ALL_RUN, ...result } };
  const row = { tally: new Tally(subject), findings: [], doubts: null, trials };
  const gaps = await gapsIn(row, { extent: "complete", howToAccept: (name) => `allow ${name}` });
  return untestedIn(gaps).join("\n");
}

test.each([
  [{ left: 3 }, "3 of 10 trials were not run"],
  [{ start: { kills: 0, left: 1 } }, "the first start was not killed"],
  [{ start: { kills: 1, left: 2 } }, "2 further writes of the first start got no kill"],
])(
  "chosen trials that end with %j have no verdict, and a pass says what is left",
  async (result, text) => {
    expect(await untested(shop(STEPS), result)).toContain(text);
    expect(await untested(shop({ ...STEPS, ...WRITE }), result)).toContain(text);
    expect(await untested(shop(STEPS, { accept: ["trials"] }), result)).toBe("");
    expect(await untested(shop(WRITE), result)).toBe("");
    expect(trialsSentence({ ...ALL_RUN, ...result })).toContain(text);
  },
);

test("a first start with more writes than a run ever kills keeps its verdict", async () => {
  expect(await untested(shop(STEPS), { start: { kills: 40, left: 2 } })).toBe("");
});

test.each([
  { plan: [{ at: "9s", for: "1s", kind: "crash", host: "shop" }] },
  { budget: { crash: { count: 1, for: "1s" } } },
])(
  "the faults %j beside steps alone leave no verdict, except for a single trial",
  async (faults) => {
    const scenario = shop(STEPS, { faults });
    expect(await untested(withTrial(scenario, "all"))).toMatch(/not injected.*allow faults$/);
    expect(await untested(withTrial(scenario, "7"))).toBe("");
    expect(await untested(withTrial(shop({ ...STEPS, ...WRITE }, { faults }), "all"))).toBe("");
  },
);

/** The warnings that `--accept trials` turns off. */
async function warnings(scenario: Scenario, own: Partial<Trials>, isOfRoutes = false) {
  const subject = { scenario };
  const trials = { subject, verdict: verdictOf(1, null), result: ALL_RUN, ...own };
  const row = { tally: new Tally(subject), findings: [], doubts: null, trials };
  const gaps = await gapsIn(isOfRoutes ? { ...row, routes: trials } : row, {
    extent: "complete",
    howToAccept: (name) => `allow ${name}`,
  });
  return gaps.warnings.filter((each) => each.endsWith("allow trials"));
}

const UNREPEATED = { result: { ...ALL_RUN, unrepeated: 1 } };
const endedBy = (name: string): Partial<Trials> => ({
  verdict: unlessLimited(violating(name, { detail: "the cause" }), shop(WRITE)),
  result: undefined,
});

test.each([
  ["an accepted outage", STEPS, { isCutShort: true }, "the further trials were not run"],
  ["an endless loop", WRITE, endedBy("program-loop"), "no verdict: the cause"],
  ["a limit of the simulation", WRITE, endedBy("program-limit"), "no verdict: the cause"],
  ["servers that do not work", WRITE, endedBy(WORKS_WITHOUT_FAULTS), "no verdict: the cause"],
])("trials with %s leave a warning", async (_, requests, trials, text) => {
  expect(await warnings(shop(requests), trials)).toEqual([expect.stringContaining(text)]);
  expect(await warnings(shop(requests, { accept: ["trials"] }), trials)).toEqual([]);
  expect(await warnings(shop(requests), {})).toEqual([]);
});

test("steps whose races in SQLite were not tested are open", async () => {
  expect(await untested(shop(STEPS), { hasUnseenStatements: true })).toMatch(/allow races$/);
});

test("a wrong state that does not repeat leaves chosen trials open", async () => {
  expect(await untested(shop(STEPS), { unrepeated: 1 })).toContain(
    "1 trial ended in a wrong state",
  );
  expect(await untested(shop(WRITE), { unrepeated: 1 })).toBe("");
});

test("a difference that does not repeat is no warning for a found read, and no second one for a route", async () => {
  expect(await warnings(shop(WRITE), UNREPEATED)).toEqual([]);
  expect(await warnings(shop(STEPS), UNREPEATED, true)).toEqual([]);
});

test("the report states the bounds of trials, and the gaps of a found write, without a warning", async () => {
  const subject = { scenario: shop(WRITE) };
  const result = { ...ALL_RUN, bounds: ["a bound"], gaps: ["a gap"] };
  const trials = { subject, verdict: verdictOf(1, null), result };
  const row = { tally: new Tally(subject), findings: [], doubts: null, trials };
  const { warnings } = await gapsIn(row, { extent: "one-seed", howToAccept: String });
  expect(warnings.join()).not.toMatch(/a bound|a gap/);
  const rows = [
    { ...row, name: "shop", failure: null, stories: [], files: [], open: [], warnings: [] },
  ];
  const report = {
    kind: "own",
    rows,
    failed: -1,
    seeds: 1,
    tookMs: 1,
    realTime: null,
    isBrief: true,
  };
  expect(reportLines(report as unknown as CheckReport).join("\n")).toMatch(/a bound\n *a gap/);
});
