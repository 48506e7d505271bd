import { afterEach, expect, test, vi } from "vitest";
import { type AuditResult, WORKS_WITHOUT_FAULTS } from "../../../sim/runs/index.js";
import type { RunVerdict } from "../../../sim/runs/judges/judge.js";
import { NO_FAULTS, purposeOf, type Scenario } from "../../../sim/scenario/index.js";
import { scenarioWith } from "../../programs/testing/servers.js";
import { PASSED, scriptedRunner, violating } from "../../search/testing/runner.js";
import type { WebLimits } from "./trials.js";
import { runTrials, whyNoTrials, withDoubts } from "./trials.js";

afterEach(() => void vi.useRealTimers());

const scenario = scenarioWith(["web"]);
const withWorkload = (fields: object): Scenario => ({
  ...scenario,
  workload: scenario.workload && { ...scenario.workload, ...fields },
});
const STEPS = { steps: ["POST /"], trial: "all" };

function right(result: object = {}, limit?: string): RunVerdict {
  return {
    ...PASSED,
    audit: { trials: { failures: [], warnings: [], ...result }, limit } as unknown as AuditResult,
  };
}

function wrong(trial: string, finding: object = {}, result: object = {}): RunVerdict {
  const failure = { trial, what: "twice", ...finding };
  return {
    ...right({ failures: [failure], ...result }),
    ...violating("wrong", { trial: failure }),
  };
}

/** The real time is 0, and each run takes a second. */
async function tried(
  verdicts: RunVerdict[],
  workload: object = STEPS,
  limits: WebLimits = {},
  beganMs = 0,
) {
  vi.setSystemTime(0);
  const runner = scriptedRunner(...verdicts);
  const onTrials = () => void vi.setSystemTime(Date.now() + 1000);
  const trials = await runTrials(
    runner,
    { scenario: withWorkload(workload) },
    { ...limits, onTrials },
    { beganMs, runMs: 1000 },
  );
  const workloads = runner.tasks.map((task) => task.scenario.workload);
  return {
    ...trials,
    tasks: runner.tasks,
    ran: workloads.map((each) => each?.trial).join(" "),
    trialLimits: workloads
      .map((each) => purposeOf(each, "trials"))
      .map((purpose) => purpose && { ...purpose, kind: undefined }),
    failsWith: trials.verdict.failed ? trials.subject.scenario.workload?.trial : null,
  };
}

const MIGRATES = right({ writesAtStart: true });
const FIFTH = wrong("5", {}, { last: 7 });
const STUCK = wrong("5", { executions: 40 });

test.each<[object, WebLimits, boolean]>([
  [{}, { sweeps: true }, false],
  [{ trial: "3" }, {}, true],
  [{ steps: [] }, { sweeps: true }, true],
  [{ steps: [] }, {}, false],
  [{}, { alwaysDrills: true }, true],
  [{ write: "SET a b" }, { alwaysDrills: true }, false],
  [{ maxWrites: 9 }, { alwaysDrills: true }, false],
])("a workload with %j in a check with %j gets trials: %s", (workload, limits, wants) => {
  expect(whyNoTrials(withWorkload(workload), limits) === null).toBe(wants);
  expect(whyNoTrials({ ...scenario, workload: undefined }, limits) === null).toBe(false);
});

test.each<[string, RunVerdict[], ran: string, failsWith: string | null]>([
  ["right trials run once", [right()], "all", null],
  ["a trial that fails alone is named alone", [FIFTH, wrong("5")], "all 5", "5"],
  [
    "a trial that needs earlier ones is named with all that ran",
    [FIFTH, right(), FIFTH],
    "all 5 all",
    "1-7",
  ],
  [
    "another failure of the single trial does not count",
    [FIFTH, wrong("5", { what: "lost" }), FIFTH],
    "all 5 all",
    "1-7",
  ],
  [
    "a state that heals in a longer wait is no failure",
    [FIFTH, right(), right()],
    "all 5 all",
    null,
  ],
  ["a service that is stuck only after a fault fails", [STUCK, right(), STUCK], "all 5 5", "5"],
  [
    "a failure outside of a trial ends the trials",
    [{ ...MIGRATES, ...violating("a") }],
    "all",
    "all",
  ],
  ["a start that writes is killed", [MIGRATES, right()], "all start", null],
  [
    "a start is not killed after trials without a verdict",
    [right({ writesAtStart: true }, "unclear")],
    "all",
    null,
  ],
  [
    "the harmful kill is sought from the last",
    [MIGRATES, wrong("start:1-5"), right(), wrong("start:4")],
    "all start start:5 start:4",
    "start:4",
  ],
  [
    "at most three kills are tried alone",
    [MIGRATES, wrong("start:1-5"), right(), right(), right()],
    "all start start:5 start:4 start:3",
    "start:1-5",
  ],
])("%s", async (_, verdicts, ran, failsWith) => {
  expect(await tried(verdicts)).toMatchObject({ ran, failsWith });
});

