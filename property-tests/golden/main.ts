/**
 * `npm run golden -- [--write] [--orrery FILE] [PREFIX…]` compares the runs of shipped scenarios and programs with their recorded
 * hashes. `--orrery` gives the runs of programs to another build, such as that of a release.
 */
import { parseArgs } from "node:util";
import { goldenRuns, hashesOf, loadRun, readGolden, writeGolden } from "./golden.js";
import { goVersion, hashesOfCommand, programRuns } from "./programs.js";

const { values, positionals } = parseArgs({
  options: {
    write: { type: "boolean", default: false },
    orrery: { type: "string", default: "dist/bin/orrery.js" },
  },
  allowPositionals: true,
});
const isChosen = ([name]: readonly [string, unknown]): boolean =>
  positionals.length === 0 || positionals.some((prefix) => name.startsWith(prefix));

const recorded = readGolden();
const results = new Map<string, string>();
let [differing, skipped] = [0, 0];

function compare(name: string, found: string): void {
  results.set(name, found);
  if (found === recorded[name]) return;
  differing++;
  console.log(`${name}\n  recorded ${recorded[name] ?? "nothing"}\n  found    ${found}`);
}

function skip(name: string, reason: string): void {
  skipped++;
  console.log(`${name}\n  skipped, because ${reason}`);
}

for (const [name, run] of [...goldenRuns()].filter(isChosen)) compare(name, hashesOf(loadRun(run)));

const go = goVersion();
let lacksGo = false;
for (const [name, run] of [...programRuns()].filter(isChosen)) {
  if (!run.needsGo) compare(name, await hashesOfCommand(values.orrery, run));
  else if (go === null) {
    lacksGo = true;
    skip(name, "Go is not installed");
  } else if (!values.write && recorded[name]?.endsWith(` ${go}`) === false)
    skip(name, `it was recorded with another version than ${go}`);
  else compare(name, `${await hashesOfCommand(values.orrery, run)} ${go}`);
}

if (values.write) writeGolden(results);
const totals = [
  `${results.size - differing} equal`,
  `${differing} ${values.write ? "recorded" : "differ"}`,
  ...(skipped > 0 ? [`${skipped} skipped`] : []),
];
console.log(totals.join(", "));
const isIncomplete = results.size === 0 || (lacksGo && process.env.ORRERY_WITNESS_REQUIRED === "1");
process.exitCode = isIncomplete || (differing > 0 && !values.write) ? 1 : 0;
