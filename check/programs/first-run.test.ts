import { expect, test } from "vitest";
import { MINUTE } from "../../core/kernel/index.js";
import { NOTHING_TESTED } from "../../sim/runs/counts/tested.js";
import { SERVES_AGAIN, WORKS_WITHOUT_FAULTS } from "../../sim/runs/judges/audits.js";
import { type RunVerdict, verdictOfCrash } from "../../sim/runs/judges/judge.js";
import { GATES_PASS } from "../../sim/runs/judges/rollouts.js";
import type { Broken } from "../../sim/runs/properties/broken.js";
import type { RunTask } from "../../sim/runs/runners/runner.js";
import { NO_FAULTS } from "../../sim/scenario/index.js";
import { unlessLimited } from "../search/limited.js";
import { PASSED, scriptedRunner, violating } from "../search/testing/runner.js";
import { afterFirstRun, explore, withFirstRun } from "./first-run.js";
import { scenarioWith } from "./testing/servers.js";

const scenario = scenarioWith(["web"]);
const taskWith = (fields = {}): RunTask => ({
  scenario: { ...scenario, ...fields },
  seed: 1,
  plan: null,
  ends: "complete",
});
const CRASH = verdictOfCrash(1, "TypeError: ours");
const doubting = (line: string, fields = {}) => ({
  ...PASSED,
  doubts: { difference: null, untested: [line], ...fields },
});

test.each([WORKS_WITHOUT_FAULTS, "program-loop", "program-limit"])(
  "no seed runs after a first run that violates %j",
  async (name) => {
    const counts = { events: 7, tested: NOTHING_TESTED };
    const run = withFirstRun(scriptedRunner(), scriptedRunner({ ...violating(name), ...counts }));
    expect(await run(taskWith())).toEqual({ ...doubting("why"), ...counts });
  },
);

test.each<[string, first: RunVerdict, seed: RunVerdict, RunVerdict]>([
  ["a seed passes after a good first run", PASSED, PASSED, PASSED],
  ["a seed fails after a good first run", PASSED, violating("a"), violating("a")],
  [
    "the failure of a seed goes before that of the first run",
    violating("a"),
    violating("b"),
    violating("b"),
  ],
  [
    "a seed that passes does not hide a failed first run",
    violating("a"),
    PASSED,
    doubting("Even without faults, why"),
  ],
  [
    "a seed that passes does not hide our own crash",
    CRASH,
    PASSED,
    doubting("TypeError: ours", { limitedSeed: 1, isCrash: true }),
  ],
  [
    "a seed that reaches a limit proves nothing",
    PASSED,
    violating("program-limit"),
    doubting("why", { limitedSeed: 1 }),
  ],
  [
    "a seed that uses I/O which is not simulated proves nothing",
    PASSED,
    violating("program-io"),
    doubting("why", { limitedSeed: 1 }),
  ],
  [
    "a gate that never passes does not blame the update",
    PASSED,
    violating(GATES_PASS),
    doubting("why", { gatedSeed: 1 }),
  ],
])("%s", async (_, first, seed, verdict) => {
  expect(await withFirstRun(scriptedRunner(seed), scriptedRunner(first))(taskWith())).toEqual(
    verdict,
  );
});

test("the first run is made once, and only the first seed reports it", async () => {
  const run = withFirstRun(scriptedRunner(PASSED, PASSED), scriptedRunner(violating("a")));
  const task = taskWith();
  await run(task);
  expect(await run(task)).toEqual(PASSED);
});

test("a scenario without the client has no first run", async () => {
  expect(
    await withFirstRun(scriptedRunner(PASSED), scriptedRunner())(taskWith({ workload: undefined })),
  ).toEqual(PASSED);
});

test("the first run has no faults, upgrades, rollout or expectations", async () => {
  const local = scriptedRunner(PASSED);
  const timeline = ["upgrade-program", "start"].map((kind) => ({ action: { kind } }));
  await withFirstRun(
    scriptedRunner(PASSED),
    local,
  )(taskWith({ timeline, rehearsal: {}, expect: [{}] }));
  expect(local.tasks).toMatchObject([
    {
      plan: NO_FAULTS,
      ends: "failure",
      scenario: {
        workload: { purpose: { kind: "first-run" } },
        timeline: timeline.slice(1),
        rehearsal: undefined,
        expect: [],
      },
    },
  ]);
});

test("a server that is idle in a seed is known to have been so in the first run", async () => {
  const idle = (inFirstRun: boolean): RunVerdict => {
    const server = { host: "b", evidence: "", runs: Number(!inFirstRun), inFirstRun };
    return {
      ...PASSED,
      tested: {
        ...NOTHING_TESTED,
        workload: { confirmed: 0, audited: 0, silent: [], idle: [server] },
      },
    };
  };
  const { tested } = await withFirstRun(
    scriptedRunner(idle(false)),
    scriptedRunner(idle(true)),
  )(taskWith());
  expect(tested?.workload?.idle).toMatchObject([{ runs: 1, inFirstRun: true }]);
});

test("a crash stays a failure without programs, and in a plugin", () => {
  expect(unlessLimited(CRASH, taskWith({ programs: undefined }).scenario).failed).toBe(true);
  expect(unlessLimited(verdictOfCrash(1, "PluginError: theirs"), scenario).failed).toBe(true);
});

test.each<[string, object, boolean]>([
  ["a loss", { name: "no confirmed write is lost" }, true],
  ["a crash", { kind: "always" }, false],
  ["a failed trial", { trial: {} }, true],
])("%s in a single run needs no run without faults", (_, fields, hasServed) => {
  const broken: Broken = { kind: "eventually", name: SERVES_AGAIN, detail: "", at: 0, ...fields };
  const origin = {
    scenario,
    get seed(): number {
      throw new Error("a run has begun");
    },
  };
  expect(afterFirstRun(origin, broken, hasServed)).toBe(broken);
});

test.each([
  [PASSED, "Even without faults, the search for requests did not end"],
  [violating("a"), "Even without faults, why"],
  [violating(WORKS_WITHOUT_FAULTS), "why"],
])(
  "a search for requests gets ten more minutes, and never passes (%#)",
  async (verdict, detail) => {
    const runner = scriptedRunner(verdict);
    const exploration = { discovery: {} as never, beginsAgain: () => false };
    expect(await explore(runner, { scenario, seed: 1 }, { exploration })).toMatchObject({
      failed: true,
      first: { name: WORKS_WITHOUT_FAULTS, detail },
    });
    expect(runner.tasks[0]?.scenario).toMatchObject({
      duration: scenario.duration + 10 * MINUTE,
      workload: { purpose: { discovery: {} } },
    });
  },
);

test("a first run without a search keeps its verdict", async () => {
  expect(await explore(scriptedRunner(PASSED), { scenario, seed: 1 }, {})).toBe(PASSED);
});
