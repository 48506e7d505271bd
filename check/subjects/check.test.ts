import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { runs } from "../../core/kernel/testing/sample.js";
import { verdictOf } from "../../sim/runs/judges/judge.js";
import { property } from "../../sim/runs/properties/property.js";
import { Pool } from "../../sim/runs/runners/pool.js";
import { type Runner, THIS_THREAD } from "../../sim/runs/runners/runner.js";
import { scenarioOf } from "../../sim/scenario/testing.js";
import { runSeeds } from "../search/seeds.js";
import { suiteResultOf } from "../search/suite.js";
import { runCheck } from "./table.js";

const quiet = (name: string, more = "", duration = "1s") =>
  scenarioOf(`orrery: 1
name: ${name}
duration: ${duration}
hosts:
  - { name: h, member: false, os: { version: 1.0.0 }, boot: 10ms }
${more}`);

const here = { seeds: THIS_THREAD, again: THIS_THREAD };
const BROKEN = { kind: "invariant", name: "any", detail: "", at: 1 } as const;

test("every scenario runs its seeds, and a failure ends the suite with its scenario", async () => {
  const good = { scenario: quiet("good") };
  const wrong = "expect: [{ hosts_on: 2.0.0, count: 1, at: 1s }]\nreleases: [{ version: 2.0.0 }]";
  const bad = { scenario: quiet("bad", wrong) };
  const held = suiteResultOf(await runCheck(here, [good, good], { seeds: 3 }));
  expect(held.failed).toBe(-1);
  expect(held.rows.map(({ runs, simulated }) => [runs, simulated])).toEqual([
    [3, 3_000_000],
    [3, 3_000_000],
  ]);
  const failed = await runCheck(here, [good, bad], { seeds: 3 });
  expect(failed.failed).toBe(1);
  expect(failed.rows[1]?.findings[0]?.failure).toMatchObject({
    flags: "--seed 1",
    verdict: { failed: true },
  });
});

test("the tally depends neither on the number of lanes nor on which run ends first", async () => {
  const subject = { scenario: quiet("any") };
  const outcomes = fc.array(fc.record({ fails: fc.boolean(), turns: fc.nat(9) }), { minLength: 1 });
  const lanes = fc.integer({ min: 1, max: 5 });
  await fc.assert(
    fc.property(outcomes, lanes, fc.boolean(), async (seeds, size, keepGoing) => {
      const runner: Runner = {
        size,
        async run({ seed }) {
          const { fails = false, turns = 0 } = seeds[seed] ?? {};
          for (let turn = 0; turn < turns; turn++) await Promise.resolve();
          return verdictOf(seed, fails ? BROKEN : null);
        },
      };
      const options = { from: 0, seeds: seeds.length, keepGoing };
      const [tally] = (await runSeeds(runner, [subject], options)).tallies;
      const failing = seeds.flatMap(({ fails }, seed) => (fails ? seed : []));
      const [first = seeds.length - 1] = failing;
      expect(tally).toMatchObject(
        keepGoing
          ? { runs: seeds.length, failedSeeds: failing }
          : { runs: first + 1, failedSeeds: failing.slice(0, 1) },
      );
    }),
    { numRuns: runs(100) },
  );
});

test("an interruption does not lose a failure whose earlier seeds were still running", async () => {
  const abort = new AbortController();
  const runner: Runner = {
    size: 2,
    async run({ seed }, signal) {
      if (seed === 1) await sleep(1e6, undefined, { signal });
      setImmediate(() => abort.abort());
      return verdictOf(seed, BROKEN);
    },
  };
  const options = { seeds: 9, signal: abort.signal };
  const { tallies } = await runSeeds(runner, [{ scenario: quiet("any") }], options);
  expect(tallies[0]).toMatchObject({ runs: 1, failedSeeds: [2] });
});

test("a check without any time still runs a seed, and shows what has not run", async () => {
  const subjects = ["a", "b", "c"].map((name) => ({ scenario: quiet(name) }));
  const { tallies } = await runSeeds(THIS_THREAD, subjects, { timeMs: 0 });
  expect(tallies.map(({ runs }) => runs)).toEqual([1, 0, 0]);
});

test("a violated property is shrunk to the same faults however many runs are made at once", async () => {
  const budget =
    "faults: { budget: { from: 2s, keep: nothing, crash: { count: 6, for: 1s..2s } } }";
  const up = property("always", "up", (now) => now.seconds < 20 || now.host("h").up);
  const properties = { list: [up], modules: null };
  const subject = { scenario: quiet("crashing", budget, "40s"), properties };
  const [one, several] = await Promise.all(
    [1, 4].map(async (size) => {
      const runner = { ...THIS_THREAD, size };
      const limits = { seeds: 5, shrinkRunsMax: 6 };
      return (await runCheck({ seeds: runner, again: runner }, [subject], limits)).rows[0]
        ?.findings[0]?.failure;
    }),
  );
  expect(one).toMatchObject({ first: { kind: "always", name: "up" }, shrunk: { runs: 6 } });
  expect(one?.shrunk.faultsAfter).toBeLessThan(6);
  expect(several).toEqual(one);
});

test.each([
  ["the same facts", "a", 2, null],
  ["other facts", "b", 3, "they differ"],
])(
  "a failed seed is run a third time only if the second differs: %s",
  async (_, again, runs, difference) => {
    let count = 0;
    const runner: Runner = {
      size: 1,
      async run({ seed, triesPrograms }) {
        if (seed === 1) return verdictOf(seed, null);
        const verdict = { ...verdictOf(seed, BROKEN), factsHash: count++ === 0 ? "a" : again };
        return triesPrograms ? { ...verdict, doubts: { difference, untested: [] } } : verdict;
      },
    };
    const subject = { scenario: { ...quiet("any"), programs: [] } };
    const limits = { seeds: 2, triesPrograms: true, shrinkRunsMax: 0 };
    const [row] = (await runCheck({ seeds: runner, again: runner }, [subject], limits)).rows;
    expect([count, row?.doubts?.difference ?? null]).toEqual([runs, difference]);
    expect(row?.findings.length === 0).toBe(difference !== null);
  },
);

test("properties that a worker thread cannot load are checked in this thread", async () => {
  const list = [property("always", "early", (now) => now.seconds < 0.5)];
  const properties = { list, modules: [{ module: "needs-a-loader.xyz", hash: "" }] };
  const pool = new Pool(1);
  const task = {
    scenario: quiet("any"),
    properties,
    seed: 1,
    plan: null,
    ends: "failure",
  } as const;
  const verdict = await pool.run(task).finally(() => pool.close());
  expect(verdict).toMatchObject({ failed: true, broken: ["always: early"] });
});

test("a unit in an expectation that no host has had is named", async () => {
  const scenario = quiet("typo", "expect: [{ unit: corn.service, copies: ..1, at: 1s }]");
  const { tallies } = await runSeeds(THIS_THREAD, [{ scenario }], { seeds: 2 });
  expect(tallies).toMatchObject([{ failedSeeds: [], unseenUnits: ["corn.service"] }]);
});
