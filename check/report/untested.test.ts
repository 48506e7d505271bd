import { expect, test } from "vitest";
import { NOTHING_TESTED } from "../../sim/runs/index.js";
import { withAccepted } from "../../sim/scenario/index.js";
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
    const call = { extent, howToAccept: (name: string) => `allow ${name}` };
    expect(await gapsIn({ tally, findings: [], doubts: null }, call)).toEqual({
      open: Array(gaps).fill({ name: "histories", state: "open", detail: reason }),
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

test("a drill that has not run is open", async () => {
  const drills = [{ name: "all nodes lose power" } as never];
  const row = { tally: new Tally({ scenario }), findings: [], doubts: null, drills };
  const { open } = await gapsIn(row, { extent: "complete", howToAccept: String });
  const detail = expect.stringContaining('"all nodes lose power" was not run');
  expect(open).toEqual([{ name: "drills", state: "open", detail }]);
});

async function gapsWith(accept: string[], change: (tally: Tally) => void) {
  const tally = new Tally({ scenario: withAccepted(scenario, accept) });
  change(tally);
  return gapsIn({ tally, findings: [], doubts: null }, { extent: "complete", howToAccept: String });
}

const WRITES = { confirmed: 3, audited: 1, silent: [] };
const counting = (counts: object) => (tally: Tally) => {
  tally.tested = { ...NOTHING_TESTED, runs: 1, ...counts };
};

test.each<[string, (tally: Tally) => void]>([
  ["stand-ins", (tally) => tally.standIns.add("k3s is not modelled")],
  ["replies", counting({ workload: { ...WRITES, unclear: "a write got 202" } })],
  ["operate", counting({ workload: { ...WRITES, commands: { calls: 2, succeeded: 0 } } })],
  ["gates", counting({ untestedGates: ["the gate curl"] })],
  ["assertions", counting({ unreadAssertion: "{" })],
])("the property %s is open until it is accepted", async (name, change) => {
  expect((await gapsWith([], change)).open).toEqual([
    { name, state: "open", detail: expect.stringMatching(`${name}$`) },
  ]);
  expect(await gapsWith([name], change)).toMatchObject({
    open: [{ name, isAccepted: true }],
    warnings: [],
  });
});

test("an accepted word that matches nothing is a note", async () => {
  expect(await gapsWith(["nosuch", "h", "raft-election-safety"], () => {})).toEqual({
    open: [],
    warnings: ['"nosuch" in accept matches no broken or open property'],
  });
});
