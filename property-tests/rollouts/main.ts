import { parseArgs } from "node:util";
import * as fc from "fast-check";
import { counted } from "../../core/text/words/index.js";
import { integer, runCommand } from "../command-line.js";
import { runDetails } from "../run-details.js";
import { rollouts } from "./arbitrary.js";
import { runRollout } from "./run.js";
import { scenarioText } from "./scenario.js";

const USAGE = `npm run rollouts -- [--runs 5000] [--seed 1] [--keep-going]
Checks the promises of a rollout on generated ones. It shrinks the first failure, or with --keep-going lists all.`;

function readOptions() {
  const { values } = parseArgs({
    options: {
      runs: { type: "string", default: "5000" },
      seed: { type: "string", default: "1" },
      "keep-going": { type: "boolean", default: false },
    },
  });
  return {
    numRuns: integer("--runs", values.runs, 1),
    seed: integer("--seed", values.seed, 0),
    keepsGoing: values["keep-going"],
  };
}

process.exitCode = await runCommand(USAGE, readOptions, async ({ numRuns, seed, keepsGoing }) => {
  const counts = new Map<string, number>();
  const count = (key: string): unknown => counts.set(key, (counts.get(key) ?? 0) + 1);
  let failures = 0;
  let ended = 0;
  const property = fc.property(rollouts, (rollout) => {
    const { endings, violations } = runRollout(rollout);
    const [first] = violations;
    const isShrinking = failures > 0 && !keepsGoing;
    if (isShrinking) return first === undefined;
    if (++ended % 250 === 0) console.error(`${ended} of ${numRuns}`);
    for (const { outcome, cause, back } of endings)
      count(`${back ? "back: " : ""}${outcome} ${cause ?? ""}`);
    for (const name of new Set(violations.map(({ invariant }) => invariant)))
      count(`VIOLATED ${name}`);
    if (first === undefined) return true;
    failures++;
    console.log(`${first.invariant}: ${first.detail}\n  ${JSON.stringify(rollout)}`);
    return keepsGoing;
  });
  const result = await runDetails(property, { numRuns, seed });
  for (const [key, times] of [...counts].sort())
    console.log(`${String(times).padStart(6)}  ${key}`);
  for (const rollout of result.counterexample ?? []) {
    console.log(`Shrunk to this scenario, with --seed ${rollout.seed}:\n${scenarioText(rollout)}`);
  }
  if (result.failed && failures === 0) throw result.errorInstance;
  console.log(`${counted(result.numRuns, "rollout")}, ${failures} with a violation`);
  return failures === 0 ? 0 : 1;
});
