/**
 * `npm run bench:hosts [-- tuning|aside]`: how many planted mistakes of hosts 20 default seeds find, with and without the nemesis.
 *
 * A mistake counts if no run without faults meets it, and a long search with other seeds shows that it does harm. That search has both
 * kinds of seeds. A hash of its name puts each mistake into one of the halves, and nothing may be tuned on the half `aside`.
 */
import { createHash } from "node:crypto";
import { mkdtempDisposableSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { PLANTER } from "./plant.js";
import type * as Subjects from "./subjects.js";

const SEEDS = 20;
const LONG_SEEDS = 125;
/** Of the seeds of the long search that meet a mistake, so many of each test and kind are run with it. */
const TRIES = 6;
/** A dropped guard may be that of a loop. */
const VISITS_MAX = 100_000;

interface Run {
  fails(): Promise<boolean>;
  /** The mistakes that would change it. */
  readonly meets: ReadonlySet<string>;
}

let planted: string | null = null;
let visits = 0;
let met = new Set<string>();
Reflect.set(globalThis, "isPlanted", (name: string): boolean => {
  if (planted === null) met.add(name);
  else if (name === planted && ++visits > VISITS_MAX) throw new RangeError("an endless loop");
  return name === planted;
});

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-planted-"));
symlinkSync(pathOf("../../node_modules"), join(folder.path, "node_modules"));
const outfile = join(folder.path, "subjects.mjs");
const bundle = { bundle: true, packages: "external", format: "esm", platform: "node" } as const;
await build({ ...bundle, entryPoints: [pathOf("subjects.ts")], outfile, plugins: [PLANTER] });
const { testsOf }: typeof Subjects = await import(pathToFileURL(outfile).href);

/** For each test, its runs without a mistake. */
async function correctRuns(search: Subjects.Search, from: number, count: number): Promise<Run[][]> {
  const all: Run[][] = [];
  for (const [i, test] of testsOf(search).entries()) {
    const runs: Run[] = [];
    for (let seed = from; seed < from + count; seed++) {
      met = new Set();
      if (await test(seed)) console.log(`false alarm: test ${i}, ${search} seed ${seed}`);
      else runs.push({ fails: () => test(seed), meets: met });
    }
    all.push(runs);
  }
  return all;
}

async function finds(name: string, tests: readonly Run[][], tries = Infinity): Promise<boolean> {
  planted = name;
  for (const run of tests.flatMap((runs) =>
    runs.filter(({ meets }) => meets.has(name)).slice(0, tries),
  )) {
    visits = 0;
    if (await run.fails()) return true;
  }
  return false;
}

const metIn = (tests: readonly Run[][]): Set<string> =>
  new Set(tests.flat().flatMap(({ meets }) => [...meets]));

const halfOf = (name: string): string =>
  createHash("sha256").update(name).digest().readUInt8() % 2 === 0 ? "tuning" : "aside";

const [half = "tuning"] = process.argv.slice(2);
const calm = metIn(await correctRuns("none", 1, 10));
const long = [
  ...(await correctRuns("blind", 1_001, LONG_SEEDS)),
  ...(await correctRuns("aimed", 2_001, LONG_SEEDS)),
];
const [blind, aimed] = [await correctRuns("blind", 1, SEEDS), await correctRuns("aimed", 1, SEEDS)];
const candidates = [...metIn(long).difference(calm)].filter((name) => halfOf(name) === half);
const score = { harmful: 0, blind: 0, aimed: 0 };
for (const name of candidates.sort()) {
  if (!(await finds(name, long, TRIES))) continue;
  const found = { blind: await finds(name, blind), aimed: await finds(name, aimed) };
  console.log(name, found);
  score.harmful++;
  score.blind += Number(found.blind);
  score.aimed += Number(found.aimed);
}
console.log(
  `${half}: ${score.harmful} of ${candidates.length} mistakes do harm. ${SEEDS} seeds find ${score.aimed}, and without the nemesis ${score.blind}`,
);
