import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Runner, RunVerdict, TrialFinding } from "../../../sim/runs/index.js";
import { purposeOf } from "../../../sim/scenario/index.js";
import { scenarioWith } from "../../programs/testing/servers.js";
import { scriptedRunner } from "../../search/testing/runner.js";
import { merged as mergedTrials, runRoutes } from "./routes.js";
import { findingOf, verdictWith } from "./testing/trials.js";
import type { Trials, WebLimits } from "./trials.js";

const merged = (shares: object[]) => mergedTrials(shares as Trials[]) as Trials;

const share = (
  position: number,
  { fails, untested, limit }: { fails?: true; untested?: string; limit?: string } = {},
) => ({
  verdict: { failed: fails },
  limit,
  result: {
    routes: [{ name: `POST /${position}`, position, untested }],
    failures: fails ? [{ route: `POST /${position}` }] : [],
    warnings: [],
    trials: 2,
    missed: 0,
    unrepeated: 0,
  },
});

test("a failure in any share fails, and the routes keep their order", () => {
  const { verdict, result } = merged([
    share(2),
    share(1, { fails: true }),
    share(0, { fails: true }),
  ]);
  expect([verdict.failed, result?.trials, result?.failures.map(({ route }) => route)]).toEqual([
    true,
    6,
    ["POST /0", "POST /1"],
  ]);
  expect(result?.routes?.map(({ position }) => position)).toEqual([0, 1, 2]);
});

test("there is no verdict if a share has none, or if no share has tried a route", () => {
  const untested = { untested: "it was refused" };
  expect(merged([share(0, untested), share(1)]).limit).toBeUndefined();
  expect(merged([share(0), share(1, { limit: "db is gone" })]).limit).toBe("db is gone");
  expect(merged([share(0, untested), share(1, untested)]).limit).toMatch(
    /^no route could be tried/,
  );
  expect(merged([share(0), { verdict: { failed: true } }]).verdict.failed).toBe(true);
});

test("a share with doubts decides before one without a verdict, and that before a pass", () => {
  const doubted = { ...share(2), verdict: { doubts: {} } };
  const limited = { ...share(1, { limit: "db is gone" }), verdict: { seed: 7 } };
  expect(merged([share(0), limited, doubted]).verdict).toBe(doubted.verdict);
  expect(merged([share(0), limited]).verdict).toBe(limited.verdict);
});

const [RACE, HALF] = [
  findingOf("POST /a: race", { route: "POST /a", lasted: 9 }),
  findingOf("POST /b: half-done", { route: "POST /b" }),
];
const ROUTES = ["POST /a", "POST /b"].map((name, position) => ({
  name,
  position,
  trials: 1,
  notes: [],
}));
const finding = (...failures: TrialFinding[]) => verdictWith({ routes: ROUTES, failures });

interface Choices {
  readonly workload?: object;
  readonly limits?: WebLimits;
  readonly size?: number;
  readonly accepted?: TrialFinding;
}

/** The check has begun ten seconds ago, at the real time 0, and a start takes a second. */
async function tried(
  verdicts: RunVerdict[],
  { workload = { tests: "./smoke" }, limits = {}, size = 1, accepted }: Choices = {},
) {
  vi.setSystemTime(10_000);
  onTestFinished(() => void vi.useRealTimers());
  const plain = scenarioWith(["web"]);
  const scenario = { ...plain, workload: plain.workload && { ...plain.workload, ...workload } };
  const runner = { ...scriptedRunner(...verdicts), size };
  const time = { beganMs: 0, runMs: 1000 };
  const trials = await runRoutes(runner, { scenario }, limits, time, (each) => each === accepted);
  const workloads = runner.tasks.map((task) => task.scenario.workload);
  return {
    ...trials,
    ran: workloads.map((each) => each?.trial),
    purposes: workloads.map((each) => purposeOf(each, "trials")),
    printed: trials?.subject.scenario.workload?.trial,
  };
}

