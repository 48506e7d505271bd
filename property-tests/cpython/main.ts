/** Runs CPython's own tests as a native program. Each name in `tests.txt` passes on Linux 7.3 for a user without privileges. */
import { copyFileSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { cluster } from "../../check/cluster/index.js";
import { runLives } from "../../sim/programs/native/testing/run.js";
import { withRulesAndDate } from "../../sim/scenario/index.js";
import { integer, runCommand } from "../command-line.js";
import { KNOWN_DIFFERENCES } from "./known.js";
import { type Outcome, outcomesIn, surpriseOf } from "./outcomes.js";
import { pythonWithTests, whyNoCpythonTests } from "./python.js";

const USAGE = `usage: npm run cpython -- [PATTERN] [--seed S]
Runs the tests of CPython whose names match in the simulation, and compares the results with the known differences.`;

const FOLDER = "property-tests/cpython";
/** Each run imports the tests again, but a longer one could reach the limits for calls and output. */
const TESTS_PER_RUN = 200;

interface Options {
  readonly python: string;
  readonly names: readonly string[];
  readonly seed: number;
}

/** Parses the command line. @throws Error with the reason if it is invalid, or if the tests are missing */
function options(): Options {
  const { values, positionals } = parseArgs({
    options: { seed: { type: "string", default: "1" } },
    allowPositionals: true,
  });
  const pattern = new RegExp(positionals[0] ?? "");
  const all = readFileSync(`${FOLDER}/tests.txt`, "utf8").trim().split("\n");
  const names = all.filter((name) => pattern.test(name));
  if (names.length === 0) throw new Error(`no test matches ${pattern}`);
  const python = pythonWithTests();
  if (python === null) throw new Error(`skipped: ${whyNoCpythonTests()}`);
  return { python, names, seed: integer("--seed", values.seed, 0) };
}

/** Returns the outcomes of the first tests, at least one. A test that ends the run is the last. */
async function simulate({ python, names, seed }: Options): Promise<Outcome[]> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "orrery-cpython-"));
  copyFileSync(`${FOLDER}/each.py`, join(folder.path, "each.py"));
  writeFileSync(join(folder.path, "list"), names.join("\n"));
  writeFileSync(join(folder.path, "Procfile"), `app: LANG=C.UTF-8 ${python} each.py list`);
  const { scenario } = cluster({ faults: "none", duration: "3h" }).procfile(
    join(folder.path, "Procfile"),
  );
  const { lives, violations } = await runLives(withRulesAndDate(scenario), seed, 1);
  const { printed = "", ending } = lives[0] ?? {};
  const outcomes = outcomesIn(printed);
  const name = names[outcomes.length];
  if (name === undefined) return outcomes;
  const detail = [...violations, JSON.stringify(ending), printed.slice(-300)].join(" ");
  return [...outcomes, { name, result: "ended the run", detail }];
}

async function compare(chosen: Options): Promise<number> {
  const outcomes: Outcome[] = [];
  let surprises = 0;
  while (outcomes.length < chosen.names.length) {
    const names = chosen.names.slice(outcomes.length, outcomes.length + TESTS_PER_RUN);
    for (const outcome of await simulate({ ...chosen, names })) {
      outcomes.push(outcome);
      const surprise = surpriseOf(outcome, KNOWN_DIFFERENCES);
      if (surprise === null) continue;
      surprises++;
      console.log(surprise);
    }
  }
  const passed = outcomes.filter(({ result }) => result === "passed").length;
  console.log(`${passed} of ${outcomes.length} passed, and ${surprises} contradict known.ts`);
  return surprises === 0 ? 0 : 1;
}

process.exitCode = await runCommand(USAGE, options, compare);
