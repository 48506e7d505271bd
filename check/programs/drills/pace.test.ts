import { afterEach, expect, test, vi } from "vitest";
import type { RunVerdict } from "../../../sim/runs/judges/judge.js";
import type { Runner, RunTask } from "../../../sim/runs/runners/runner.js";
import { PASSED } from "../../search/testing/runner.js";
import type { CheckLimits } from "../../subjects/row.js";
import { runCheck } from "../../subjects/table.js";
import { scenarioWith } from "../testing/servers.js";
import { lanesAfter } from "./pace.js";

afterEach(() => void vi.useRealTimers());

test.each([
  [8, 1_000, 1],
  [8, 20_000, 4],
  [2, 20_000, 2],
])("%i cold threads and a first run of %i ms give %i lanes", (size, firstRunMs, lanes) => {
  expect(lanesAfter({ size, startsCold: true }, firstRunMs)).toBe(lanes);
});

test("threads that an earlier round has started take drills after a quick first run too", () => {
  expect(lanesAfter({ size: 8, startsCold: true, started: 2 }, 1_000)).toBe(2);
});

function kindOf({ plan, scenario: { workload } }: RunTask): string {
  return workload?.purpose?.kind ?? (plan === null ? "seed" : "drill");
}

/** The check of a folder, in which each run takes 30 s. */
async function slowCheck(limits: CheckLimits, outcome = "kept") {
  vi.useFakeTimers({ toFake: ["Date"] });
  const kinds: string[] = [];
  const runner: Runner = {
    size: 1,
    async run(task) {
      vi.setSystemTime(Date.now() + 30_000);
      kinds.push(kindOf(task));
      const audit = { outcome: kindOf(task) === "first-run" ? "ready" : outcome, serving: ["web"] };
      return { ...PASSED, audit } as unknown as RunVerdict;
    },
  };
  const usual = { timeMs: 120_000, sweeps: true, hasOneSubject: true, alwaysDrills: true };
  const subject = { scenario: scenarioWith(["web", "db"]) };
  const { rows } = await runCheck({ seeds: runner, again: runner }, [subject], {
    ...usual,
    ...limits,
  });
  return { kinds: [...new Set(kinds)], row: rows[0] };
}

test("once the usual time is over, a check still has its trials, and names the seeds that it leaves out", async () => {
  const onSlowDrills = vi.fn();
  const { kinds, row } = await slowCheck({ hasUsualTime: true, onSlowDrills });
  expect(kinds).toEqual(["first-run", "drill", "trials"]);
  expect(row?.notRun).toContainEqual({ phase: "the seeds", reason: expect.stringMatching(/time/) });
  expect(row?.tally.runs).toBe(6);
  expect(onSlowDrills).toHaveBeenCalledOnce();
});

test.each([
  ["the user has set the time", {}, "kept"],
  ["no drill has read its writes back", { hasUsualTime: true }, "unknown"],
])("a check runs one seed in any case if %s", async (_, limits, outcome) => {
  expect((await slowCheck(limits, outcome)).kinds).toContain("seed");
});
