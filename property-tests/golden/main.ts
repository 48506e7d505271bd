/** `npm run golden -- [--write] [PREFIX…]` compares the runs of shipped scenarios with their recorded hashes. */
import { parseArgs } from "node:util";
import { goldenRuns, hashesOf, loadRun, readGolden, writeGolden } from "./golden.js";

const { values, positionals } = parseArgs({
  options: { write: { type: "boolean", default: false } },
  allowPositionals: true,
});
const recorded = readGolden();
const results = new Map<string, string>();
let differing = 0;
for (const [name, run] of goldenRuns()) {
  if (positionals.length > 0 && !positionals.some((prefix) => name.startsWith(prefix))) continue;
  const found = hashesOf(loadRun(run));
  results.set(name, found);
  if (found === recorded[name]) continue;
  differing++;
  console.log(`${name}\n  recorded ${recorded[name] ?? "nothing"}\n  found    ${found}`);
}
if (values.write) writeGolden(results);
console.log(
  `${results.size - differing} equal, ${differing} ${values.write ? "recorded" : "differ"}`,
);
process.exitCode = results.size > 0 && (values.write || differing === 0) ? 0 : 1;