test.each<[string, RunVerdict[], Choices, string[], string, TrialFinding?]>([
  ["a pass needs one run", [finding()], {}, ["routes"], "routes"],
  [
    "a failure that repeats alone gets the shorter command",
    [finding(RACE), finding(RACE)],
    {},
    ["routes", RACE.trial],
    RACE.trial,
    RACE,
  ],
  [
    "a failure that does not repeat alone still fails",
    [finding(RACE), finding()],
    {},
    ["routes", RACE.trial],
    "routes",
    RACE,
  ],
  [
    "a chosen trial is not repeated",
    [finding(RACE)],
    { workload: { trial: RACE.trial }, size: 4 },
    [RACE.trial],
    RACE.trial,
    RACE,
  ],
  ["an accepted failure passes", [finding(RACE)], { accepted: RACE }, ["routes"], "routes"],
  [
    "an accepted failure does not hide the next",
    [finding(RACE, HALF), finding(HALF)],
    { accepted: RACE },
    ["routes", HALF.trial],
    HALF.trial,
    HALF,
  ],
  [
    "--trial all tries all routes",
    [finding()],
    { workload: { trial: "all" } },
    ["routes"],
    "routes",
  ],
])("%s", async (_, verdicts, choices, ran, printed, failure = undefined) => {
  const trials = await tried(verdicts, choices);
  expect(trials).toMatchObject({ ran, printed, verdict: { failed: failure !== undefined } });
  expect(trials.verdict?.first?.trial).toEqual(failure);
});

test("the run of one failure skips the healing, and the result keeps its time and the other failures", async () => {
  const alone = findingOf(RACE.trial, { route: "POST /a", cause: "alone" });
  const { result, purposes } = await tried([finding(RACE, HALF), finding(alone)]);
  expect(purposes[1]?.skipsHealing).toBe(true);
  expect(result?.failures).toEqual([{ ...alone, lasted: 9 }, HALF]);
});

test("a failure counts although another share has no verdict", async () => {
  const { verdict, limit } = await tried(
    [verdictWith({ routes: [] }, "db is gone"), finding(RACE), finding()],
    { size: 2 },
  );
  expect([verdict?.failed, limit]).toEqual([true, undefined]);
});

test("up to four workers share the routes", async () => {
  const { purposes } = await tried(Array(4).fill(finding()), { size: 8 });
  expect(purposes.map((each) => each?.share)).toEqual(
    [0, 1, 2, 3].map((index) => ({ index, count: 4 })),
  );
});

test.each<[string, Choices, number?]>([
  ["chosen routes have no deadline", {}],
  [
    "chosen routes outlast the usual time of a check",
    { limits: { timeMs: 60_000, hasUsualTime: true } },
  ],
  ["chosen routes end with --for", { limits: { timeMs: 60_000 } }, 60_000],
  [
    "routes get 30 s after their start, even if the drills have used up the time",
    { limits: { timeMs: 35_000 } },
    41_000,
  ],
  [
    "a single route has no deadline",
    { workload: { trial: "POST /a" }, limits: { timeMs: 60_000 } },
  ],
  [
    "the routes of a found document share the usual time",
    { workload: { openapi: "api.json" }, limits: { timeMs: 60_000, hasUsualTime: true } },
    60_000,
  ],
  [
    "the routes of a found document get 90 s if the check has no time",
    { workload: { openapi: "api.json" } },
    90_000,
  ],
])("%s", async (_, choices, deadlineMs = undefined) => {
  expect((await tried([finding()], choices)).purposes[0]?.deadlineMs).toBe(deadlineMs);
});

test("a share that has ended before its routes decides by itself", () => {
  const ended = {
    verdict: {},
    limit: "no request has changed a row",
    result: { ...share(0).result, routes: undefined },
  };
  expect(merged([share(0), ended])).toBe(ended);
});

describe("an interruption", () => {
  const [first, second] = ROUTES;

  /** The first run gets `verdict`. Each other tells of the second route, and is interrupted. */
  function interruptedAfter(verdict: RunVerdict, size: number) {
    const abort = new AbortController();
    const verdicts = [verdict];
    const runner: Runner = {
      size,
      async run({ scenario }) {
        const next = verdicts.shift();
        if (next !== undefined) return next;
        const channel = new BroadcastChannel(
          purposeOf(scenario.workload, "trials")?.progressChannel ?? "",
        );
        channel.postMessage([{ row: second, hasEnded: true, found: [] }]);
        channel.close();
        abort.abort();
        throw abort.signal.reason;
      },
    };
    const given = { scenario: scenarioWith(["web"]) };
    return runRoutes(
      runner,
      given,
      { signal: abort.signal },
      { beganMs: 0, runMs: 0 },
      () => false,
    );
  }

  test("keeps the routes of a share that has ended, and of one that has not", async () => {
    const trials = await interruptedAfter(verdictWith({ routes: ROUTES.slice(0, 1) }), 2);
    expect(trials?.result?.routes).toEqual([first, second]);
  });

  test("keeps a failure that is being tried alone", async () => {
    const trials = await interruptedAfter(finding(RACE), 1);
    expect([trials?.verdict.failed, trials?.result?.failures]).toEqual([true, [RACE]]);
  });
});
