import { readInventory } from "../../adapters/inventory/index.js";
import type { Inventory, Packing } from "../../core/operate/capacity/index.js";
import { PUBLISHED_MODE, packAsPublished } from "../../core/operate/capacity/testing/published.js";
import type { Suite } from "./suite.js";
import { witnessFile } from "./witness.js";

/** Packings by their name in the published results. */
const PACKINGS: ReadonlyMap<string, Packing> = new Map([
  ["01-Random", "random"],
  ["05-BestFit", "best-fit"],
  ["06-FGD", "fgd"],
]);

const SEEDS = 10;

/** Allowed difference in percent of all GPUs. */
const TOLERANCE = 0.5;

/** How many GPUs a packing allocates, compared with the published simulations of Alibaba's OpenB traces. */
export const openb: Suite = {
  name: "openb",
  about: "share of GPUs that random, best-fit and FGD allocate, against the publication of OpenB",
  run(dataDir, report) {
    const hosts = witnessFile(dataDir, "openb/openb_node_list_all_node.csv", report);
    const results = witnessFile(dataDir, "openb/expected/analysis_allo_discrete.csv", report);
    if (hosts === null || results === null) return;
    for (const [workload, published] of readResults(results)) {
      const pods = witnessFile(dataDir, `openb/${workload}.csv`, report);
      if (pods === null) continue;
      const inventory = openInventory(hosts, pods, workload);
      for (const [packing, expected] of published) {
        const actual = mean(seeds().map((seed) => packAsPublished(inventory, packing, seed)));
        if (Math.abs(actual - expected) <= TOLERANCE) report.pass();
        else {
          report.fail({
            name: `${workload}, ${packing}`,
            input: `${PUBLISHED_MODE}; mean of ${SEEDS} seeds`,
            expected: `${expected.toFixed(2)} % of the GPUs, within ${TOLERANCE}`,
            actual: `${actual.toFixed(2)} %`,
          });
        }
      }
    }
  },
};

const seeds = (): number[] => Array.from({ length: SEEDS }, (_, i) => i + 1);

const mean = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** Reads the mean share of allocated GPUs by workload and packing, once pods for 130 % of the GPUs have arrived. */
function readResults(text: string): ReadonlyMap<string, ReadonlyMap<Packing, number>> {
  const [header = [], ...rows] = text
    .trim()
    .split("\n")
    .map((line) => line.split(","));
  const cell = (row: readonly string[], name: string): string => row[header.indexOf(name)] ?? "";
  const shares = new Map<string, Map<Packing, number[]>>();
  for (const row of rows) {
    const packing = PACKINGS.get(cell(row, "sc_policy"));
    if (packing === undefined) continue;
    const workload = cell(row, "workload");
    const ofWorkload = shares.get(workload) ?? new Map<Packing, number[]>();
    shares.set(workload, ofWorkload);
    ofWorkload.set(packing, [...(ofWorkload.get(packing) ?? []), Number(cell(row, "130"))]);
  }
  return new Map(
    [...shares].map(([workload, found]) => [
      workload,
      new Map([...found].map(([packing, values]) => [packing, mean(values)])),
    ]),
  );
}

function openInventory(hosts: string, pods: string, workload: string): Inventory {
  const parsed = readInventory(hosts, {
    file: "openb_node_list_all_node.csv",
    workload: { file: `${workload}.csv`, content: pods },
  });
  if (parsed.ok) return parsed.value;
  throw new Error(parsed.diagnostics.map(({ found }) => found).join("\n"));
}
