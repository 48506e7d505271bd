/**
 * Golden hashes: what each shipped scenario does with seed 1. They show that a change of structure has changed no run.
 * A change of behaviour records them again with `npm run golden -- --write`, and its commit says why.
 */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, sep } from "node:path";
import type { LogRecord } from "../../core/kernel/index.js";
import { type BugName, loadScenario, type RunOrigin } from "../../sim/index.js";
import { runHeader, runToEnd } from "../../sim/runs/index.js";
import { programRuns } from "./programs.js";

const SCENARIOS = "scenarios";
const FILE = "property-tests/golden/hashes.json";

/** A run whose hashes are recorded. */
export interface GoldenRun {
  /** Path below `scenarios`, without `.yaml`. */
  readonly scenario: string;
  readonly bug?: BugName;
}

/** Runs that take the paths of the deliberate bugs. */
const SPECIAL: readonly GoldenRun[] = [
  { scenario: "vote-twice", bug: "raft-vote-not-persisted" },
  { scenario: "etcd-histories", bug: "etcd-stale-read" },
];

/** Returns all runs by their names in `hashes.json`. */
export function goldenRuns(): ReadonlyMap<string, GoldenRun> {
  const shipped = readdirSync(SCENARIOS, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => file.slice(0, -".yaml".length).replaceAll(sep, "/"))
    .sort()
    .map((scenario): GoldenRun => ({ scenario }));
  return new Map([...shipped, ...SPECIAL].map((run) => [nameOf(run), run]));
}

function nameOf({ scenario, bug }: GoldenRun): string {
  return `${scenario}${bug === undefined ? "" : ` --bug ${bug}`}`;
}

/** Loads a run. A shipped scenario must have no warnings. */
export function loadRun({ scenario: name, bug }: GoldenRun): RunOrigin {
  const loaded = loadScenario(join(SCENARIOS, `${name}.yaml`));
  const [problem] = loaded.ok ? loaded.warnings : loaded.diagnostics;
  if (!loaded.ok || problem !== undefined) throw new Error(`${name}: ${problem?.found}`);
  const scenario = bug === undefined ? loaded.value : { ...loaded.value, bugs: [bug] };
  return { scenario, seed: 1 };
}

/** Executes a run. Returns its verdict, and the hashes of its fault plan, its records and its final state. */
export function hashesOf(origin: RunOrigin, onRecord?: (record: LogRecord) => void): string {
  const plan = createHash("sha256").update(JSON.stringify(runHeader(origin).origin.plan));
  const log = createHash("sha256");
  const { verdict, hash } = runToEnd(origin, {
    causes: true,
    record(record) {
      log.update(JSON.stringify(record));
      onRecord?.(record);
    },
  });
  const [planHash, logHash] = [plan, log].map((sum) => sum.digest("hex").slice(0, 16));
  return `${verdict} plan ${planHash} log ${logHash} state ${hash}`;
}

/** Returns the recorded results of `hashesOf`, by name. */
export function readGolden(): Readonly<Record<string, string>> {
  return JSON.parse(readFileSync(FILE, "utf8")) as Record<string, string>;
}

/** The names of all runs, in the order of `hashes.json`. */
export const goldenNames = (): string[] => [...goldenRuns().keys(), ...programRuns().keys()];

/** Records results, in the order of `goldenNames`. Those of other runs are kept. */
export function writeGolden(results: ReadonlyMap<string, string>): void {
  const recorded = readGolden();
  const all = goldenNames().map((name) => [name, results.get(name) ?? recorded[name]]);
  writeFileSync(FILE, `${JSON.stringify(Object.fromEntries(all), null, 2)}\n`);
}
