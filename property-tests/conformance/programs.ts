import { cpSync, existsSync, mkdtempDisposableSync, readdirSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { checkProperties, cluster } from "../../check/cluster/index.js";
import { sentenceOf } from "../../check/report/index.js";
import { propertiesOf, runWatched } from "../../sim/runs/index.js";
import { loadPlugins } from "../../sim/simulation/index.js";
import type { Report, Suite } from "./suite.js";

const PARTS = ["programs", "programs-more"];

/** A mistake must show within so many seeds. */
const WRONG_SEEDS = 100;
/** The sample must be large enough for each `sometimes` of the properties to come true. */
const RIGHT_SEEDS = { sample: 10, full: 300 };

/** Each folder of the data has `wrong.js`, its corrected twin `right.js`, and `properties.js`. */
export const programPairs: Suite = {
  name: "programs",
  about: `the default faults find classic mistakes of programs that use etcd or TCP, and pass their corrections (--full: ${RIGHT_SEEDS.full} seeds)`,
  async run(dataDir, report, isFull = false) {
    const sources = PARTS.map((part) => join(dataDir, part)).filter(existsSync);
    if (sources.length === 0) return report.skip("programs");
    // The programs import etcd3, so they need a node_modules above them.
    using copy = mkdtempDisposableSync(join(tmpdir(), "orrery-programs-"));
    for (const source of sources) cpSync(source, copy.path, { recursive: true });
    const packages = fileURLToPath(new URL("../../node_modules", import.meta.url));
    symlinkSync(packages, join(copy.path, "node_modules"));
    for (const name of readdirSync(copy.path).sort()) {
      const folder = join(copy.path, name);
      if (existsSync(join(folder, "wrong.js"))) await checkPair(name, folder, report, isFull);
    }
  },
};

async function checkPair(name: string, folder: string, report: Report, isFull: boolean) {
  const properties = propertiesOf(await import(pathToFileURL(join(folder, "properties.js")).href));
  const scenarioOf = (file: string) =>
    cluster().program("app.service", pathToFileURL(join(folder, file))).scenario;

  const seeds = isFull ? RIGHT_SEEDS.full : RIGHT_SEEDS.sample;
  const { failure, untested } = await checkProperties(scenarioOf("right.js"), properties, {
    seeds,
  });
  const found = failure && `seed ${failure.seed}: ${sentenceOf(failure.broken)}`;
  const right = found ?? untested[0] ?? "passes";
  report.compare(`${name}/right.js`, () => "", "passes", right);

  const wrong = scenarioOf("wrong.js");
  await loadPlugins(wrong);
  const failed: number[] = [];
  for (let seed = 1; seed <= WRONG_SEEDS && (isFull || failed.length === 0); seed++) {
    const { broken } = runWatched({ scenario: wrong, seed }, properties);
    if (properties.some((each) => each.name === broken?.name)) failed.push(seed);
  }
  report.compare(`${name}/wrong.js`, () => "", "fails", failed.length > 0 ? "fails" : "passes");
  const rate = isFull ? ` (${failed.length} of ${WRONG_SEEDS} seeds)` : "";
  const first = failed.length === 0 ? "never fails" : `fails in seed ${failed[0]}${rate}`;
  report.note(
    `${name}: wrong.js ${first}; right.js ${right === "passes" ? `passes ${seeds} seeds` : right}`,
  );
}
