import { expect, test } from "vitest";
import { type RunVerdict, verdictOfCrash } from "../../../sim/runs/judges/judge.js";
import type { Runner } from "../../../sim/runs/runners/runner.js";
import { scenarioOf } from "../../../sim/scenario/testing.js";
import { findDamage } from "./damage.js";

const scenario = scenarioOf(`orrery: 1
name: any
duration: 1s
hosts: [{ name: h, member: false, os: { version: 1.0.0 } }]
`);

const BROKEN: Readonly<Record<number, readonly string[]>> = {
  1: ["raft-vote-on-disk"],
  2: ["1 leader at 1 s"],
  3: ["raft-vote-on-disk", "raft-election-safety"],
  4: ["raft-vote-on-disk", "raft-log-matching"],
};

const verdictOf = (seed: number): RunVerdict => {
  return { ...verdictOfCrash(seed, ""), crash: null, broken: BROKEN[seed] ?? [] };
};

test("the damage of an early warning is that of the first seed with the same warning", async () => {
  const runner: Runner = { size: 2, run: ({ seed }) => Promise.resolve(verdictOf(seed)) };
  const found = await findDamage(runner, { scenario }, verdictOf(1), { seeds: 10 });
  expect(found).toMatchObject({ seed: 3, broken: ["raft-election-safety"] });
  expect(await findDamage(runner, { scenario }, verdictOf(1), { seeds: 2 })).toBeNull();
});