test.each([
  ["stays, with the earlier trials", right(), undefined, ["2", "1-5"]],
  ["goes if the same happens without faults", right({}, "a full page"), "a full page", ["2"]],
])("the warning of a service that has not recovered %s", async (_, calm, reason, trials) => {
  const warnings = [{ trial: "2" }, { trial: "5", executions: 40 }];
  const { ran, limit, result } = await tried([right({ warnings }), calm]);
  expect([ran, limit, result?.warnings.map(({ trial }) => trial)]).toEqual([
    "all 5",
    reason,
    trials,
  ]);
});

test("a chosen trial runs once, with the first seed and no other fault", async () => {
  expect(await tried([FIFTH], { ...STEPS, trial: "5" }, { from: 9 })).toMatchObject({
    failsWith: "5",
    tasks: [{ seed: 9, plan: NO_FAULTS, ends: "failure" }],
    trialLimits: [{ skipsHealing: false }],
  });
});

test("only a run that will be repeated skips the wait for healing", async () => {
  expect((await tried([FIFTH, right(), FIFTH])).trialLimits).toEqual([
    { skipsHealing: true },
    undefined,
    {},
  ]);
  expect((await tried([FIFTH, right()], STEPS, { keepGoing: true })).trialLimits).toEqual([
    { keepsGoing: true, skipsHealing: false },
    undefined,
  ]);
});

test("a service that also gets stuck without faults has no verdict", async () => {
  expect(await tried([STUCK, right({}, "sold out")])).toMatchObject({
    failsWith: null,
    limit: "sold out",
    result: { failures: [] },
    trialLimits: [{}, { calmExecutions: 40 }],
  });
});

test("the result joins the steps and the start", async () => {
  const start = { kills: 2, left: 0 };
  const failing = wrong("start:2", {}, { start, warnings: ["b"] });
  const { result } = await tried([
    right({ writesAtStart: true, trials: 9, warnings: ["a"] }),
    failing,
    wrong("start:2"),
  ]);
  expect(result).toMatchObject({
    trials: 9,
    start,
    warnings: ["a", "b"],
    failures: [{ trial: "start:2" }],
  });
});

test("kills without a verdict leave chosen steps open", async () => {
  const unclear = [MIGRATES, right({}, "unclear")];
  expect((await tried(unclear)).limit).toBe("unclear");
  expect((await tried(unclear, {})).limit).toBeUndefined();
  expect((await tried([MIGRATES, violating("program-limit")])).verdict.doubts).toBeDefined();
});

test.each<[object, WebLimits, beganMs: number, deadlineMs: number | undefined]>([
  [{}, {}, 0, 90_000],
  [{}, {}, -80_000, 30_000],
  [{}, { timeMs: 1000, hasUsualTime: true }, -80_000, 31_000],
  [STEPS, {}, 0, undefined],
  [STEPS, { timeMs: 5000 }, 0, 5000],
  [STEPS, { timeMs: 5000, hasUsualTime: true }, 0, undefined],
  [{ trial: "5" }, { timeMs: 5000 }, 0, undefined],
])(
  "the trials of %j in a check with %j from %i have the deadline %s",
  async (workload, limits, beganMs, deadlineMs) => {
    expect((await tried([right()], workload, limits, beganMs)).trialLimits[0]?.deadlineMs).toBe(
      deadlineMs,
    );
  },
);

test("work that is left out is reported", async () => {
  expect((await tried([], {}, { timeMs: 999 })).limit).toMatch(/no time left/);
  expect((await tried([MIGRATES], STEPS, { timeMs: 999 })).result?.start).toEqual({
    kills: 0,
    left: 1,
  });
  expect((await tried([right()], STEPS, { wholeSweep: true })).dropsSweep).toBe(true);
  expect((await tried([right()], {}, { wholeSweep: true })).dropsSweep).toBe(false);
});

test.each([
  [WORKS_WITHOUT_FAULTS, false],
  ["program-loop", false],
  ["wrong", true],
])("trials that violate %j fail the check: %s", (name, fails) => {
  const { failed, doubts } = withDoubts({ subject: { scenario }, verdict: violating(name) });
  expect([failed, doubts?.untested]).toEqual([fails, fails ? undefined : ["why"]]);
});
