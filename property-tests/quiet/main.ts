/**
 * `npm run quiet -- [shipped] [faults] [rollouts] [lockstep] [--seeds N] [--every N]` compares sleep with the full mode.
 *
 * - `shipped`: each shipped scenario that may sleep has the same verdict in both, and its audit finds nothing.
 * - `faults`: hours of eight hosts with random faults have the same verdicts too, and their audits find nothing.
 * - `rollouts`: the median times of a rollout of one hour differ by less than 5 %.
 * - `lockstep`: over 200 seeds of the README's test, terms, times without a leader, updates and outages agree within their errors.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { SECOND } from "../../core/kernel/index.js";
import { loadScenario, type Scenario } from "../../sim/index.js";
import { whyNeverQuiet } from "../../sim/quiet/index.js";
import { goldenRuns } from "../golden/golden.js";
import { agreement } from "./agreement.js";
import { finishOf, outcomeOf } from "./compare.js";
import { firstLightWith, rolloutOf } from "./scenarios.js";

const FIRST_LIGHT = "scenarios/first-light.yaml";

const { values, positionals } = parseArgs({
  options: { seeds: { type: "string" }, every: { type: "string", default: "1" } },
  allowPositionals: true,
});
const seedsOf = (count: number) =>
  Array.from({ length: Number(values.seeds ?? count) }, (_, i) => i + 1);

const PARTS: Readonly<Record<string, () => boolean>> = { shipped, faults, rollouts, lockstep };

function shipped(): boolean {
  const names = new Set([...goldenRuns().values()].map(({ scenario }) => scenario));
  const runs = [...names].flatMap((name): Run[] => {
    const loaded = loadScenario(join("scenarios", `${name}.yaml`));
    if (!loaded.ok) throw new Error(`${name}: ${loaded.diagnostics[0]?.found}`);
    return whyNeverQuiet(loaded.value) === null ? [[name, loaded.value, 1]] : [];
  });
  const sample = runs.filter((_, i) => i % Number(values.every) === 0);
  return compare(`shipped scenarios (${names.size - runs.length} others never sleep)`, sample);
}

function faults(): boolean {
  const runs = seedsOf(10).map((seed): Run => {
    const profile = seed % 2 === 0 ? "faithful" : "fixed";
    const scenario = firstLightWith(FIRST_LIGHT, (old) => ({
      duration: "1h",
      discovery: { ...old.discovery, size: 3 },
      hosts: old.hosts.map((group) => ({ ...group, count: 8 })),
      safeguards: { fleet_profile: profile },
      timeline: old.timeline.filter(
        (entry) => entry.do === "fleet-start" || entry.do === "publish",
      ),
      faults: { budget: { ...old.faults.budget, until: "55m" } },
      expect: [{ unit: "web@*.service", active: 3, at: "1h" }],
    }));
    return [`seed ${seed}, profile ${profile}`, scenario, seed];
  });
  return compare("runs with random faults", [...runs, ...seedsOf(4).map(cutOffRun)]);
}

/** A rollout on hosts of which few have units. One is cut off for most of it, and is a worker in most seeds. */
function cutOffRun(seed: number): Run {
  const profile = seed % 2 === 0 ? "fixed" : "faithful";
  const scenario = firstLightWith(FIRST_LIGHT, (old) => ({
    duration: "1h",
    discovery: { ...old.discovery, size: 3 },
    hosts: old.hosts.map((group) => ({ ...group, count: 8 })),
    safeguards: { fleet_profile: profile },
    timeline: [
      { at: "1m", do: "fleet-start", units: ["web@1.service"] },
      { at: "6m", do: "publish", version: "1010.0.0" },
    ],
    faults: { plan: [{ at: "4m", for: "45m", kind: "partition", isolate: "core-8" }] },
    expect: [{ unit: "web@*.service", active: 1, at: "1h" }],
  }));
  return [`seed ${seed} with a cut, profile ${profile}`, scenario, seed];
}

type Run = readonly [name: string, scenario: Scenario, seed: number];

function compare(title: string, runs: readonly Run[]): boolean {
  const sum = { sleeps: 0, full: 0, skip: 0, differing: 0, missed: 0 };
  for (const [name, scenario, seed] of runs) {
    const full = outcomeOf(scenario, "audit", seed);
    const skip = outcomeOf(scenario, "skip", seed);
    sum.sleeps += full.sleeps;
    sum.full += full.events;
    sum.skip += skip.events;
    sum.missed += full.missed.length;
    for (const missed of full.missed) console.log(`${name}: ${missed}`);
    if (full.verdict === skip.verdict) continue;
    sum.differing++;
    console.log(`${name}: ${full.verdict} in the full mode, ${skip.verdict} with sleep`);
  }
  console.log(
    `${runs.length} ${title}: ${sum.differing} verdicts differ; the audit found ${sum.missed} in ${sum.sleeps} sleeps; ` +
      `${sum.full} events, ${sum.skip} with sleep`,
  );
  return sum.differing + sum.missed === 0 && sum.sleeps > 0;
}

function rollouts(): boolean {
  const rollout = {
    hosts: 7,
    members: 3,
    duration: "3h",
    updates: [7, "1m"],
    publishAt: "10m",
    profile: "fixed",
  } as const;
  const scenario = rolloutOf(FIRST_LIGHT, rollout);
  const seeds = seedsOf(100);
  const [full = 0, skip = 0] = (["simulate", "skip"] as const).map((quietTime) => {
    const times = seeds.map(
      (seed) => finishOf({ ...scenario, quietTime }, "1010.0.0", seed) / SECOND,
    );
    times.sort((left, right) => left - right);
    const [low, median = 0, high] = [0.1, 0.5, 0.9].map((share) =>
      Math.round(times[Math.floor(share * times.length)] ?? 0),
    );
    console.log(
      `${seeds.length} rollouts, ${quietTime}: median ${median} s, deciles ${low} s and ${high} s`,
    );
    return median;
  });
  const difference = (100 * Math.abs(skip - full)) / full;
  console.log(`the medians differ by ${difference.toFixed(1)} %`);
  return difference < 5;
}

function lockstep(): boolean {
  const { agrees, lines } = agreement(seedsOf(200));
  for (const line of lines) console.log(line);
  return agrees;
}

for (const name of positionals.length === 0 ? Object.keys(PARTS) : positionals) {
  const part = PARTS[name];
  if (part === undefined)
    throw new Error(`no part ${name}; there are: ${Object.keys(PARTS).join(", ")}`);
  if (!part()) process.exitCode = 1;
}
