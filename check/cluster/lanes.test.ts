import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { Runner, RunVerdict } from "../../sim/runs/index.js";
import { runSeeds, type SeedResult } from "../search/index.js";
import { PASSED, violating } from "../search/testing/runner.js";
import { saying, withProgram } from "./testing.js";

/** Runs 20 seeds, of which the tenth ends after the eleventh if they overlap. @param running - gets how many run at each start */
function runWith(
  width: number,
  outcomes: Readonly<Record<number, RunVerdict | Error>>,
  running: number[] = [],
): Promise<SeedResult> {
  let open = 0;
  const runner: Runner = {
    size: 1,
    widen: () => width,
    async run({ seed }) {
      running.push(++open);
      for (let turn = 0; turn < (seed === 10 ? 5 : 1); turn++) await setImmediate();
      open--;
      const outcome = outcomes[seed] ?? PASSED;
      if (outcome instanceof Error) throw outcome;
      return { ...outcome, seed };
    },
  };
  return runSeeds(runner, [withProgram(saying("up")).subject()], { seeds: 20 });
}

test("the first five seeds run alone, and the others as many at a time as the runner can", async () => {
  const running: number[] = [];
  const { tallies } = await runWith(3, {}, running);
  expect(tallies[0]?.runs).toBe(20);
  expect(running.slice(0, 5)).toEqual([1, 1, 1, 1, 1]);
  expect(Math.max(...running)).toBe(3);
});

test.each([1, 3])(
  "the earliest seed that fails or throws decides, with %i at a time",
  async (width) => {
    const [failed, early, late] = [violating("wrong"), new Error("early"), new Error("late")];
    for (const eleventh of [failed, late]) {
      const { tallies } = await runWith(width, { 10: failed, 11: eleventh });
      expect(tallies[0]?.firstFailed?.seed).toBe(10);
      await expect(runWith(width, { 10: early, 11: eleventh })).rejects.toBe(early);
    }
  },
);
