import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { readInventory } from "../adapters/inventory/index.js";
import {
  Cluster,
  type Inventory,
  lossesOf,
  PACKINGS,
  type Packing,
} from "../core/operate/capacity/index.js";
import { PUBLISHED_MODE, packAsPublished } from "../core/operate/capacity/testing/published.js";
import { print } from "./report.js";

/** `npm run` starts in the folder of the project. */
const folder = join(process.env.ORRERY_WITNESS_DIR ?? "../shared/data", "openb");

/** Packs the OpenB trace (1,523 hosts, 8,152 pods), and loses each host in turn. In CPU time. */
export function measureOpenb(): void {
  const inventory = openTrace();
  if (inventory === null) {
    console.log(`  no OpenB trace in ${folder}`);
    return;
  }
  for (const packing of Object.keys(PACKINGS) as Packing[]) {
    const [share, seconds] = timed(() => packAsPublished(inventory, packing, 1));
    print(`  OpenB packed, ${packing}`, `${seconds} s, ${share.toFixed(1)} % of the GPUs`);
  }
  print("mode of these packings", PUBLISHED_MODE);
  const cluster = new Cluster(inventory, "best-fit", 1);
  const [{ losses }, seconds] = timed(() => lossesOf(cluster, "host"));
  print(`  each of ${losses.length} hosts lost in turn`, `${seconds} s`);
}

function timed<T>(work: () => T): readonly [result: T, seconds: string] {
  const before = process.cpuUsage();
  const result = work();
  const { system, user } = process.cpuUsage(before);
  return [result, ((user + system) / 1e6).toFixed(2)];
}

function openTrace(): Inventory | null {
  const hosts = join(folder, "openb_node_list_all_node.csv");
  const pods = join(folder, "openb_pod_list_default.csv");
  if (!existsSync(hosts) || !existsSync(pods)) return null;
  const workload = { file: pods, content: readFileSync(pods) };
  const parsed = readInventory(readFileSync(hosts), { file: hosts, workload });
  if (!parsed.ok) throw new Error(parsed.diagnostics[0]?.found);
  return parsed.value;
}
