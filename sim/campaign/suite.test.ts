import { expect, test } from "vitest";
import { scenarioOf } from "../scenario/testing.js";
import type { Runner } from "./pool.js";
import { judge } from "./run.js";
import { Suite } from "./suite.js";

/** Executes runs in this thread. */
const runner: Runner = {
  size: 1,
  run({ scenario, seed, plan, ends }) {
    const origin = { scenario, seed, ...(plan === null ? {} : { plan }) };
    return Promise.resolve(judge(origin, false, { ends }));
  },
};

const quiet = (name: string, expectation = "") =>
  scenarioOf(`orrery: 1
name: ${name}
duration: 1s
hosts:
  - { name: h, member: false, os: { version: 1.0.0 }, boot: 10ms }
${expectation}`);

test("a suite runs trials in long scenarios too, and checks every step of short ones", async () => {
  const modes: unknown[] = [];
  const noting: Runner = {
    size: 1,
    run(task) {
      modes.push(task.invariants);
      return runner.run(task);
    },
  };
  const scenarios = [quiet("short"), { ...quiet("long"), duration: 61_000_000 }];
  await new Suite(noting, { scenarios, seeds: 1 }).run();
  expect(modes.sort()).toEqual(["every-step", "trials"]);
});

test("every scenario runs its seeds, and a failure ends the suite with its scenario", async () => {
  const good = quiet("good");
  const bad = quiet(
    "bad",
    "expect:\n  - { hosts_on: 2.0.0, count: 1, at: 1s }\nreleases: [{ version: 2.0.0 }]",
  );
  const held = await new Suite(runner, { scenarios: [good, good], seeds: 3 }).run();
  expect(held.failed).toBe(-1);
  expect(held.rows.map(({ runs, simulated }) => [runs, simulated])).toEqual([
    [3, 3_000_000],
    [3, 3_000_000],
  ]);
  const failed = await new Suite(runner, { scenarios: [good, bad], seeds: 3 }).run();
  expect(failed.failed).toBe(1);
  expect(failed.rows[1]?.failure).toMatchObject({ flags: "--seed 1", verdict: { failed: true } });
});
