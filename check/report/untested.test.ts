import { expect, test } from "vitest";
import { NOTHING_TESTED } from "../../sim/runs/index.js";
import { scenarioOf } from "../../sim/scenario/testing.js";
import { reportOn } from "../cluster/check.js";
import { Tally } from "../search/tally.js";
import { gapsIn } from "./untested.js";

const scenario = scenarioOf(`orrery: 1
name: any
duration: 1s
hosts: [{ name: h, member: false, os: { version: 1.0.0 } }]`);

// The counts are given, because a search takes many seconds to reach its limit.
test.each([
  [0, 2, "complete", 1, 0],
  [0, 1, "complete", 0, 1],
  [1, 1, "complete", 0, 0],
  [0, 2, "interrupted", 0, 0],
] as const)(
  "%i decided and %i undecided histories of a check that is %s give %i gaps and %i warnings",
  async (decided, undecided, extent, gaps, warnings) => {
    const tally = new Tally({ scenario });
    const histories = { decided, undecided, requests: 9, succeeded: 9, reads: 3 };
    tally.tested = { ...NOTHING_TESTED, runs: decided + undecided, histories };
    const reason = expect.stringMatching(/^no client history was decided.*allow histories$/);
    const call = { extent, howToAllow: (name: string) => `allow ${name}` };
    expect(await gapsIn({ tally, findings: [], doubts: null }, call)).toEqual({
      untested: Array(gaps).fill(reason),
      warnings: Array(warnings).fill(reason),
    });
  },
);

test("a test warns if only some histories were decided, because it prints no totals", async () => {
  const tally = new Tally({ scenario });
  const histories = { decided: 1, undecided: 2, requests: 9, succeeded: 9, reads: 3 };
  tally.tested = { ...NOTHING_TESTED, runs: 3, histories };
  tally.undecidedSeeds.push(2, 3);
  expect(await reportOn({ tally, findings: [], doubts: null }, "complete")).toMatchObject({
    untested: [],
    warnings: [expect.stringMatching(/^2 of 3 client histories.*seed 2/)],
  });
});

test("a drill that has not run is a warning", async () => {
  const drills = [{ name: "all nodes lose power" } as never];
  const row = { tally: new Tally({ scenario }), findings: [], doubts: null, drills };
  const { warnings } = await gapsIn(row, { extent: "complete", howToAllow: String });
  expect(warnings).toEqual([expect.stringContaining('"all nodes lose power" was not run')]);
});
